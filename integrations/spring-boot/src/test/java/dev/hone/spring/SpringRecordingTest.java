package dev.hone.spring;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.runtime.Recorder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.metadata.ChatResponseMetadata;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.content.Media;
import org.springframework.util.MimeTypeUtils;
import reactor.core.publisher.Flux;

class SpringRecordingTest {
    @TempDir
    Path folder;
    private Recorder recorder;

    /** Another provider, which gives all replies the same id. */
    private record Provider(String id, AssistantMessage reply) implements ChatModel {
        @Override public ChatResponse call(Prompt prompt) { return response(reply); }

        @Override public Flux<ChatResponse> stream(Prompt prompt) {
            return Flux.just("At ", "nine.").map(AssistantMessage::new).map(this::response);
        }

        private ChatResponse response(AssistantMessage message) {
            return new ChatResponse(List.of(new Generation(message)),
                    ChatResponseMetadata.builder().id(id).model("other").keyValue("region", "eu").build());
        }
    }

    @BeforeEach
    void open() { recorder = Recorder.open(folder); }

    @AfterEach
    void close() { recorder.close(); }

    private ChatModel recorded(String id) {
        return new RecordingChatModel(new Provider(id, new AssistantMessage("At nine.")), recorder);
    }

    private String written() throws IOException { return Files.readString(folder.resolve("records.jsonl")); }

    @Test
    void eachReplyGetsAnIdForFeedback() throws IOException {
        ChatClient client = ChatClient.create(recorded("r1"));
        ChatResponse first = client.prompt("When?").system("Be brief.").call().chatResponse();
        ChatResponse second = client.prompt("And on Sunday?").call().chatResponse();
        assertThat(first.getMetadata().getId()).isEqualTo("r1");
        assertThat(second.getMetadata().getId()).isNotEqualTo("r1");
        assertThat(second.getMetadata().<String>get("region")).isEqualTo("eu");
        assertThat(recorder.rate("r1", true)).isTrue();
        assertThat(recorder.correct(second.getMetadata().getId(), "Never.")).isTrue();
        assertThat(written()).contains("Be brief.", "When?", "At nine.", "other").hasLineCount(2);
    }

    @Test
    void aStreamIsRecordedWhenItCompletes() throws IOException {
        List<String> ids = recorded("").stream(new Prompt("When?")).map(part -> part.getMetadata().getId()).distinct()
                .collectList().block();
        assertThat(ids).singleElement().matches(id -> recorder.rate(id, 1.0));
        recorded("").stream(new Prompt("Cancelled?")).blockFirst();
        assertThat(written()).contains("At nine.").hasLineCount(1);
    }

    @Test
    void toolCallsAndMediaPassUnrecorded() throws IOException {
        AssistantMessage call = AssistantMessage.builder().content("")
                .toolCalls(List.of(new AssistantMessage.ToolCall("1", "function", "f", "{no JSON"))).build();
        assertThat(new RecordingChatModel(new Provider("r1", call), recorder).call(new Prompt("When?")).hasToolCalls())
                .isTrue();
        Media image = new Media(MimeTypeUtils.IMAGE_PNG, folder.resolve("cat.png").toUri());
        assertThat(recorded("r2").call(UserMessage.builder().text("When?").media(image).build())).isEqualTo("At nine.");
        assertThat(recorded("r3").call(call, new UserMessage("When?"))).isEqualTo("At nine.");
        assertThat(written()).isEmpty();
    }

    @Test
    void aRecorderThatCannotWriteFailsNoRequest() {
        recorder.close();
        assertThat(recorded("r1").call("When?")).isEqualTo("At nine.");
        assertThat(recorded("r1").stream("When?").collectList().block()).containsExactly("At ", "nine.");
        assertThat(recorder.failures()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"signature", "thinking", "isThought"})
    void thinkingIsNotTheAnswer(String mark) throws IOException {
        AssistantMessage thinking = AssistantMessage.builder().content("Let me see.")
                .properties(Map.of(mark, mark.equals("signature") ? "c2ln" : true)).build();
        AssistantMessage redacted = AssistantMessage.builder().properties(Map.of("data", "c2VjcmV0")).build();
        AssistantMessage answer = AssistantMessage.builder().content("At nine.").properties(Map.of("isThought", false))
                .build();
        List<Generation> results = Stream.of(thinking, redacted, answer).map(Generation::new).toList();
        ChatModel model = new RecordingChatModel(new ChatModel() {
            @Override public ChatResponse call(Prompt prompt) { return new ChatResponse(results); }

            @Override public Flux<ChatResponse> stream(Prompt prompt) {
                return Flux.fromIterable(results).map(result -> new ChatResponse(List.of(result)));
            }
        }, recorder);
        assertThat(model.call(new Prompt("When?")).getResults()).isEqualTo(results);
        model.stream(new Prompt(new UserMessage("When?"), thinking, answer, new UserMessage("Sure?"))).blockLast();
        assertThat(written().lines()).hasSize(2)
                .allSatisfy(line -> assertThat(line).contains("[\"At nine.\"]").doesNotContain("Let me see."));
    }
}
