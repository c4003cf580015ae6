package dev.hone.rollout;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.layer.Linear;
import dev.hone.rollout.sampling.DecodingStrategy;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.Prompt;
import dev.hone.text.image.TileIndex;
import dev.hone.text.tokenizer.TokenSet;
import org.jspecify.annotations.Nullable;

/**
 * Generates completions with continuous batching. Prompts are read as packed rows; then each step adds one token to
 * every sequence. A finished sequence frees its slot for the next request. If a prompt has several samples, it is read
 * once and its keys and values are copied.
 *
 * <p>{@link #generate} completes a list of prompts. {@link #submit} accepts single requests from any thread; they are
 * computed while a thread runs {@link #drive} or {@code generate}. All requests share the running batch. Each has
 * separate settings for length, sampling, seed, stopping and constraint. No request gets a token that {@code
 * suppress_tokens} in the model's {@code generation_config.json} lists, unless its constraint allows no other.
 *
 * <p>The engine uses native memory only while a thread drives it, except for open {@linkplain #converse conversations}.
 * A model can be used by one thread at a time.
 */
public final class RolloutEngine {
    /** In a narrower model, a guess takes about as long as a token. */
    private static final int LEAST_DRAFTING_WIDTH = 256;

    private final Decoder model;
    private final EngineLimits limits;
    private final Optional<TokenText> text;
    /** Whether each run measures the free memory of its GPU and takes most of it. */
    private final boolean fillsGpu;
    private final boolean onDevice;
    private final Optional<Collective> joint;
    private final RequestQueue queue = new RequestQueue();
    private final EngineLoad.Meter meter = new EngineLoad.Meter();
    private final AtomicInteger version = new AtomicInteger();
    private final ParkedSequences parked;
    private final Optional<Drafter> drafter;
    private final Optional<RemoteSampler> remote;
    private final boolean int8;
    private final DecodingStrategy decoding;
    private final TokenSet suppressed;

    private RolloutEngine(Builder builder) {
        this.model = builder.model;
        this.text = builder.text;
        this.remote = builder.remote;
        this.decoding = builder.decoding;
        this.suppressed = GenerationDefaults.suppressed(model);
        this.limits = builder.limits.orElseGet(() -> EngineLimits.of(builder.model.device()));
        this.fillsGpu = builder.limits.isEmpty() && builder.model.device().kind() == Device.Kind.CUDA;
        this.joint = builder.ranks.filter(ranks -> ranks.size() > 1);
        this.onDevice = builder.onDevice && remote.isEmpty();
        this.int8 = builder.int8 && model.device().isCpu();
        this.parked = new ParkedSequences(limits.cacheBytes() / 2, !limits.readsAlone());
        // On a GPU, a pass with proposals cannot replay a CUDA graph.
        this.drafter = builder.drafts.orElse(model.width() >= LEAST_DRAFTING_WIDTH) && model.device().isCpu()
                ? Optional.of(new Drafter(builder.clock, builder.drafts.isEmpty()))
                : Optional.empty();
    }

    /** Starts to describe an engine. The constructors and the other factories are short forms of this. */
    public static Builder builder(Decoder model) { return new Builder(model); }

    /** The options of an engine. */
    public static final class Builder {
        private final Decoder model;
        private Optional<EngineLimits> limits = Optional.empty();
        private Optional<TokenText> text = Optional.empty();
        private Optional<Collective> ranks = Optional.empty();
        private Optional<RemoteSampler> remote = Optional.empty();
        private DecodingStrategy decoding = DecodingStrategy.STANDARD;
        private LongSupplier clock = System::nanoTime;
        private Optional<Boolean> drafts = Optional.empty();
        private boolean int8;
        private boolean onDevice;

        private Builder(Decoder model) {
            this.model = model;
            this.onDevice = !model.device().isCpu();
        }

        /** The default follows the device's free memory. On a GPU, the cache may then take most of it. */
        public Builder limits(EngineLimits value) {
            limits = Optional.of(value);
            return this;
        }

