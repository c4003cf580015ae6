package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import tools.jackson.databind.json.JsonMapper;

/**
 * A reply, separated by a {@link ReplyFormat}.
 *
 * @param reasoning without its marks; empty if there is none
 * @param text the reply without reasoning and calls. A malformed call stays in the text; see {@link #answer}.
 * @param calls of offered tools, without ids; empty if the reply is malformed
 * @param problem why the reply is malformed, in words for the model: it ends inside the reasoning, or it contains a
 *         call that cannot be read or that names an unknown tool
 */
public record ReplyParts(String reasoning, String text, List<Message.Call> calls, Optional<String> problem) {
    public ReplyParts { calls = List.copyOf(calls); }

    /** The parts of a message that has them in separate fields. */
    public static ReplyParts of(Message message) {
        return new ReplyParts(message.reasoning(), message.content(), message.toolCalls(), Optional.empty());
    }

    public boolean isMalformed() { return problem.isPresent(); }

    /** The text to score. It is empty if the reply is malformed. */
    public String answer() { return isMalformed() ? "" : text; }

    /** The answer, followed by one line of JSON for each call. Judges read this form. */
    public String answerWithCalls() {
        StringJoiner lines = new StringJoiner("\n");
        if (!answer().isEmpty()) { lines.add(answer()); }
        calls.forEach(call -> lines.add(JsonMapper.shared().writeValueAsString(call.toMap().get("function"))));
        return lines.toString();
    }

    /**
     * The reply as a turn of a conversation.
     *
     * @param firstCall number of earlier calls in the conversation, from which the ids are counted
     */
    public Message toMessage(int firstCall) {
        List<Message.Call> numbered = IntStream.range(0, calls.size()).mapToObj(
                i -> new Message.Call(Message.Call.id(firstCall + i), calls.get(i).name(), calls.get(i).arguments()))
                .toList();
        return Message.assistant(text.strip()).withReasoning(reasoning).withToolCalls(numbered);
    }
}
