package dev.hone.langchain4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.hub.WeightFormat;
import dev.hone.serve.Metrics;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.openai.OpenAiRoutes;
import dev.hone.serve.openai.ServedModels;
import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.exception.AuthenticationException;
import dev.langchain4j.exception.ModelNotFoundException;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.model.openai.OpenAiStreamingChatModel;
import dev.langchain4j.service.AiServices;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.converter.BeanOutputConverter;
import org.springframework.ai.openai.OpenAiChatOptions;
import org.springframework.ai.tool.function.FunctionToolCallback;

/** LangChain4j and Spring AI work with {@code hone serve} by a base URL and a key alone. */
@Tag("slow")
class ServedClientsTest {
    private static final String KEY = "the-key-of-this-test";

    @TempDir
    private static Path folder;
    private static ServedModels models;
    private static WebServer server;
    private static String url;

    @BeforeAll
    static void start() {
        models = new ServedModels(any -> {
            try {
                return SmallModel.open(folder);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, WeightFormat.AUTO, ServedModels.Offer.NONE, Optional.empty());
        models.add("small", folder);
        server = WebServer.start(ServerSettings.local(), Optional.of(KEY), OpenAiRoutes.of(models, new Metrics()),
                line -> {}, PathKeys.NONE);
        url = server.url() + "/v1";
    }

    @AfterAll
    static void stop() {
        server.close();
        models.close();
    }

    /** What the engine keeps between requests is no leak. */
    @AfterEach
    void rest() { models.require("small").model().freeMemory(); }

    private static OpenAiChatModel.OpenAiChatModelBuilder langChain() {
        return OpenAiChatModel.builder().baseUrl(url).apiKey(KEY).modelName("small").temperature(0.0).maxTokens(200)
                .maxRetries(0);
    }

    interface Judge {
        HoneChatModelTest.Judgement judge(String text);
    }

    @Test
    void langChain4jGetsTypedAnswers() {
        Judge judge = AiServices.builder(Judge.class)
                .chatModel(langChain().supportedCapabilities(Capability.RESPONSE_FORMAT_JSON_SCHEMA)
                        .strictJsonSchema(true).build())
                .build();
        assertThat(judge.judge("a cat")).isNotNull();
    }

    /** Of a service that may call it. */
    public static class Adder {
        @Tool("adds two numbers")
        public int add(int a, int b) { return a + b; }
    }

    @Test
    void langChain4jSendsTools() {
        Judge judge = AiServices.builder(Judge.class).tools(new Adder()).chatModel(langChain()
                .supportedCapabilities(Capability.RESPONSE_FORMAT_JSON_SCHEMA).strictJsonSchema(true).build()).build();
        assertThat(judge.judge("a cat")).isNotNull();
    }

    @Test
    void langChain4jStreams() throws Exception {
        StringBuilder text = new StringBuilder();
        CompletableFuture<ChatResponse> end = new CompletableFuture<>();
        OpenAiStreamingChatModel.builder().baseUrl(url).apiKey(KEY).modelName("small").temperature(0.0).maxTokens(30)
                .build()
                .chat("Hi", new StreamingChatResponseHandler() {
                    @Override
                    public void onPartialResponse(String piece) { text.append(piece); }

                    @Override
                    public void onCompleteResponse(ChatResponse response) { end.complete(response); }

                    @Override
                    public void onError(Throwable failure) { end.completeExceptionally(failure); }
                });
        assertThat(end.get().aiMessage().text()).isEqualTo(text.toString())
                .isEqualTo(langChain().maxTokens(30).build().chat("Hi"));
        assertThat(end.get().tokenUsage().outputTokenCount()).isPositive();
    }

    @Test
    void langChain4jKnowsTheErrors() {
        assertThatThrownBy(() -> langChain().apiKey("another-key-than-that").build().chat("Hi"))
                .isInstanceOf(AuthenticationException.class);
        assertThatThrownBy(() -> langChain().modelName("other").build().chat("Hi"))
                .isInstanceOf(ModelNotFoundException.class);
    }

    private static org.springframework.ai.openai.OpenAiChatModel spring(UnaryOperator<OpenAiChatOptions.Builder> more) {
        return org.springframework.ai.openai.OpenAiChatModel.builder().options(more.apply(
                OpenAiChatOptions.builder().baseUrl(url).apiKey(KEY).maxRetries(0)
                        .maxTokens(200))
                .build()).build();
    }

    @Test
    void springAiChatsAndStreams() {
        var model = spring(options -> options.model("small").temperature(0.0));
        String whole = model.call("Hi");
        assertThat(model.stream("Hi").collectList().block()).isNotNull()
                .satisfies(pieces -> assertThat(String.join("", pieces)).isEqualTo(whole));
    }

    @Test
    void springAiGetsTypedAnswers() {
        BeanOutputConverter<HoneChatModelTest.Judgement> converter = new BeanOutputConverter<>(
                HoneChatModelTest.Judgement.class);
        var model = spring(options -> options.model("small").temperature(0.0)
                .outputSchema(converter.getJsonSchema()));
        assertThat(converter.convert(String.valueOf(model.call(new Prompt("a cat")).getResult().getOutput().getText())))
                .isNotNull();
    }

    @Test
    void springAiSendsTools() {
        FunctionToolCallback<Map<String, Object>, String> tool = FunctionToolCallback
                .builder("f", (Map<String, Object> input) -> "4")
                .description("adds").inputType(Map.class)
                .inputSchema("{\"type\":\"object\",\"properties\":{\"x\":{\"type\":\"boolean\"}},\"required\":[\"x\"]}")
                .build();
        var model = spring(options -> options.model("small").temperature(0.0)
                .toolCallbacks(tool).toolChoice("required"));
        assertThat(model.call(new Prompt("Hi")).getResult().getOutput().getToolCalls()).singleElement()
                .returns("f", call -> call.name()).extracting(call -> call.arguments()).asString().contains("x");
    }

    @Test
    void springAiSeesErrors() {
        assertThatThrownBy(() -> spring(options -> options.model("other")).call("Hi"))
                .hasStackTraceContaining("there is no model other");
    }
}
