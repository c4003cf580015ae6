package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.core.JsonValue;
import com.openai.core.http.StreamResponse;
import com.openai.errors.BadRequestException;
import com.openai.errors.NotFoundException;
import com.openai.errors.UnauthorizedException;
import com.openai.helpers.ChatCompletionAccumulator;
import com.openai.models.FunctionDefinition;
import com.openai.models.FunctionParameters;
import com.openai.models.chat.completions.ChatCompletion;
import com.openai.models.chat.completions.ChatCompletionChunk;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import com.openai.models.chat.completions.ChatCompletionFunctionTool;
import com.openai.models.chat.completions.ChatCompletionMessageFunctionToolCall;
import com.openai.models.chat.completions.ChatCompletionStreamOptions;
import com.openai.models.chat.completions.ChatCompletionToolChoiceOption;
import dev.hone.serve.ServerSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** OpenAI's own client works with a base URL and a key alone. */
@SuppressWarnings("deprecation") // clients still send a seed
@Tag("slow")
class OpenAiClientTest {
    private static final String KEY = "the-key-of-this-test";

    @TempDir
    private static Path folder;
    private static SmallServer server;
    private static OpenAIClient client;

    @BeforeAll
    static void start() throws Exception {
        server = SmallServer.start(folder, 64, ServerSettings.local(), Optional.of(KEY));
        client = client(KEY);
        client.chat().completions().create(question().maxCompletionTokens(1).build()); // some tables are made once
        server.rest();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @AfterEach
    void rest() throws InterruptedException { server.rest(); }

    private static OpenAIClient client(String key) {
        return OpenAIOkHttpClient.builder().baseUrl(server.server().url() + "/v1").apiKey(key).maxRetries(0).build();
    }

    private static ChatCompletionCreateParams.Builder question() {
        return ChatCompletionCreateParams.builder().model(SmallServer.MODEL).addUserMessage("Hi").seed(3)
                .temperature(1.0);
    }

    @Test
    void streamsTheWholeAnswer() {
        ChatCompletion whole = client.chat().completions()
                .create(question().maxCompletionTokens(20).n(2).logprobs(true).topLogprobs(2).build());
        assertThat(whole.choices()).hasSize(2).allSatisfy(choice -> assertThat(choice.logprobs()).isPresent());
        ChatCompletionAccumulator accumulator = ChatCompletionAccumulator.create();
        try (StreamResponse<ChatCompletionChunk> stream = client.chat().completions()
                .createStreaming(question().maxCompletionTokens(20)
                        .n(2).streamOptions(ChatCompletionStreamOptions.builder().includeUsage(true).build())
                        .build())) {
            stream.stream().forEach(accumulator::accumulate);
        }
        ChatCompletion streamed = accumulator.chatCompletion();
        assertThat(streamed.choices().stream().map(choice -> choice.message().content()))
                .containsExactlyElementsOf(whole.choices().stream().map(choice -> choice.message().content()).toList());
        assertThat(streamed.usage()).isEqualTo(whole.usage());
    }

    @Test
    void callsTools() {
        FunctionParameters parameters = FunctionParameters.builder()
                .putAdditionalProperty("type", JsonValue.from("object"))
                .putAdditionalProperty("properties",
                        JsonValue.from(Map.of("x", Map.of("type", "integer", "minimum", 1, "maximum", 9))))
                .putAdditionalProperty("required", JsonValue.from(List.of("x"))).build();
        ChatCompletionCreateParams params = question().maxCompletionTokens(200)
                .addTool(ChatCompletionFunctionTool.builder()
                        .function(FunctionDefinition.builder().name("f").parameters(parameters).build()).build())
                .toolChoice(ChatCompletionToolChoiceOption.Auto.REQUIRED).build();
        ChatCompletion answer = client.chat().completions().create(params);
        ChatCompletionMessageFunctionToolCall call = answer.choices().getFirst().message().toolCalls().orElseThrow()
                .getFirst().asFunction();
        assertThat(call.function().name()).isEqualTo("f");
        ChatCompletion next = client.chat().completions()
                .create(question().maxCompletionTokens(3).addMessage(answer.choices().getFirst().message())
                        .addMessage(com.openai.models.chat.completions.ChatCompletionToolMessageParam.builder()
                                .toolCallId(call.id()).content("4").build())
                        .build());
        assertThat(next.choices()).hasSize(1);
        ChatCompletionAccumulator accumulator = ChatCompletionAccumulator.create();
        try (StreamResponse<ChatCompletionChunk> stream = client.chat().completions().createStreaming(params)) {
            stream.stream().forEach(accumulator::accumulate);
        }
        assertThat(accumulator.chatCompletion().choices().getFirst().message().toolCalls().orElseThrow())
                .singleElement()
                .extracting(each -> each.asFunction().function()).isEqualTo(call.function());
    }

    /** A typed answer. */
    public static class Judgement {
        public boolean good;
        public Colour colour;
    }

    /** A part of one. */
    public enum Colour {
        RED, GREEN
    }

    @Test
    void givesTypedAnswers() {
        var params = question().maxCompletionTokens(300).responseFormat(Judgement.class).build();
        Judgement judgement = client.chat().completions().create(params).choices().getFirst().message().content()
                .orElseThrow();
        assertThat(judgement.colour).isIn(Colour.RED, Colour.GREEN);
    }

    @Test
    void errorsHaveTheirTypes() {
        assertThatThrownBy(() -> client.chat().completions().create(question().model("other").build()))
                .isInstanceOf(NotFoundException.class).hasMessageContaining("there is no model other");
        assertThatThrownBy(() -> client.chat().completions().create(question().presencePenalty(3.0).build()))
                .isInstanceOf(BadRequestException.class).hasMessageContaining("presence_penalty");
        OpenAIClient stranger = client("wrong-key-of-a-stranger");
        assertThatThrownBy(() -> stranger.models().list()).isInstanceOf(UnauthorizedException.class);
        stranger.close();
        assertThat(client.models().list().data()).singleElement().returns(SmallServer.MODEL, model -> model.id());
    }
}
