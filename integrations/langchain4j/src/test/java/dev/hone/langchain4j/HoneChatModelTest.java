package dev.hone.langchain4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.rollout.RequestEvents;
import dev.hone.rollout.chat.LocalModel;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.agent.tool.ToolSpecification;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ImageContent;
import dev.langchain4j.data.message.TextContent;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.exception.InvalidRequestException;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.listener.ChatModelErrorContext;
import dev.langchain4j.model.chat.listener.ChatModelListener;
import dev.langchain4j.model.chat.listener.ChatModelResponseContext;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.request.ToolChoice;
import dev.langchain4j.model.chat.request.json.JsonObjectSchema;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.PartialResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.output.FinishReason;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.TokenStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.adapter.JdkFlowAdapter;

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

    @Test
    void theCallerIsAnAttributeOrTheUsersName() {
        UserMessage marked = UserMessage.builder().name("Ada").addContent(TextContent.from("Hi"))
                .attributes(Map.of(HoneChatModel.CALLER, 7)).build();
        assertThat(Conversion.caller(List.of(marked, UserMessage.from("Bob", "Hi")))).isEqualTo("7");
        assertThat(Conversion.caller(List.of(UserMessage.from("Bob", "Hi"), UserMessage.from("Hi")))).isEqualTo("Bob");
        assertThat(Conversion.caller(List.of(UserMessage.from("Hi")))).isEmpty();
    }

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
    void aToolHasItsKeysInTheUsualOrder() {
        ChatRequest request = ChatRequest.builder().messages(UserMessage.from("Hi"))
                .toolSpecifications(ToolSpecification.builder().name("f").description("d").build()).build();
        assertThat(Conversion.request(request, Set.of()).tools()).hasToString(
                "[{type=function, function={name=f, description=d, parameters={type=object, properties={}}}}]");
    }

    @Test
    void aCallHasItsKeysInTheUsualOrder() {
        AiMessage call = AiMessage.from(ToolExecutionRequest.builder().name("f").arguments("{\"a\": 1}").build());
        assertThat(Conversion.message(call).extras().get("tool_calls"))
                .hasToString("[{id=call00000, type=function, function={name=f, arguments={a=1}}}]");
    }

    @Test
    void listenersGetResponsesAndErrors() throws InterruptedException {
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        ChatModelListener listener = new ChatModelListener() {
            @Override public void onResponse(ChatModelResponseContext context) { events.add(context.chatResponse()); }

            @Override public void onError(ChatModelErrorContext context) { events.add(context.error()); }
        };
        ChatRequestParameters limit = ChatRequestParameters.builder().maxOutputTokens(2).build();
        ChatModel chat = new HoneChatModel(model, limit).withListeners(listener);
        ChatResponse response = chat.chat(UserMessage.from("Hi"));
        assertThat(events.remove()).isSameAs(response);
        assertThatThrownBy(() -> chat.chat(UserMessage.from(ImageContent.from("AAAA", "image/png"))))
                .isInstanceOf(UnsupportedFeatureException.class).isSameAs(events.remove());
        AiServices.builder(Assistant.class)
                .streamingChatModel(new HoneStreamingChatModel(model, limit).withListeners(listener))
                .build().stream("Hi").onPartialResponse(_ -> {}).ignoreErrors().start();
        assertThat(events.take()).isInstanceOf(ChatResponse.class);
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
        assertThat(call.toolExecutionRequests().getFirst().id()).as("as Mistral's templates require")
                .matches("[a-zA-Z0-9]{9}");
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

    interface Assistant {
        TokenStream stream(String question);

        CompletableFuture<String> later(String question);
    }

    private static AiServices<Assistant> assistant(int tokens) {
        ChatRequestParameters limit = ChatRequestParameters.builder().maxOutputTokens(tokens).temperature(0.0).build();
        return AiServices.builder(Assistant.class).chatModel(new HoneChatModel(model, limit))
                .streamingChatModel(new HoneStreamingChatModel(model, limit));
    }

    @Test
    void concurrentToolsRunAndTheModelGetsTheirResults() throws Exception {
        ToolSpecification tool = ToolSpecification.builder().name("f").description("adds")
                .parameters(JsonObjectSchema.builder().addBooleanProperty("x").required("x").build()).build();
        List<ChatRequest> requests = new CopyOnWriteArrayList<>();
        CompletableFuture<ChatResponse> end = new CompletableFuture<>();
        assistant(100).tools(Map.of(tool, (_, _) -> "42")).executeToolsConcurrently()
                .chatRequestTransformer(request -> {
                    requests.add(request);
                    return ChatRequest.builder().messages(request.messages()).toolSpecifications(tool)
                            .toolChoice(requests.size() == 1 ? ToolChoice.REQUIRED : ToolChoice.NONE).build();
                }).build().stream("Hi").onCompleteResponse(end::complete).onError(end::completeExceptionally).start();
        end.get();
        List<ChatMessage> messages = requests.getLast().messages();
        assertThat(messages.getLast()).isInstanceOfSatisfying(ToolExecutionResultMessage.class, result -> {
            assertThat(result.text()).isEqualTo("42");
            assertThat(result.id()).isEqualTo(((AiMessage) messages.get(1)).toolExecutionRequests().getFirst().id());
        });
    }

    @Test
    void handlesFuturesAndSubscriptionsCancelTheirRequests() {
        List<RequestEvents.Outcome> outcomes = new CopyOnWriteArrayList<>();
        model.events().add(ended -> outcomes.add(ended.outcome()));
        List<Object> events = new CopyOnWriteArrayList<>();
        assistant(2000).build().stream("Hi").onPartialResponseWithContext((part, context) -> {
            events.add(part);
            context.streamingHandle().cancel();
        }).onCompleteResponse(events::add).onError(events::add).start();
        ChatRequest request = ChatRequest.builder().messages(UserMessage.from("Hi")).maxOutputTokens(2000).build();
        new HoneChatModel(model, SHORT).chatAsync(request).cancel(true);
        JdkFlowAdapter.flowPublisherToFlux(new HoneStreamingChatModel(model, SHORT).chat(request)).blockFirst();
        await().until(() -> Collections.frequency(outcomes, RequestEvents.Outcome.CANCELLED) == 3
                && model.load().running() == 0);
        assertThat(events).singleElement().isInstanceOf(PartialResponse.class);
    }

    @Test
    void futuresAndPublishersGiveTheAnswerOrTheFailure() throws Exception {
        String answer = new HoneChatModel(model, SHORT).chat("Hi");
        Function<String, String> published = question -> JdkFlowAdapter
                .flowPublisherToFlux(new HoneStreamingChatModel(model, SHORT).chat(question))
                .collect(Collectors.joining()).block();
        assertThat(assistant(200).build().later("Hi").get()).isEqualTo(answer).isEqualTo(published.apply("Hi"));
        String tooLong = "word ".repeat(3000);
        assertThatThrownBy(new HoneChatModel(model).chatAsync(tooLong)::get)
                .hasCauseInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> published.apply(tooLong)).isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void aStreamContinuesAfterItsHandlerFails() throws Exception {
        List<Throwable> errors = new CopyOnWriteArrayList<>();
        CompletableFuture<ChatResponse> end = new CompletableFuture<>();
        RuntimeException failure = new IllegalStateException("in the handler");
        assistant(5).build().stream("Hi").onPartialResponse(_ -> { throw failure; }).onError(errors::add)
                .onCompleteResponse(end::complete).start();
        assertThat(end.get().tokenUsage().outputTokenCount()).isEqualTo(5);
        assertThat(errors).containsOnly(failure);
    }
}
