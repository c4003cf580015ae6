package dev.hone.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.RequestEvents;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.runtime.ModelLoader;
import dev.hone.runtime.ModelSplit;
import dev.hone.runtime.ModelVersion;
import dev.hone.tensor.ComputeDType;
import dev.hone.text.Role;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.ai.chat.client.AdvisorParams;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.MessageAggregator;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.content.Media;
import org.springframework.ai.model.tool.ToolCallingManager;
import org.springframework.ai.tool.annotation.Tool;
import org.springframework.util.MimeTypeUtils;

@Tag("slow")
class SpringChatTest {
    private static final ReplyOptions SHORT = ReplyOptions.DEFAULT.withMaxTokens(60).withTemperature(0);

    @TempDir
    private static Path folder;
    private static LocalModel model;

    @BeforeAll
    static void open() throws IOException {
        // In 16 bits, a request with a seed gets no drafts.
        model = ModelLoader.of(TinyModels.language(folder)).dtype(ComputeDType.FP32).languageModel();
        model.answer(ChatRequest.of("Hi").with(SHORT)); // makes some tables
        model.freeMemory();
    }

    /** What the engine keeps between requests is no leak. */
    @AfterEach
    void rest() { model.freeMemory(); }

    @AfterAll
    static void close() { model.close(); }

    private static ChatModel chat(LocalModel model, ReplyOptions defaults) {
        return new HoneChatModel(model, "tiny", defaults, ToolCallingManager.builder().build());
    }

    @Test
    void optionsOfThePromptReplaceTheDefaults() {
        ChatResponse response = chat(model, SHORT).call(new Prompt("Hi", ChatOptions.builder().maxTokens(5).build()));
        assertThat(response.getResult().getOutput().getText())
                .isEqualTo(model.answer(ChatRequest.of("Hi").with(SHORT.withMaxTokens(5))).text());
        assertThat(response.getResult().getMetadata().getFinishReason()).isEqualTo("LENGTH");
        assertThat(response.getMetadata().getModel()).isEqualTo("tiny");
        assertThat(response.getMetadata().getUsage().getCompletionTokens()).isEqualTo(5);
        assertThat(response.getMetadata().getUsage().getPromptTokens())
                .isEqualTo(model.tokens(ChatRequest.of("Hi")).length);
    }

    /** Only an earlier answer gives drafts for the same answer. */
    @Test
    void callersShareNoDrafts() {
        ReplyOptions random = SHORT.withMaxTokens(30).withTemperature(90).withSeed(3);
        ChatClient client = ChatClient.create(chat(model, random));
        ModelSplit<LocalModel> split = ModelSplit.of(model, ModelVersion.of("tiny", "1"));
        for (Consumer<String> ask : List.<Consumer<String>>of(
                caller -> client.prompt().user(user -> user.text("Hi").metadata(HoneChatModel.CALLER, caller)).call()
                        .content(),
                caller -> split.choose("split " + caller).model().answer(ChatRequest.of("Hi").with(random)))) {
            long before = model.draftedTokens();
            List.of("a", "b", "c").forEach(ask);
            assertThat(model.draftedTokens()).isLessThan(before + 5);
            for (int i = 0; i < 200 && model.draftedTokens() < before + 15; i++) { ask.accept("a"); }
            assertThat(model.draftedTokens()).isGreaterThanOrEqualTo(before + 15);
        }
    }

    @Test
    void aStreamIsTheWholeAnswer() {
        ChatClient client = ChatClient.create(chat(model, SHORT));
        List<String> parts = client.prompt("Hi").stream().content().collectList().block();
        assertThat(parts).hasSizeGreaterThan(1);
        assertThat(String.join("", parts)).isEqualTo(client.prompt("Hi").call().content());
    }

    @Test
    void cancellingAStreamCancelsItsRequest() {
        List<RequestEvents.Outcome> outcomes = new CopyOnWriteArrayList<>();
        model.events().add(ended -> outcomes.add(ended.outcome()));
        assertThat(chat(model, SHORT.withMaxTokens(2000)).stream(new Prompt("Hi")).blockFirst()).isNotNull();
        await().until(() -> outcomes.contains(RequestEvents.Outcome.CANCELLED) && model.load().running() == 0);
    }

    enum Colour {
        RED, GREEN
    }

    record Judgement(boolean good, Colour colour) {}

    /** A random model writes JSON only if the schema constrains it. */
    @Test
    void structuredOutputIsConstrained() {
        Judgement judgement = ChatClient.create(chat(model, SHORT)).prompt("a cat")
                .advisors(AdvisorParams.ENABLE_NATIVE_STRUCTURED_OUTPUT).call().entity(Judgement.class);
        assertThat(judgement.colour()).isNotNull();
        assertThat(model.answer("a cat", Judgement.class).colour()).isNotNull();
    }

    static final class Lamp {
        final List<Boolean> switched = new CopyOnWriteArrayList<>();

