package dev.hone.langchain4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.langchain4j.agent.tool.ToolSpecification;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.exception.InvalidRequestException;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.request.ToolChoice;
import dev.langchain4j.model.chat.request.json.JsonObjectSchema;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.output.FinishReason;
import dev.langchain4j.service.AiServices;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HoneChatModelTest {
    private static final ChatRequestParameters SHORT = ChatRequestParameters.builder().maxOutputTokens(200)
            .temperature(0.0).build();

    @TempDir
    private static Path folder;
    private static LocalModel model;

    @BeforeAll
    static void open() throws IOException { model = SmallModel.open(folder); }

    /** What the engine keeps between requests is no leak. */
    @AfterEach
    void rest() { model.freeMemory(); }

    @AfterAll
    static void close() { model.close(); }

    /** What a service answers. */
    public record Judgement(boolean good, Colour colour) {}

    /** A part of it. */
    public enum Colour {
        RED, GREEN
    }

    interface Judge {
        Judgement judge(String text);
    }

    @Test
    void anAiServiceGivesTypedAnswers() {
        Judge judge = AiServices.builder(Judge.class).chatModel(new HoneChatModel(model, SHORT)).build();
        assertThat(judge.judge("a cat")).isNotNull(); // its parts are optional
    }

    @Test
    void toolsAreCalledAndTheirResultsRead() {
        ToolSpecification tool = ToolSpecification.builder().name("f").description("adds")
                .parameters(JsonObjectSchema.builder().addBooleanProperty("x").required("x").build()).build();
        HoneChatModel chat = new HoneChatModel(model, SHORT);
        List<ChatMessage> messages = new ArrayList<>(List.of(UserMessage.from("Hi")));
        ChatResponse response = chat.chat(ChatRequest.builder().messages(messages).toolSpecifications(tool)
                .toolChoice(ToolChoice.REQUIRED).build());
        assertThat(response.finishReason()).isEqualTo(FinishReason.TOOL_EXECUTION);
        AiMessage call = response.aiMessage();
        assertThat(call.toolExecutionRequests()).singleElement().returns("f", each -> each.name())
                .extracting(each -> each.arguments()).asString().matches("\\{\"x\":(true|false)}");
        messages.add(call);
        messages.add(ToolExecutionResultMessage.from(call.toolExecutionRequests().getFirst(), "3"));
        assertThat(chat.chat(messages).tokenUsage().inputTokenCount())
                .isGreaterThan(response.tokenUsage().inputTokenCount());
    }

    @Test
    void aStreamIsTheWholeAnswer() throws Exception {
        StringBuilder text = new StringBuilder();
        CompletableFuture<ChatResponse> end = new CompletableFuture<>();
        new HoneStreamingChatModel(model, SHORT).chat("Hi", new StreamingChatResponseHandler() {
            @Override public void onPartialResponse(String piece) { text.append(piece); }

            @Override public void onCompleteResponse(ChatResponse response) { end.complete(response); }

            @Override public void onError(Throwable failure) { end.completeExceptionally(failure); }
        });
        assertThat(end.get().aiMessage().text()).isEqualTo(text.toString())
                .isEqualTo(new HoneChatModel(model, SHORT).chat("Hi"));
    }

    @Test
    void whatTheModelCannotReadIsRefused() {
        assertThatThrownBy(() -> new HoneChatModel(model).chat("word ".repeat(3000)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("expected fewer than 2048");
    }
}
