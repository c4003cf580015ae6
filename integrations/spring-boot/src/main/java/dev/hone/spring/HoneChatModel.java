package dev.hone.spring;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.chat.ReplyOptions;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.metadata.ChatResponseMetadata;
import org.springframework.ai.chat.metadata.DefaultUsage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.observation.ChatModelObservationContext;
import org.springframework.ai.chat.observation.ChatModelObservationConvention;
import org.springframework.ai.chat.observation.ChatModelObservationDocumentation;
import org.springframework.ai.chat.observation.DefaultChatModelObservationConvention;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.model.tool.ToolCallingManager;
import org.springframework.ai.model.tool.ToolExecutionResult;
import org.springframework.ai.tool.definition.ToolDefinition;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * Spring AI's chat model for a model in this process. It streams, calls tools, and constrains its replies to the
 * schema of a structured output. It works with Spring AI 1.1 and 2.
 */
public final class HoneChatModel implements ChatModel {
    /**
     * The key in a message's metadata for the id of a user or a session. Different ids share no cached prompts. If the
     * starter divides the requests between two versions, prompts with the same id get the same version.
     */
    public static final String CALLER = "hone.caller";
    /** The name of this provider in observations and in the property {@code spring.ai.model.chat}. */
    static final String PROVIDER = "hone";
    private static final ChatModelObservationConvention CONVENTION = new DefaultChatModelObservationConvention();

    private final LocalModel model;
    private final String name;
    private final ReplyOptions defaults;
    private final ToolCallingManager tools;
    private final ObservationRegistry observations;
    private final @Nullable ChatModelObservationConvention convention;

    /** @param model remains open; the caller closes it */
    public HoneChatModel(LocalModel model) {
        this(model, "hone", ReplyOptions.DEFAULT, ToolCallingManager.builder().build());
    }

    /**
     * @param name of the model in the metadata of responses
     * @param defaults apply if a prompt does not set them
     */
    public HoneChatModel(LocalModel model, String name, ReplyOptions defaults, ToolCallingManager tools) {
        this(model, name, defaults, tools, ObservationRegistry.NOOP, null);
    }

    /**
     * A model that reports an observation for each reply.
     *
     * @param convention names the observations and their tags; null for Spring AI's default
     */
    public HoneChatModel(LocalModel model, String name, ReplyOptions defaults, ToolCallingManager tools,
            ObservationRegistry observations, @Nullable ChatModelObservationConvention convention) {
        this.model = model;
        this.name = name;
        this.defaults = defaults;
        this.tools = tools;
        this.observations = observations;
        this.convention = convention;
    }

    @Override
    public ChatOptions getOptions() { return SpringAi1.isPresent() ? SpringAi1.options() : SchemaOptions.empty(); }

    /** The name of {@link #getOptions} in Spring AI 1.1. */
    @Override
    @SuppressWarnings({"deprecation", "removal"})
    public ChatOptions getDefaultOptions() { return getOptions(); }

    /**
     * Waits for the reply. Interrupting the thread cancels the request.
     *
     * @throws dev.hone.rollout.chat.PromptTooLongException if the conversation exceeds the context length
     * @throws dev.hone.rollout.QueueFullException if too many requests wait
     * @throws CancellationException if the model is closed, or the thread is interrupted
     */
    @Override public ChatResponse call(Prompt prompt) { return respond(prompt, null, Disposables.swap()); }

    /**
     * Emits the reply in parts, on a virtual thread. Each part has all reasoning so far. The last part has the finish
     * reason and the usage. Cancelling the subscription cancels the request. It fails like {@link #call(Prompt)}.
     */
    @Override public Flux<ChatResponse> stream(Prompt prompt) {
        return Flux.create(sink -> {
            Disposable.Swap request = Disposables.swap();
            sink.onDispose(request);
            Observation parent = sink.contextView().<Observation>getOrEmpty(ObservationThreadLocalAccessor.KEY)
                    .orElseGet(observations::getCurrentObservation);
            Thread.ofVirtual().name("hone-chat").start(() -> {
                try (Observation.Scope _ = parent == null ? Observation.Scope.NOOP : parent.openScope()) {
                    sink.next(respond(prompt, sink, request)).complete();
                } catch (RuntimeException | Error failure) {
                    if (!sink.isCancelled()) { sink.error(failure); }
                }
            });
        });
    }