        @Tool(description = "Switches the lamp.")
        int turn(boolean on) {
            switched.add(on);
            return 42;
        }
    }

    /** Calls a tool until it has a result, which a random model would not do by itself. */
    private static final class Caller extends LocalModel {
        final List<ChatRequest> requests = new CopyOnWriteArrayList<>();

        Caller() { super(model); }

        @Override public Replies ask(ChatRequest request) {
            requests.add(request);
            return super.ask(request.messages().getLast().role() == Role.TOOL
                    ? request
                    : request.with(request.tools(), ChatRequest.ToolChoice.REQUIRED));
        }
    }

    @Test
    void toolsRunOnceAndTheModelReadsTheirResults() {
        for (boolean streamed : List.of(false, true)) {
            Lamp lamp = new Lamp();
            Caller caller = new Caller();
            ChatClient.ChatClientRequestSpec request = ChatClient.create(chat(caller, SHORT)).prompt("Light!")
                    .tools(lamp);
            String answer = streamed
                    ? String.join("", request.stream().content().collectList().block())
                    : request.call().content();
            assertThat(lamp.switched).hasSize(1);
            assertThat(caller.requests).hasSize(2);
            ChatRequest second = caller.requests.getLast();
            assertThat(second.tools().toString()).contains("Switches the lamp.");
            assertThat(second.messages().get(1).toolCalls()).singleElement().satisfies(call -> {
                assertThat(call.arguments()).isEqualTo(Map.of("on", lamp.switched.getFirst()));
                assertThat(second.messages().getLast().extras()).containsEntry("tool_call_id", call.id());
            });
            assertThat(second.messages().getLast().content()).isEqualTo("42");
            assertThat(answer).isEqualTo(model.answer(second).text());
        }
    }

    @Test
    void aTextThatIsTooLongIsRefusedWithoutBeingQuoted() {
        Prompt prompt = new Prompt("secret ".repeat(3000));
        assertThatThrownBy(() -> chat(model, SHORT).call(prompt)).isInstanceOf(PromptTooLongException.class)
                .hasMessageContaining("expected fewer than 2048").hasMessageNotContaining("secret");
        assertThatThrownBy(() -> chat(model, SHORT).stream(prompt).blockLast())
                .isInstanceOf(PromptTooLongException.class);
    }

    @Test
    void theAddressOfAnImageIsNotOpened() {
        Media image = new Media(MimeTypeUtils.IMAGE_PNG, folder.resolve("cat.png").toUri());
        assertThatThrownBy(
                () -> chat(model, SHORT).call(new Prompt(UserMessage.builder().text("Hi").media(image).build())))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("expected an image as a Resource");
    }

    /** A listener holds the engine's thread, so that the queue fills. */
    @Test
    void aFullQueueAndAClosedModelThrow() {
        LocalModel busy = ModelLoader.of(folder).maxWaiting(1).languageModel();
        ChatModel chat = chat(busy, SHORT);
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        busy.events().add(ended -> {
            if (Thread.currentThread().getName().equals("hone-engine")) {
                held.complete(null);
                released.join();
            }
        });
        try {
            busy.ask(ChatRequest.of("first").with(SHORT.withMaxTokens(500)));
            held.join();
            busy.ask(ChatRequest.of("waits"));
            assertThatThrownBy(() -> chat.call("Hi")).isInstanceOf(QueueFullException.class);
        } finally {
            released.complete(null);
            busy.close();
        }
        assertThatThrownBy(() -> chat.call("Hi")).isInstanceOf(CancellationException.class)
                .hasMessage("the model is closed");
        assertThatThrownBy(() -> chat.stream("Hi").blockLast()).isInstanceOf(CancellationException.class);
    }

    @Test
    void aJoinedStreamHasAllReasoning(@TempDir Path other) throws IOException {
        Files.writeString(TinyModels.language(other).resolve("chat_template.jinja"), """
                {% for turn in messages %}<|im_start|>{{ turn.role }}
                {% if turn.role == 'assistant' %}<think>{{ turn.reasoning_content }}</think>{% endif %}
                {{ turn.content }}<|im_end|>
                {% endfor %}{% if add_generation_prompt %}<|im_start|>assistant
                <think>{% endif %}""");
        Function<ChatResponse, String> reasoning = response -> (String) response.getResult().getOutput().getMetadata()
                .get("reasoningContent");
        try (LocalModel thinker = ModelLoader.of(other).languageModel()) {
            ChatModel chat = chat(thinker, SHORT.withMaxTokens(12));
            String whole = reasoning.apply(chat.call(new Prompt("Hi")));
            List<ChatResponse> joined = new ArrayList<>();
            assertThat(new MessageAggregator().aggregate(chat.stream(new Prompt("Hi")), joined::add).map(reasoning)
                    .distinct().collectList().block()).hasSizeGreaterThan(2)
                    .allMatch(part -> whole.startsWith(part.strip()));
            assertThat(joined).map(reasoning).containsExactly(whole);
        }
    }
}