        /** Gives completions their text. Without it they contain only ids, and stop strings are refused. */
        public Builder text(TokenText value) { return text(Optional.of(value)); }

        private Builder text(Optional<TokenText> value) {
            text = value;
            return this;
        }

        /** How tokens are drawn, for example with a draft model. */
        public Builder decoding(DecodingStrategy value) {
            decoding = value;
            return this;
        }

        /**
         * Splits the model between several ranks, which all have the same model. Each rank computes a part of every
         * layer, and the smallest cache applies to all. All ranks call {@link RolloutEngine#drive}, and requests go to
         * the first rank. When the call returns there, it returns on the others, too. The parts use memory only during
         * the call.
         *
         * @throws ModelException if the model cannot be split between the ranks
         */
        public Builder ranks(Collective value) {
            if (!model.splits(value.size())) {
                throw new ModelException("the model cannot be split among " + value.size() + " ranks: expected at most "
                        + model.tensorRanks() + ". " + model.splitLimit());
            }
            ranks = Optional.of(value);
            return this;
        }

        /**
         * Lets another process sample the tokens. The model gives only the vocabulary and the context length. Requests
         * with images, a constraint, an adapter or additional log-probs fail. {@link Rollout#logProbs} equal
         * {@link Rollout#policyLogProbs}. An exception of the sampler is thrown on the driving thread.
         */
        public Builder remote(RemoteSampler value) {
            remote = Optional.of(value);
            return this;
        }

        /**
         * Computes with a copy of the weights in 8 bits. Log-probs then differ from the model's by a few hundredths of
         * a nat. It has no effect on a GPU.
         */
        public Builder int8(boolean value) {
            int8 = value;
            return this;
        }

        /**
         * While few requests run, proposes tokens from their prompts, from earlier answers and from constraints,
         * and checks them in one pass. Answers stay the same within rounding. Models with recurrent layers or an
         * encoder, several ranks, and requests with a guide or a draft model get no such proposals. Neither do
         * requests with a seed in bf16 and fp16, because rounding would change their text. By default, the engine
         * proposes tokens only where that changes no bit of any result.
         */
        public Builder drafts(boolean value) {
            drafts = Optional.of(value);
            return this;
        }

        /** The clock that measures whether drafts pay, in nanoseconds. */
        Builder clock(LongSupplier value) {
            clock = value;
            return this;
        }

        /** Chooses tokens with tensor operations, as on a GPU. */
        Builder onDevice() {
            onDevice = true;
            return this;
        }

        /** @throws IllegalArgumentException if a remote sampler is combined with ranks or a draft model */
        public RolloutEngine build() {
            if (remote.isPresent() && (ranks.isPresent() || decoding != DecodingStrategy.STANDARD)) {
                throw new IllegalArgumentException(
                        "an engine with a remote sampler computes nothing itself: remove its ranks and its decoding");
            }
            return new RolloutEngine(this);
        }
    }

    /** An engine without text: completions contain only ids, and stop strings are refused. */
    public RolloutEngine(Decoder model) { this(builder(model)); }

    /** An engine that returns text and supports stop strings. */
    public RolloutEngine(Decoder model, TokenText text) { this(builder(model).text(text)); }

    /** Accepts a wrapper of a decoder. */
    public RolloutEngine(Supplier<Decoder> model) { this(model.get()); }

    /** Accepts a wrapper of a decoder. */
    public RolloutEngine(Supplier<Decoder> model, TokenText text) { this(model.get(), text); }

    public RolloutEngine(Decoder model, EngineLimits limits, Optional<TokenText> text) {
        this(builder(model).limits(limits).text(text));
    }

    /** Accepts a wrapper of a configuration. */
    public List<Rollout> generate(List<PromptTokens> prompts, Supplier<GenerationConfig> generation) {
        return generate(prompts, generation.get());
    }

    /** Accepts a wrapper of a configuration. */
    public List<Rollout> generate(List<PromptTokens> prompts, Supplier<GenerationConfig> generation,
            GenerationListener listener) {
        return generate(prompts, generation.get(), listener);
    }

