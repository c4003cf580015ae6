package dev.hone.serve.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;
import dev.hone.text.Role;
import org.junit.jupiter.api.Test;

class RecordingTest {
    private final Recording recording = new Recording();

    private static Recording.Call call(int[] prompt, int[] reply, boolean trained) {
        float[] logProbs = new float[reply.length];
        Arrays.fill(logProbs, -reply[0]);
        Rollout turn = new Rollout(0, 0, prompt, reply, logProbs, logProbs, List.of(), StopReason.END_TOKEN,
                Optional.empty());
        return new Recording.Call("{}", ChatRequest.of("Hi"), 0,
                new Reply("Yes", "", List.of(), Reply.End.STOP, turn, List.of(), false), trained);
    }

    private List<String> rows() {
        return recording.rows(0, 0, ids -> "").stream().map(row -> {
            float[] weights = row.weights();
            return Arrays.toString(row.promptIds()) + IntStream.range(0, weights.length)
                    .mapToObj(i -> " " + row.completionIds()[i] + (weights[i] == 1 ? "" : "*"))
                    .collect(Collectors.joining());
        }).toList();
    }

    @Test
    void joinsCallsThatContinueEachOther() {
        recording.add(call(new int[]{1}, new int[]{2, 3}, true));
        recording.add(call(new int[]{9}, new int[]{8}, false)); // a side call
        recording.add(call(new int[]{1, 2, 3, 4}, new int[]{5}, true));
        recording.add(call(new int[]{1, 2, 7}, new int[]{6}, true)); // another history
        recording.add(call(new int[]{1, 2, 3, 4, 5}, new int[]{7}, true));
        assertThat(rows()).containsExactly("[1, 2, 7] 6", "[1] 2 3 4* 5 7");
        assertThat(recording.rows(0, 0, ids -> "").getLast().logProbs()).containsExactly(-2, -2, -5, -7);
        assertThat(recording.start(new int[]{1, 2, 3, 4, 5, 7, 8})).isEqualTo(1);
        assertThat(recording.start(new int[]{5, 5})).isEqualTo(2);
    }

    @Test
    void ofRepeatedAnswersTheContinuedOneStays() {
        recording.add(call(new int[]{1}, new int[]{2}, true));
        recording.add(call(new int[]{1}, new int[]{3}, true));
        assertThat(rows()).containsExactly("[1] 2", "[1] 3"); // both may have been used
        recording.add(call(new int[]{1, 3, 4}, new int[]{5}, true));
        assertThat(rows()).containsExactly("[1] 3 4* 5");
    }

    @Test
    void findsTheCallThatAConversationContinues() {
        Rollout turn = call(new int[]{1}, new int[]{2}, true).turn();
        Reply reply = new Reply("I add.", "", List.of(new ToolCall("add", Map.of("a", 1, "b", 2.5))),
                Reply.End.TOOL_CALLS, turn, List.of(), false);
        ChatRequest first = ChatRequest.of("Hi");
        recording.add(new Recording.Call("{}", first, 0, reply, true));
        Map<String, Object> call = Map.of("id", "x", "type", "function", "function",
                Map.of("name", "add", "arguments", Map.of("b", 2.5, "a", 1)));
        Message said = new Message(Role.ASSISTANT, " I add. ", Map.of("tool_calls", List.of(call)));
        assertThat(recording.before(next(said, new Message(Role.TOOL, "3.5")))).isPresent();
        assertThat(recording.before(next(said))).isEmpty();
        assertThat(recording.before(next(Message.assistant("I add."), Message.user("Go on")))).isEmpty();
        assertThat(recording.before(next(new Message(Role.ASSISTANT, "Else", said.extras()), Message.user("?"))))
                .isEmpty();
    }

    private static ChatRequest next(Message... more) {
        return new ChatRequest(Stream.concat(Stream.of(Message.user("Hi")), Arrays.stream(more)).toList(),
                ReplyOptions.DEFAULT);
    }
}
