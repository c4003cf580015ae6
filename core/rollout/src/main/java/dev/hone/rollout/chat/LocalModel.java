package dev.hone.rollout.chat;

import module java.base;

import dev.hone.config.Internal;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.EngineLoad;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.Request;
import dev.hone.rollout.RequestEvents;
import dev.hone.rollout.Reuse;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.TokenListener;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.rollout.constraint.TrainedAnswers;
import dev.hone.rollout.pick.AnswerScorer;
import dev.hone.rollout.pick.BestOf;
import dev.hone.tensor.HelperThreads;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.encode.PromptDefaults;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.WrittenTurns;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * A language model that runs in this process. Any thread can send requests; a background thread computes them together.
 *
 * <pre>{@code
 * try (LocalModel model = Hone.open("HuggingFaceTB/SmolLM2-135M-Instruct")) {
 *     System.out.println(model.answer("What is the capital of France?"));
 * }
 * }</pre>
 *
 * <p>All methods that answer can throw these exceptions. Their messages do not contain the prompt.
 *
 * <ul>
 * <li>{@link PromptTooLongException}: the prompt leaves no room for a reply in the {@linkplain #positions context}.
 * <li>{@link dev.hone.rollout.QueueFullException}: as many requests wait as {@code maxWaiting} allows. Try again later.
 * <li>{@link CancellationException}: the model is closed, or the calling thread was interrupted.
 * </ul>
 */
public class LocalModel implements AutoCloseable {
    /** Maximum length of a reply if neither the request nor the model sets one. */
    public static final int MOST_TOKENS = 2048;

    private final Path folder;
    private final GenerationDefaults defaults;
    private final ChatProtocol protocol;
    private final Function<Path, ModelText> texts;
    private final Map<String, Added> adapters;
    /** The label of the weights from each version on. */
    private final NavigableMap<Integer, String> labels;
    private final EngineThread engine;
    private final AtomicReference<TrainedAnswers> trained;
    private final String salt;
    private final Optional<BestOf> bestOf;
    /** Reward models that are closed with this model. */
    private final Queue<AnswerScorer> scorers;

    /** An adapter with the chat template, end tokens and defaults of its training. */
    private record Added(Adapter weights, ChatProtocol protocol, TrainedAnswers trained) {}

    private LocalModel(Path folder, ModelText text, Function<Path, ModelText> texts, EngineThread engine) {
        this.texts = texts;
        this.folder = folder;
        this.defaults = text.defaults();
        this.protocol = new ChatProtocol(text.tokenizer(), text.template(), defaults, engine.engine().positions());
        this.engine = engine;
        this.trained = new AtomicReference<>(TrainedAnswers.of(folder));
        this.adapters = new ConcurrentHashMap<>();
        this.labels = new ConcurrentSkipListMap<>(Map.of(0, "default"));
        this.salt = "";
        this.bestOf = Optional.empty();
        this.scorers = new ConcurrentLinkedQueue<>();
    }

    /** Another reference to an open model. */
    @Internal
    protected LocalModel(LocalModel model) { this(model, model.salt, model.bestOf); }

    private LocalModel(LocalModel model, String salt, Optional<BestOf> bestOf) {
        this.bestOf = bestOf;
        this.scorers = model.scorers;
        this.salt = salt;
        this.texts = model.texts;
        this.folder = model.folder;
        this.defaults = model.defaults;
        this.protocol = model.protocol;
        this.engine = model.engine;
        this.trained = model.trained;
        this.adapters = model.adapters;
        this.labels = model.labels;
    }

    /**
     * Opens a model folder. The background thread opens the weights.
     *
     * @param chatTemplate a built-in name, a .jinja file, {@code none}, or empty for the template of the model
     * @param waiting maximum number of waiting requests; more are refused
     */
    public static LocalModel open(Path folder, Supplier<Decoder> weights, String chatTemplate, int waiting) {
        return open(folder, weights, each -> ModelText.open(each, chatTemplate), waiting);
    }

    /** @param texts opens the text side of the model and of each adapter that is added */
    public static LocalModel open(Path folder, Supplier<Decoder> weights, Function<Path, ModelText> texts,
            int waiting) {
        return open(folder, weights, texts, waiting, true);
    }

    /**
     * The calling thread reads the text side while the background thread reads the weights.
     *
     * @param drafts as in {@link RolloutEngine.Builder#drafts(boolean)}
     */
    @Internal
    public static LocalModel open(Path folder, Supplier<Decoder> weights, Function<Path, ModelText> texts, int waiting,
            boolean drafts) {
        CompletableFuture<ModelText> text = new CompletableFuture<>();
        EngineThread engine = EngineThread.start(weights,
                decoder -> RolloutEngine.builder(decoder)
                        .limits(RolloutEngine.EngineLimits.of(decoder.device()).serving(waiting))
                        .text(text.join().tokenizer()::decodeWithoutSpecialTokens).drafts(drafts).build());
        try {
            text.complete(texts.apply(folder));
            rehearse(text.join());
            return new LocalModel(folder, text.join(), texts, engine);
        } catch (RuntimeException | Error refused) {
            text.cancel(false);
            engine.close();
            throw refused;
        }
    }

    /** Writes a prompt while the weights load, because the first one loads many classes and probes the template. */
    private static void rehearse(ModelText text) {
        try {
            new ChatProtocol(text.tokenizer(), text.template(), text.defaults(), Short.MAX_VALUE)
                    .prompt(ChatRequest.of("Hello"));
        } catch (RuntimeException refused) {
            // only a real request must suit the template
        }
    }

    /**
     * The same open model for the requests of one user or customer. Requests with different salts share neither cached
     * prompts nor drafts, so the time of an answer does not reveal the texts of others. A further salt divides the
     * requests again, such as a customer's by user. Close only one of the two objects.
     */
    public LocalModel withCacheSalt(String cacheSalt) {
        return cacheSalt.isEmpty() ? this : new LocalModel(this, salt + cacheSalt.length() + " " + cacheSalt, bestOf);
    }

    /**
     * The same open model, which picks each answer from its usual answer and samples. An answer that is cut off or
     * empty wins only if all are. A stream begins after the pick. Close only one of the two objects. For a reward model,
     * use {@code ModelLoader.bestOf}.
     *
     * @param candidates includes the usual answer
     * @param score gets the conversation and an answer, on the thread that waits for the reply; the highest score wins
     */
    public LocalModel withBestOf(int candidates, ToDoubleBiFunction<List<Message>, Message> score) {
        Objects.requireNonNull(score, "score");
        return picking(new BestOf(candidates, (prompt, answers) -> answers.stream()
                .mapToDouble(answer -> score.applyAsDouble(prompt.messages(), answer)).toArray(), Log.NOTICES));
    }

    /** Like {@link #withBestOf}, with a reward model that is closed with this model. */
    @Internal
    public LocalModel picking(int candidates, AnswerScorer scorer) {
        scorers.add(scorer);
        return picking(new BestOf(candidates, scorer, Log.NOTICES));
    }

    @Internal
    public LocalModel picking(BestOf picks) { return new LocalModel(this, salt, Optional.of(picks)); }

    /** The number of tokens so far that came from drafts, and needed no pass of their own. */
    public long draftedTokens() { return engine.engine().draftedTokens(); }

    /** The bytes of a token, which can be a part of a character. For special tokens, the bytes of their name. */
    public byte[] bytes(int token) { return protocol.bytes(token); }

    public Path folder() { return folder; }

    public Tokenizer tokenizer() { return protocol.prompts().tokenizer(); }

    public Optional<ChatTemplate> template() { return protocol.prompts().template(); }

    /** The chat template of an adapter, or of the model if no adapter is named. */
    public Optional<ChatTemplate> template(Optional<String> adapter) {
        return protocol(adapter).prompts().template();
    }

    public GenerationDefaults defaults() { return defaults; }

    /** The maximum number of tokens in prompt and reply. */
    public int positions() { return engine.engine().positions(); }

    public EngineLoad load() { return engine.engine().load(); }

    /** False after {@link #close}. */
    public boolean isOpen() { return engine.isOpen(); }

    /** The ends of requests, for meters. */
    @Internal
    public RequestEvents events() { return engine.events(); }

    /** The names of the adapters that requests can use. */
    public Set<String> adapters() { return Collections.unmodifiableSet(new TreeSet<>(adapters.keySet())); }

    /**
     * Opens a LoRA adapter. Only requests that contain its name use it, together with its own chat template.
     *
     * @throws ModelException if the adapter belongs to another model
     */
    public void addAdapter(String name, Path adapter) {
        engine.requireOpen();
        Adapter.requireMergeable(Adapter.spec(adapter));
        Quantisation open = engine.call(model -> model.quantised().isEmpty())
                ? Quantisation.NONE
                : WeightFormat.trained(adapter);
        Models.warnings(adapter, AdapterFolder.weights(folder), open)
                .forEach(warning -> Log.notice(Notice.warning("adapter", warning)));
        ModelText text = texts.apply(adapter);
        addAdapter(name, adapter, new ChatProtocol(text.tokenizer(), text.template(), text.defaults(), positions()));
    }

    /** Like {@link #addAdapter}, with the model's tokenizer and chat template. It reads no other folder. */
    public void addAdapterWeights(String name, Path adapter) {
        Adapter.requireMergeable(Adapter.spec(adapter));
        addAdapter(name, adapter, protocol);
    }

    private void addAdapter(String name, Path adapter, ChatProtocol adapterProtocol) {
        TrainedAnswers learned = TrainedAnswers.of(adapter);
        adapters.put(name, engine.call(model -> {
            Optional<Adapter> before = Adapter.of(model);
            Adapter opened = Adapter.load(model, adapter);
            engine.own(opened);
            opened.off();
            before.ifPresent(Adapter::on);
            return new Added(opened, adapterProtocol, learned);
        }));
    }

    /** Cancels the requests that use an adapter, and frees it. */
    public void removeAdapter(String name) {
        Adapter weights;
        synchronized (adapters) {
            weights = added(name).weights;
            adapters.remove(name);
        }
        engine.close(weights);
    }

    /**
     * Replaces the weights by those of another folder. Running requests continue with the new weights. Tokenizer, chat
     * template and adapters stay.
     *
     * @throws ModelException if the folder has other tensors, or if one of the models is quantised. The weights are
     *         then unchanged.
     */
    public void reloadWeights(Path other) {
        TrainedAnswers learned = TrainedAnswers.of(other);
        engine.call(model -> {
            ReloadedWeights.copy(other, model);
            trained.set(learned);
            engine.engine().weightsChanged();
            return true;
        });
    }

    /** Gives the current weights a label, which later tokens have. The first label is {@code default}. */
    public void labelWeights(String label) {
        engine.call(model -> {
            engine.engine().weightsChanged();
            labels.put(load().version(), label);
            return true;
        });
    }

    /** The label of the weights with this {@linkplain dev.hone.rollout.Token#version version}. */
    public String label(int version) { return Objects.requireNonNull(labels.floorEntry(version)).getValue(); }

    /** Answers a question and waits for the reply. */
    public String answer(String question) { return answer(ChatRequest.of(question)).text(); }

    /** Answers a conversation and waits for the reply. */
    public String answer(List<Message> messages) {
        return answer(new ChatRequest(messages, ReplyOptions.DEFAULT)).text();
    }

    /** Answers a conversation and waits for the reply. */
    public Reply answer(ChatRequest request) {
        return ask(request).await(event -> {}).getFirst();
    }

    /**
     * Answers many inputs together, which is faster than one call for each. The call waits for room in the queue that its
     * own requests take. If one input fails, the others are cancelled.
     *
     * @param inputs as for {@link #answer(Object, Class)}
     * @return the answers in the order of the inputs
     * @throws PromptTooLongException with the index of the input, before any answer is computed
     * @throws dev.hone.rollout.QueueFullException if the requests of other callers fill the queue
     * @throws CancellationException if the model is closed, or if this thread is interrupted
     */
    public List<String> answers(List<?> inputs) { return many(inputs).texts(); }

    /** Like {@link #answers(List)}, with values of a type as for {@link #answer(ChatRequest, Class)}. */
    public <T> List<T> answers(List<?> inputs, Class<T> type) {
        return many(inputs).values(learned -> AnswerType.of(type, learned));
    }

    /** Answers a question with a record, an enum constant or another value; see {@link #answer(ChatRequest, Class)}. */
    public <T> T answer(String question, Class<T> type) { return answer(ChatRequest.of(question), type); }

    /**
     * Answers any input with a value of a type; see {@link #answer(ChatRequest, Class)}.
     *
     * @param input a question, a {@link ChatRequest}, a list of messages, or a record or another value, which the model
     *         gets {@linkplain AnswerType#promptOf as JSON}
     */
    public <T> T answer(Object input, Class<T> type) { return answers(List.of(input), type).getFirst(); }

    /**
     * Answers with a value of a type. Decoding is constrained to the type, and greedy unless the request has a
     * temperature.
     *
     * @throws dev.hone.config.ConfigException if the type {@linkplain AnswerType cannot be described}
     * @throws DataException if a constructor refuses the values, or if the answer exceeds the length limit
     */
    public <T> T answer(ChatRequest request, Class<T> type) { return answers(List.of(request), type).getFirst(); }

    /** Like {@link #answer(Object, Class)}, with a list of values as the answer. */
    public <E> List<E> answerList(Object input, Class<E> element) {
        return answerLists(List.of(input), element).getFirst();
    }

    /** Like {@link #answers(List, Class)}, with a list of values for each input. */
    public <E> List<List<E>> answerLists(List<?> inputs, Class<E> element) {
        return many(inputs).values(learned -> AnswerType.listOf(element, learned));
    }

    private ManyReplies many(List<?> inputs) {
        engine.requireOpen();
        return new ManyReplies(this, inputs);
    }

    TrainedAnswers trainedAnswers(Optional<String> adapter) {
        return adapter.map(name -> added(name).trained).orElseGet(trained::get);
    }

    /**
     * Encodes and checks a request, and returns the function that starts it.
     *
     * @param place begins the message about a prompt that is too long
     */
    Supplier<Replies> prepare(ChatRequest request, String place) {
        ChatProtocol.Prompt prompt = protocol(request.options().adapter()).prompt(request.salted(salt));
        int tokens = prompt.ids().length;
        if (tokens >= positions()) { throw new PromptTooLongException(place, tokens, positions()); }
        return () -> ask(prompt, request.options(), () -> dialogue(request));
    }

    /** The probability of each constant as the answer, the most probable one first. They add up to 1. */
    public <E extends Enum<E>> SequencedMap<E, Double> probabilities(String question, Class<E> type) {
        return probabilities(ChatRequest.of(question), type);
    }

    /** Like {@link #probabilities(String, Class)}, for a conversation. Of its options, only the adapter applies. */
    public <E extends Enum<E>> SequencedMap<E, Double> probabilities(ChatRequest request, Class<E> type) {
        List<E> constants = new ArrayList<>(EnumSet.allOf(type));
        Optional<String> adapter = request.options().adapter();
        SequencedMap<String, E> texts = AnswerType.of(type, trainedAnswers(adapter)).constants();
        double[] byText = protocol(adapter).probabilities(request.salted(salt), List.copyOf(texts.keySet()),
                (each, listener) -> submit(each, adapter, false, listener));
        double[] found = new double[constants.size()];
        int text = 0;
        for (E constant : texts.values()) { found[constant.ordinal()] += byText[text++]; }
        constants.sort(Comparator.comparingDouble(constant -> -found[constant.ordinal()]));
        SequencedMap<E, Double> sorted = new LinkedHashMap<>();
        constants.forEach(constant -> sorted.put(constant, found[constant.ordinal()]));
        return Collections.unmodifiableSequencedMap(sorted);
    }

    /**
     * Answers a conversation and passes new text to a listener during generation.
     *
     * @param text called on this thread
     */
    public Reply stream(ChatRequest request, Consumer<String> text) {
        return ask(request).await(event -> {
            String piece = switch (event) {
                case Replies.Written written -> written.text();
                case Replies.Finished finished -> finished.text();
                case Replies.PromptRead none -> "";
            };
            if (!piece.isEmpty()) { text.accept(piece); }
        }).getFirst();
    }

    /**
     * Starts to answer a conversation and returns immediately.
     *
     * @throws dev.hone.text.DataException if the chat template rejects the conversation
     * @throws PromptTooLongException if the conversation exceeds the context length
     * @throws IllegalArgumentException if a schema is not supported
     * @throws dev.hone.rollout.QueueFullException if too many requests wait
     */
    public Replies ask(ChatRequest request) {
        return ask(protocol(request.options().adapter()).prompt(request.salted(salt)), request.options(),
                () -> dialogue(request));
    }

    /** Starts to continue a text, given as tokens. */
    public Replies complete(int[] prompt, ReplyOptions options) {
        return ask(protocol(options.adapter()).plain(prompt, options), options, () -> turns(prompt, options));
    }

    /** A prompt in a chat template has the turns of its dialogue. */
    private Passage.Dialogue turns(int[] prompt, ReplyOptions options) {
        int[] ids = tokenizer().vocabulary().known(prompt);
        return new Passage.Dialogue(protocol(options.adapter()).prompts().template()
                .flatMap(template -> WrittenTurns.of(ConversationRenderer.of(template)).read(tokenizer().decode(ids)))
                .orElseGet(() -> List.of(Message.user(tokenizer().decodeWithoutSpecialTokens(ids)))));
    }

    /**
     * Like {@link #complete(int[], ReplyOptions)}, with the random numbers that a {@link RolloutEngine} draws for this
     * key. Further replies use the next samples.
     */
    public Replies complete(int[] prompt, ReplyOptions options, DrawKey key) {
        ChatProtocol selected = protocol(options.adapter());
        // A trainer's seed only names the draws. Its episodes need the cached prompts of their earlier turns.
        return selected.ask(selected.plain(prompt, options), options, (request, listener) -> submit(
                new Request(request.ids(), request.generation(),
                        new DrawKey(key.prompt(), key.sample() + request.key().sample(), key.drawn()))
                        .reporting(request.reported()),
                options.adapter(), false, listener));
    }

    /** The prompt tokens of a conversation. */
    public int[] tokens(ChatRequest request) { return protocol(request.options().adapter()).tokens(request); }

    private Added added(String name) {
        return Optional.ofNullable(adapters.get(name)).orElseThrow(
                () -> new ModelException("there is no adapter " + name + ", expected one of " + adapters()));
    }

    private ChatProtocol protocol(Optional<String> adapter) {
        return adapter.map(name -> added(name).protocol).orElse(protocol);
    }

    private Passage.Dialogue dialogue(ChatRequest request) {
        return PromptDefaults.shown(new Passage.Dialogue(request.messages(), request.tools()),
                protocol(request.options().adapter()).prompts().template());
    }

    /** @param scored the prompt for a scorer */
    private Replies ask(ChatProtocol.Prompt prompt, ReplyOptions options, Supplier<Passage.Dialogue> scored) {
        ChatProtocol selected = protocol(options.adapter());
        ChatProtocol.Requests requests = (request, listener) -> submit(request, options.adapter(),
                options.seed().isPresent(), listener);
        Optional<PickedEvents> picked = bestOf.filter(_ -> prompt.ids().length < positions())
                .flatMap(picks -> Optional.of(scored.get()).filter(picks::appliesTo)
                        .map(dialogue -> new PickedEvents(picks, dialogue, options.samples())));
        if (picked.isEmpty()) { return selected.ask(prompt, options, requests); }
        synchronized (adapters) { // submit takes this lock before that of the queue
            return engine.engine().together(() -> selected.ask(prompt, options, requests, picked));
        }
    }

    private CompletableFuture<Rollout> submit(Request request, Optional<String> adapter, boolean seeded,
            TokenListener listener) {
        Reuse reuse = new Reuse(salt, seeded);
        if (adapter.isEmpty()) { return engine.submit(request, reuse, listener); }
        synchronized (adapters) { // removeAdapter must find every request
            return engine.submit(request.with(added(adapter.get()).weights), reuse, listener);
        }
    }

    /**
     * Frees memory that the engine keeps between requests, such as copies of weights. The next request allocates it
     * again.
     */
    public void freeMemory() { engine.call(model -> true); }

    /**
     * Cancels unfinished requests and frees the model. Afterwards, all methods that need the weights throw a {@link
     * CancellationException}, which is an {@link IllegalStateException}.
     */
    @Override public void close() {
        engine.close();
        for (AnswerScorer scorer = scorers.poll(); scorer != null; scorer = scorers.poll()) { scorer.close(); }
        HelperThreads.release();
    }
}