    /** Generates the completions of all prompts, ordered by prompt, then by sample. */
    public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig generation) {
        return generate(prompts, generation, GenerationListener.NONE);
    }

    /**
     * Generates the completions of all prompts, ordered by prompt, then by sample. If prompt and completion would
     * exceed the model's context length, the completion gets a lower limit and the listener is called.
     *
     * <p>This thread computes the completions, unless another thread drives the engine. In this case they join the
     * running batch, and the listener is called on the driving thread.
     *
     * @throws ModelException if a prompt is empty, contains an unknown token, or leaves no room for a new token
     * @throws IllegalStateException on the thread that drives the engine, for example in a listener
     */
    public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig generation,
            GenerationListener listener) {
        queue.requireNotDriving("generate");
        requireFirst();
        DecodingRules rules = DecodingRules.of(generation, decoding, text, onDevice, Optional.empty(), suppressed);
        List<ActiveRow> rows = new ArrayList<>();
        for (PromptTokens prompt : prompts) {
            Prompt accepted = accept(prompt.index(), prompt.ids());
            int room = roomAfter(prompt.index(), accepted.length());
            if (room < generation.maxNewTokens()) { listener.onShortened(prompt.index(), room); }
            for (int sample = 0; sample < generation.samplesPerPrompt(); sample++) {
                rows.add(new ActiveRow(rules, Reuse.SEEDED, accepted, new DrawKey(prompt.index(), sample, 0),
                        Math.min(generation.limit(prompt.index(), sample), room), ReportedLogProbs.CHOSEN,
                        listening(listener, prompt.index(), sample), Optional.empty(), queue));
            }
        }
        return rows.isEmpty() ? List.of() : await(rows);
    }

    private static TokenListener listening(GenerationListener listener, int prompt, int sample) {
        return new TokenListener() {
            @Override public void onToken(Token token) { listener.onToken(prompt, sample, token.id()); }

            @Override public void onFinished(Rollout rollout) { listener.onFinished(rollout); }
        };
    }

    /**
     * Runs requests until all are finished, on this thread or the driving thread. If one fails, the others are
     * cancelled.
     */
    private List<Rollout> await(List<ActiveRow> rows) {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        rows.forEach(row -> row.result().whenComplete((rollout, thrown) -> {
            if (thrown != null && failure.compareAndSet(null, thrown)) {
                rows.forEach(other -> other.result().cancel(true));
            }
        }));
        CompletableFuture<Void> all = CompletableFuture
                .allOf(rows.stream().map(ActiveRow::result).toArray(CompletableFuture[]::new));
        all.whenComplete((none, thrown) -> queue.wake());
        queue.add(rows, Integer.MAX_VALUE);
        try {
            while (!all.isDone()) { if (!tryDrive(all::isDone)) { queue.awaitTurn(all); } }
        } finally {
            if (!all.isDone()) { rows.forEach(row -> row.result().cancel(true)); }
        }
        return switch (failure.get()) {
            case null -> rows.stream().map(row -> row.result().join()).toList();
            case RuntimeException known -> throw known;
            case Error fatal -> throw fatal;
            case Throwable other -> throw new IllegalStateException(other);
        };
    }

    /**
     * Submits a request, which is computed while a thread drives the engine. Any thread can call this method.
     * Cancelling the future removes the request and does not affect others.
     *
     * @param listener called on the driving thread; if it throws, the future gets its exception
     * @return the rollout, or the error of this request
     * @throws QueueFullException if {@link EngineLimits#waiting} requests wait already
     * @throws ModelException if the prompt is empty, contains an unknown token, or leaves no room for a new token
     */
    public CompletableFuture<Rollout> submit(Request request, TokenListener listener) {
        return submit(request, "", listener);
    }

    /**
     * Like {@link #submit(Request, TokenListener)}. Requests with different salts share neither cached prompts nor
     * drafts, so the time of an answer does not reveal the texts of other users.
     *
     * @param cacheSalt empty for none
     */
    public CompletableFuture<Rollout> submit(Request request, String cacheSalt, TokenListener listener) {
        return submit(request, new Reuse(cacheSalt, true), listener);
    }

    @Internal
    public CompletableFuture<Rollout> submit(Request request, Reuse reuse, TokenListener listener) {
        return submit(request, reuse, accept(request.key().prompt(), request.ids()), listener, Optional.empty());
    }

    /**
     * Starts a conversation: a sequence that grows by sampled replies and appended tokens.
     *
     * @param key identifies the random numbers of all turns
     */
    public Conversation converse(int[] prompt, DrawKey key) {
        return new Conversation(this, text, accept(key.prompt(), prompt.clone()), key);
    }

    /**
     * @param prompt the tokens of the request, with their images
     * @param conversation the conversation that the request continues
     */
    CompletableFuture<Rollout> submit(Request request, Reuse reuse, Prompt prompt, TokenListener listener,
            Optional<Conversation> conversation) {
        requireFirst();
        int room = roomAfter(request.key().prompt(), prompt.length());
        GenerationConfig generation = request.generation();
        if (request.adapter().filter(other -> !other.isOf(model)).isPresent()) {
            throw new IllegalArgumentException(
                    "the adapter belongs to another model: open it with Adapter.load on the model of this engine");
        }
        if (request.adapter().isPresent() && joint.isPresent()) {
            throw new IllegalArgumentException("an engine with several ranks does not support an adapter for one"
                    + " request: activate the adapter for all requests before calling drive");
        }
        if (room < generation.maxNewTokens()) { listener.onShortened(room); }
        ActiveRow row = new ActiveRow(
                DecodingRules.of(generation, decoding, text, onDevice, request.adapter(), suppressed), reuse, prompt,
                request.key(), Math.min(generation.limit(request.key().prompt(), request.key().sample()), room),
                request.reported(), listener, conversation, queue);
        queue.add(List.of(row), limits.waiting());
        return row.result();
    }

    /**
     * Computes requests on this thread until a condition holds or the thread is interrupted. Without requests, the
     * thread sleeps. Unfinished requests wait for the next call of this method or of {@link #generate}. If another
     * thread drives the engine, this thread waits for it.
     *
     * @param until checked after each step, and several times per second without requests
     * @throws IllegalStateException on the thread that drives the engine, for example in a listener
     */
    public void drive(BooleanSupplier until) {
        queue.requireNotDriving("drive");
        BooleanSupplier ends = () -> until.getAsBoolean() || Thread.currentThread().isInterrupted();
        if (joint.isPresent() && tryDrive(ends)) { return; } // the other ranks wait even if the condition holds already
        while (!ends.getAsBoolean() && !tryDrive(ends)) { queue.awaitChange(); }
    }

    /** The requests of this call arrive at once, so that equal prompts are read once. It must not wait for them. */
    @Internal
    public <T> T together(Supplier<T> submitting) { return queue.together(submitting); }

    /** Makes the thread in {@link #drive} check its condition now. Any thread can call this method. */
    public void wake() { queue.wake(); }

    private boolean tryDrive(BooleanSupplier until) {
        if (!queue.enter()) { return false; }
        try {
            if (remote.isPresent()) {
                try (RemoteRun run = new RemoteRun(remote.get(), queue)) {
                    run.run(until);
                }
            } else if (joint.isPresent()) {
                driveJointly(joint.get(), until);
            } else {
                run(model, fillsGpu ? filling() : limits, until);
            }
        } finally {
            queue.leave();
        }
        return true;
    }

    /** Measures again, because a trainer allocates its optimizer state after it has built the engine. */
    private EngineLimits filling() {
        long layout = model.quantised().stream().mapToLong(weight -> weight.shape()[0] * weight.shape()[1]).sum()
                * Linear.CODE_LAYOUT_BYTES;
        long gathered = model.sharded().stream().filter(weight -> !weight.isLoaded()).mapToLong(Tensor::residentBytes)
                .sum();
        return limits.filling(Machine.memoryAvailable(model.device()),
                (layout <= limits.layoutBytes() ? layout : 0) + gathered);
    }

    private void run(Decoder part, EngineLimits most, BooleanSupplier until) {
        try (GenerationRun run = new GenerationRun(part, most, queue, parked, drafter, meter, version.get(), joint,
                int8, onDevice && !most.readsAlone())) {
            run.run(until);
        }
    }

    private void driveJointly(Collective ranks, BooleanSupplier until) {
        long least = GenerationRun.least(ranks, limits.cacheBytes());
        try (Decoder part = model.part(ranks)) {
            if (ranks.isFirst()) {
                run(part, limits.withCacheBytes(least), until);
            } else {
                new RankCommands(ranks, 0).follow(part, limits.layoutBytes());
            }
        }
    }

    private void requireFirst() {
        if (joint.isPresent() && !joint.get().isFirst()) {
            throw new IllegalStateException("a request was submitted on rank " + joint.get().rank() + ": only the first"
                    + " rank of a joint engine accepts requests, and the others call drive");
        }
    }

    /**
     * Starts a new version of the weights: later tokens get its number, and conversations are read again. Call this
     * after each change of the weights, while no thread drives the engine.
     */
    public void weightsChanged() {
        version.incrementAndGet();
        parked.clear();
    }

    /** Frees the cached keys and values of a conversation. */
    void forget(Conversation conversation) { parked.forget(conversation); }

    /** The current load; any thread can call this method. */
    public EngineLoad load() {
        return new EngineLoad(queue.waiting(), meter.running(), meter.tokensPerSecond(), version.get());
    }

    /** The number of tokens so far that came from {@linkplain Builder#drafts drafts}; any thread can call this method. */
    public long draftedTokens() { return drafter.map(Drafter::accepted).orElse(0L); }

    /** The maximum number of tokens in prompt and completion. */
    public int positions() { return model.longest(); }

    private int roomAfter(int index, int length) {
        int positions = positions();
        if (length >= positions) {
            throw new ModelException("prompt " + index + " has " + length + " tokens, expected fewer than "
                    + positions + ", the model's context length: shorten the prompt");
        }
        return positions - length;
    }

    private Prompt accept(int index, int[] ids) {
        if (ids.length == 0) {
            throw new ModelException("prompt " + index + " is empty, expected at least one token: start it with"
                    + " the tokenizer's begin token or some text");
        }
        return resolve(index, ids);
    }

    /**
     * Checks tokens and finds their images. In a batch, a mistake would also end other requests.
     *
     * @param index of the prompt, for messages
     * @throws ModelException for a token that the model lacks
     * @throws dev.hone.text.DataException for an incomplete image
     */
    Prompt resolve(int index, int[] ids) {
        for (int position = 0; position < ids.length; position++) {
            int id = ids[position];
            if (ImageTokens.isImage(id) && model.vision().exists()) { continue; }
            if (id < 0 || id >= model.vocabulary()) {
                throw new ModelException("token id " + id + " at position " + position + " of prompt " + index
                        + ": expected 0 to " + (model.vocabulary() - 1)
                        + ", the model's vocabulary. The tokenizer does not belong to this model");
            }
        }
        return TileIndex.resolve(ids);
    }

    /**
     * Limits of a {@link RolloutEngine}.
     *
     * @param slots maximum number of sequences that are decoded together
     * @param cacheBytes memory for keys and values; if it is too small for all slots, fewer are used, but at least one
     * @param layoutBytes memory for copies of the weights in a layout that is faster for small batches; if it is too
     *         small, there are no copies
     * @param waiting maximum number of requests from {@link RolloutEngine#submit} that wait for a slot; more are
     *         refused
     * @param readTokens prompt tokens per pass; a longer prompt is read in a separate pass
     * @param reserved minimum number of slots in a new batch, even if there are fewer requests
     * @param joinsAtOnce whether a request gets the first free slot. Otherwise new requests wait until a quarter of the
     *         slots is free, so that prompts are read together, which takes less time in total.
     * @param readsAlone whether each prompt is read in a separate pass and without the cached tokens of other
     *         conversations, so that its results do not depend on other requests
     */
    public record EngineLimits(int slots, long cacheBytes, long layoutBytes, int waiting, int readTokens, int reserved,
            boolean joinsAtOnce, boolean readsAlone) {
        /** Default number of slots on a CPU, and the least on a GPU. */
        public static final int SLOTS = 64;
        /** A decode step of a GPU takes little longer for more sequences, until the sampler counts. */
        private static final int MOST_SLOTS = 512;
        private static final int MOST_READ_TOKENS = 32_768;
        /** Copies of the weights can use the free memory divided by this number. */
        public static final int LAYOUT_SHARE = 16;
        public static final int GPU_LAYOUT_SHARE = 3;
        private static final int READ_TOKENS = 4096;
        private static final int SERVED_READ_TOKENS = 512;

        public EngineLimits {
            Sampling.require(slots >= 1, "slots", slots, "at least 1");
            Sampling.require(cacheBytes >= 1, "cache bytes", cacheBytes, "at least 1");
            Sampling.require(layoutBytes >= 0, "layout bytes", layoutBytes, "at least 0");
            Sampling.require(waiting >= 1, "waiting requests", waiting, "at least 1");
            Sampling.require(readTokens >= 1, "prompt tokens per forward pass", readTokens, "at least 1");
            Sampling.require(reserved >= 0, "reserved slots", reserved, "at least 0");
        }

        /** For lists of prompts: the queue has no limit, and prompts are read together. */
        public EngineLimits(int slots, long cacheBytes, long layoutBytes) {
            this(slots, cacheBytes, layoutBytes, Integer.MAX_VALUE, READ_TOKENS, 0, false, false);
        }

        /**
         * A quarter of the device's free memory for the cache and a sixteenth for copies of the weights; on a GPU a
         * third, for dense copies of quantised weights. A CPU gets 64 slots, a GPU up to 512, depending on its free
         * memory.
         */
        public static EngineLimits of(Device device) { return of(device, Machine.memoryAvailable(device)); }

        /** @param free bytes of free memory */
        @Internal
        public static EngineLimits of(Device device, long free) {
            long gibibytes = free >> 30;
            int slots = device.isCpu() ? SLOTS : Math.clamp(8 * gibibytes, SLOTS, MOST_SLOTS);
            int read = device.isCpu() ? READ_TOKENS : Math.clamp(256 * gibibytes, READ_TOKENS, MOST_READ_TOKENS);
            return new EngineLimits(slots, Math.max(1, free / 4),
                    free / (device.isCpu() ? LAYOUT_SHARE : GPU_LAYOUT_SHARE),
                    Integer.MAX_VALUE, read, 0, false, false);
        }

        /**
         * For a server: a request gets the first free slot, and long prompts delay other requests only for a short
         * time.
         *
         * @param most maximum number of waiting requests
         */
        public EngineLimits serving(int most) {
            return new EngineLimits(slots, cacheBytes, layoutBytes, most, SERVED_READ_TOKENS, reserved, true,
                    readsAlone);
        }

        /**
         * For an engine that has a GPU to itself. The cache gets three quarters of the memory that copies of the
         * weights leave free. The rest is for prompts, logits and CUDA graphs.
         */
        @Internal
        public EngineLimits filling(long free, long copies) {
            return withCacheBytes(Math.max(1, Math.max(free / 4, (free - copies) / 4 * 3)));
        }

        private EngineLimits withCacheBytes(long bytes) {
            return new EngineLimits(slots, bytes, layoutBytes, waiting, readTokens, reserved, joinsAtOnce, readsAlone);
        }

        /** A copy with a part of the memory, for several engines that work at the same time. */
        public EngineLimits sharedBy(int engines) {
            return new EngineLimits(slots, Math.max(1, cacheBytes / engines), layoutBytes / engines, waiting,
                    readTokens,
                    reserved, joinsAtOnce, readsAlone);
        }

        /** A copy that reads each prompt in a separate pass. */
        public EngineLimits readingAlone() {
            return new EngineLimits(slots, cacheBytes, layoutBytes, waiting, readTokens, reserved, joinsAtOnce, true);
        }
    }
}
