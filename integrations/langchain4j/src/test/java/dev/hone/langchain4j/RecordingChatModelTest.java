package dev.hone.langchain4j;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.runtime.Recorder;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ImageContent;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatModelStreamingEvent;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.CompleteResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.Result;
import mutiny.zero.ZeroPublisher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordingChatModelTest {
    private static final ChatResponse NINE = ChatResponse.builder().aiMessage(AiMessage.from("At nine."))
            .modelName("other").build();
    private static final ChatRequest WHEN = ChatRequest.builder().messages(UserMessage.from("When?")).build();

    @TempDir
    Path folder;
    private Recorder recorder;

    /** Another provider, whose replies have no id. */
    private record Provider(ChatResponse response) implements ChatModel {
        @Override public ChatResponse doChat(ChatRequest request) { return response; }

        @Override public CompletableFuture<ChatResponse> doChatAsync(ChatRequest request) {
            return CompletableFuture.completedFuture(response);
        }
    }

    private static final class StreamingProvider implements StreamingChatModel {
        @Override public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
            Stream.of("At ", "nine.").forEach(handler::onPartialResponse);
            handler.onCompleteResponse(NINE);
        }

        @Override public Flow.Publisher<ChatModelStreamingEvent> doChat(ChatRequest request) {
            return ZeroPublisher.fromItems(new CompleteResponse(NINE));
        }
    }

    interface Desk {
        Result<String> ask(String question);
    }

    @BeforeEach
    void open() { recorder = Recorder.open(folder); }

    @AfterEach
    void close() { recorder.close(); }

    private ChatModel recorded(ChatResponse response) {
        return new RecordingChatModel(new Provider(response), recorder);
    }

    private String written() throws IOException { return Files.readString(folder.resolve("records.jsonl")); }

    @Test
    void eachReplyGetsAnIdForFeedback() throws Exception {
        Result<String> result = AiServices.create(Desk.class, recorded(NINE)).ask("When do you open?");
        assertThat(recorder.correct(result.finalResponse().id(), "At ten.")).isTrue();
        assertThat(recorder.rate(recorded(NINE).chatAsync(WHEN).get().id(), true)).isTrue();
        assertThat(recorded(ChatResponse.builder().aiMessage(NINE.aiMessage()).id("r1").build()).chat(WHEN).id())
                .isEqualTo("r1");
        assertThat(written()).contains("When do you open?", "At nine.", "other", "r1").hasLineCount(3);
    }

    @Test
    void streamsAreRecordedAtTheirEnd() throws Exception {
        StreamingChatModel model = new RecordingStreamingChatModel(new StreamingProvider(), recorder);
        List<String> parts = new ArrayList<>();
        CompletableFuture<ChatResponse> end = new CompletableFuture<>();
        model.chat("When?", new StreamingChatResponseHandler() {
            @Override public void onPartialResponse(String part) { parts.add(part); }

            @Override public void onCompleteResponse(ChatResponse response) { end.complete(response); }

            @Override public void onError(Throwable failure) { end.completeExceptionally(failure); }
        });
        assertThat(parts).containsExactly("At ", "nine.");
        assertThat(recorder.rate(end.get().id(), true)).isTrue();

        CompleteResponse event = (CompleteResponse) ZeroPublisher.toCompletionStage(model.chat(WHEN))
                .toCompletableFuture()
                .get().orElseThrow();
        assertThat(recorder.rate(event.chatResponse().id(), true)).isTrue();
    }

    @Test
    void toolCallsAndMediaPassUnrecorded() throws IOException {
        AiMessage call = AiMessage.from(ToolExecutionRequest.builder().name("f").arguments("{no JSON").build());
        assertThat(recorded(ChatResponse.builder().aiMessage(call).build()).chat(WHEN).aiMessage()).isEqualTo(call);
        assertThat(recorded(NINE).chat(UserMessage.from(ImageContent.from(folder.resolve("cat.png").toUri()))))
                .isEqualTo(NINE);
        assertThat(recorded(NINE).chat(call, UserMessage.from("When?"))).isEqualTo(NINE);
        assertThat(written()).isEmpty();
    }

    @Test
    void aRecorderThatCannotWriteFailsNoRequest() {
        recorder.close();
        assertThat(recorded(NINE).chat("When?")).isEqualTo("At nine.");
        assertThat(recorder.failures()).isOne();
    }
}