    /** The latest id under {@link #CALLER}; empty if the prompt has none. */
    static String caller(Prompt prompt) {
        return prompt.getInstructions().reversed().stream()
                .flatMap(message -> Stream.ofNullable(message.getMetadata().get(CALLER))).findFirst()
                .map(String::valueOf).orElse("");
    }

    /** @param parts gets all but the last part of a streamed reply */
    private ChatResponse respond(Prompt first, @Nullable FluxSink<ChatResponse> parts, Disposable.Swap request) {
        ChatOptions options = Objects.requireNonNullElseGet(first.getOptions(), this::getOptions);
        List<ToolDefinition> offered = options instanceof ToolCallingChatOptions calling
                ? tools.resolveToolDefinitions(calling)
                : List.of();
        ReplyOptions settings = Conversion.options(options, defaults, model.adapters());
        String id = UUID.randomUUID().toString();
        int promptTokens = 0;
        int replyTokens = 0;
        Prompt prompt = new Prompt(first.getInstructions(), options);
        while (true) {
            Prompt asked = prompt;
            End end = observed(asked, id, parts, () -> {
                Replies replies = model.withCacheSalt(caller(first))
                        .ask(Conversion.request(asked, options, offered, settings));
                request.update(replies::close);
                return await(replies, parts, metadata(id).build());
            });
            Reply reply = end.reply();
            promptTokens += reply.rollout().promptIds().length;
            replyTokens += end.tokens();
            ChatResponseMetadata metadata = metadata(id).usage(new DefaultUsage(promptTokens, replyTokens)).build();
            ChatResponse whole = new ChatResponse(List.of(Conversion.end(reply, reply.text())), metadata);
            if (!whole.hasToolCalls() || !SpringAi1.runsTools(options)) {
                return parts == null
                        ? whole
                        : new ChatResponse(List.of(Conversion.end(reply, end.text())), metadata);
            }
            ToolExecutionResult result = tools.executeToolCalls(prompt, whole);
            if (result.returnDirect()) {
                return new ChatResponse(ToolExecutionResult.buildGenerations(result), metadata);
            }
            prompt = new Prompt(result.conversationHistory(), options);
        }
    }

    /**
     * @param text the rest that a stream has not sent
     * @param tokens of all candidates
     */
    private record End(Reply reply, String text, int tokens) {}

    /** Observes one reply with its own usage. A cancelled stream is no error. */
    private End observed(Prompt prompt, String id, @Nullable FluxSink<ChatResponse> parts,
            Supplier<End> generation) {
        ChatModelObservationContext.Builder builder = ChatModelObservationContext.builder().prompt(prompt)
                .provider(PROVIDER);
        if (parts != null) { SpringAi1.markStreaming(builder); }
        ChatModelObservationContext context = builder.build();
        Observation observation = ChatModelObservationDocumentation.CHAT_MODEL_OPERATION
                .observation(convention, CONVENTION, () -> context, observations).start();
        try (Observation.Scope _ = observation.openScope()) {
            End end = generation.get();
            Reply reply = end.reply();
            DefaultUsage usage = new DefaultUsage(reply.rollout().promptIds().length, end.tokens());
            context.setResponse(
                    new ChatResponse(List.of(Conversion.end(reply, reply.text())), metadata(id).usage(usage).build()));
            return end;
        } catch (RuntimeException | Error failure) {
            if (parts == null || !parts.isCancelled()) { observation.error(failure); }
            throw failure;
        } finally {
            observation.stop();
        }
    }

    private ChatResponseMetadata.Builder metadata(String id) {
        return ChatResponseMetadata.builder().id(id).model(name);
    }

    private static End await(Replies replies, @Nullable FluxSink<ChatResponse> parts,
            ChatResponseMetadata metadata) {
        List<Replies.Finished> ends = new ArrayList<>();
        // When Spring AI joins the parts, it keeps only the last value of each key.
        AtomicReference<String> reasoning = new AtomicReference<>("");
        replies.await(event -> {
            if (event instanceof Replies.Finished end) {
                ends.add(end);
            } else if (parts != null && event instanceof Replies.Written part
                    && !(part.text().isEmpty() && part.reasoning().isEmpty())) {
                String soFar = reasoning.accumulateAndGet(part.reasoning(), String::concat);
                parts.next(new ChatResponse(List.of(Conversion.part(part.text(), soFar)), metadata));
            }
        });
        Reply reply = ends.getFirst().reply();
        return new End(reply, ends.getFirst().text(),
                reply.rollout().completionIds().length + replies.discardedTokens());
    }
}
