package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.layer.ModuleTree;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.DecodeCache.Extension;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.PrefixTree;
import dev.hone.text.image.Prompt;

/**
 * Lets a decoder read tokens into a cache: whole prompts, or one new token for every slot.
 *
 * <p>On the CPU, the rows are split into parts, and each thread runs its part through all layers. Threads do not wait
 * for each other between short ops, and the activations between two layers stay in the processor's cache. Few rows
 * run as one part, because every thread would read all matrices and widen their codes.
 */
record CacheReader(Decoder model) {
    /** Prompt tokens per part: few enough for the processor's cache, enough for fast matrix products. */
    private static final int PART_TOKENS = 256;
    /** Each part reads the common beginning of the prompts again, so it has this many other tokens for each of those. */
    private static final int PER_COMMON_TOKEN = 8;
    /** Maximum size of the longest part, relative to an equal share of the tokens. */
    private static final double UNEVEN = 1.25;
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    /**
     * Returns the hidden states of the last tokens, [N, D].
     *
     * @param promptLengths the number of prompt tokens in each sequence; the model wrote the remaining tokens
     */
    Tensor prefill(List<Prompt> prompts, int[] promptLengths, DecodeCache cache) {
        List<List<Prompt>> parts = parts(prompts);
        if (parts.size() < 2 || !Prompt.tiles(prompts).isEmpty()) { // the tower uses all threads
            return Scope.tidy(() -> {
                TokenBatch rows = rows(prompts, promptLengths); // refuses unknown tokens before a slot is taken
                return read(rows, cache, begin(prompts, promptLengths, cache));
            });
        }
        int slot = begin(prompts, promptLengths, cache);
        int[] firsts = new int[parts.size() + 1];
        for (int part = 0; part < parts.size(); part++) { firsts[part + 1] = firsts[part] + parts.get(part).size(); }
        Tensor out = Tensors.empty(model.dtype(), model.device(), prompts.size(), model.width());
        ParallelFor.each(parts.size(), part -> {
            try (Scope scope = Scope.open()) {
                int[] lengths = Arrays.copyOfRange(promptLengths, firsts[part], firsts[part + 1]);
                out.narrow(0, firsts[part], lengths.length)
                        .copyFrom(read(rows(parts.get(part), lengths), cache, slot + firsts[part]));
            }
        });
        return out;
    }

    /**
     * Whether threads may share the rows. Ranks that compute together need one order for their sums, so they use one
     * part.
     */
    private boolean spreads(int rows) {
        int workers = Kernels.of(model.device()).workers();
        return rows > 1 && workers > 1 && model.ranks().size() == 1
                && model.linears().allMatch(linear -> linear.suitsThreadsWith(rows / workers));
    }

    /**
     * Splits the prompts into parts and keeps their order. Returns one part if threads would wait for the longest one.
     */
    private List<List<Prompt>> parts(List<Prompt> prompts) {
        int common = sharesBeginnings(prompts) ? commonTokens(prompts) : 0;
        int all = prompts.stream().mapToInt(prompt -> prompt.length() - common).sum();
        int share = all / Engine.threads();
        int most = Math.min(Math.max(PART_TOKENS, PER_COMMON_TOKEN * common), share);
        List<List<Prompt>> parts = new ArrayList<>();
        int tokens = most;
        int longest = 0;
        for (Prompt prompt : prompts) {
            if (tokens >= most) {
                parts.add(new ArrayList<>());
                tokens = 0;
            }
            parts.getLast().add(prompt);
            tokens += prompt.length() - common;
            longest = Math.max(longest, tokens);
        }
        return spreads(all) && longest + common <= UNEVEN * share ? parts : List.of(prompts);
    }

    /** Whether a pass reads a common beginning, such as a system prompt, only once. */
    private boolean sharesBeginnings(List<Prompt> prompts) {
        return prompts.size() > 1 && model.needsNoPadding() && model.virtualTokens() == 0
                && model.layerStack() instanceof DecoderStack layers && layers.cachesBranches()
                && Prompt.tiles(prompts).isEmpty();
    }

    /** The length of the beginning of all prompts, without the last token of any. */
    private static int commonTokens(List<Prompt> prompts) {
        int[] first = prompts.getFirst().ids();
        return prompts.stream().mapToInt(prompt -> {
            int mismatch = Arrays.mismatch(first, prompt.ids());
            return Math.clamp(mismatch < 0 ? first.length : mismatch, 0, Math.max(0, prompt.length() - 1));
        }).min().orElse(0);
    }

    /** Gives completion tokens a loss weight. An encoder-decoder uses it to find its first decoder token. */
    private TokenBatch rows(List<Prompt> prompts, int[] promptLengths) {
        int[] starts = new int[prompts.size() + 1];
        for (int n = 0; n < prompts.size(); n++) { starts[n + 1] = starts[n] + prompts.get(n).length(); }
        int[] ids = prompts.stream().map(Prompt::ids).flatMapToInt(Arrays::stream).toArray();
        float[] weight = new float[ids.length];
        for (int n = 0; n < promptLengths.length; n++) {
            Arrays.fill(weight, starts[n] + promptLengths[n], starts[n + 1], 1);
        }
        Packed packed = new Packed(ids, starts, weight);
        if (sharesBeginnings(prompts)) {
            return TokenBatch.of(packed, PrefixTree.of(packed).packed(), false, model.vocabulary(), model.device());
        }
        return TokenBatch.of(packed, Prompt.tiles(prompts), !model.needsNoPadding(), model.vocabulary(),
                model.device());
    }

    /** @return the first of the new slots */
    private int begin(List<Prompt> prompts, int[] promptLengths, DecodeCache cache) {
        requireSame(cache);
        int[] tokens = prompts.stream().mapToInt(prompt -> model.virtualTokens() + prompt.length()).toArray();
        int longest = Arrays.stream(tokens).max().orElse(1);
        model.layerStack().reserve(longest);
        return model.extendsSequences() ? cache.beginPrefill(tokens) : cache.beginPrefill(tokens, promptLengths);
    }

    private Tensor read(TokenBatch prompts, DecodeCache cache, int slot) {
        Tape tape = Tape.inference();
        Decoder.LayerInput entry = model.enter(tape, prompts, ForwardOptions.PLAIN.embedded());
        int[] last = new int[prompts.given()];
        Arrays.setAll(last, n -> entry.rows().starts()[n + 1] - 1);
        Tensor x = layers(entry.x(), entry.images(), model.layerStack().packed(tape, entry.rows(),
                Optional.of(new LayerStack.Filled(cache, slot, prompts.given()))), last);
        for (int n = 0; n < prompts.given(); n++) { noteShifts(entry.images(), n, cache, slot + n); }
        return normed(x.indexSelect(0, Tensors.indices(last).to(model.device())));
    }

    /**
     * Reads several more tokens into one live slot.
     *
     * @return [tokens, D] or [tokens, V]
     */
    Tensor extend(int slot, Prompt tokens, DecodeCache cache, Output output) {
        requireSame(cache);
        return pass(tokens.length(), cache, () -> {
            int past = cache.before() + cache.length(slot);
            TokenBatch rows = TokenBatch.of(tokens, false, model.vocabulary(), model.device()).after(past);
            model.layerStack().reserve(past + tokens.length());
            Tape tape = Tape.inference();
            ImageRows images = new ImageRows(tape, model, rows, cache.shift(slot));
            cache.extend(slot, tokens.length());
            noteShifts(images, 0, cache, slot);
            return finish(layers(model.embed(tape, images), images,
                    model.layerStack().extend(tape, images.rows(), cache, slot, past)), output);
        });
    }

    /** Whether one pass can extend several slots. */
    boolean extendsTogether(DecodeCache cache) {
        return cache.separate() && model.layerStack() instanceof DecoderStack layers && layers.cachesBranches();
    }

    /**
     * Reads a few more tokens into several live slots.
     *
     * @param tokens those of each extension in turn
     * @return the scores after each token, [tokens, V]
     */
    Tensor extend(List<Extension> extensions, int[] tokens, DecodeCache cache) {
        requireKnown(tokens);
        requireSame(cache);
        int[] positions = new int[tokens.length];
        int[] rotary = new int[tokens.length];
        int row = 0;
        for (Extension extension : extensions) {
            int first = extension.slots().getFirst();
            for (int token = 0; token < extension.tokens(); token++, row++) {
                positions[row] = cache.batchLength(first) + token;
                rotary[row] = positions[row] + cache.shift(first);
            }
            extension.slots().forEach(slot -> cache.extend(slot, extension.tokens()));
        }
        return pass(tokens.length, cache, () -> {
            Tensor ids = Tensors.indices(tokens);
            Tensor newest = Tensors.indices(positions);
            LayerStack.Pass pass = ((DecoderStack) model.layerStack()).extend(cache, extensions, ids, positions, newest,
                    Tensors.indices(rotary));
            return finish(layers(embedded(ids, newest), pass), Output.LOGITS);
        });
    }

    private Tensor pass(int rows, DecodeCache cache, Supplier<Tensor> pass) {
        return Scope.tidy(() -> rows > 1 && isBrief(rows, cache) ? ParallelFor.briefPass(pass) : pass.get());
    }

    /**
     * Whether Hone's kernels compute the layers of a short pass. If libtorch's threads ran between them, as for
     * DoRA, two pools would compete, and the pass could take several times as long.
     */
    boolean isBrief(int rows, DecodeCache cache) {
        ModelSpec spec = model.spec();
        ModelSpec.FeedForward inner = spec.feedForward();
        boolean plainLayers = spec.architecture() instanceof ModelSpec.Architecture.Transformer
                && spec.attention().latent().isEmpty() && inner.experts().isEmpty() && inner.gated()
                && inner.activation() == Activation.SILU;
        return rows <= ParallelFor.FEW_ROWS && plainLayers && model.dtype() == DType.FLOAT32 && cache.separate()
                && NativeKernels.isLoaded() && model.linears().allMatch(linear -> linear.multipliesPacked(rows));
    }

    private static void noteShifts(ImageRows images, int sequence, DecodeCache cache, int slot) {
        images.eachShift(sequence, (length, shift) -> cache.shift(slot, length, shift));
    }

    /** @param read as in {@link ForwardOptions#reading} */
    private Tensor layers(Tensor x, ImageRows images, LayerStack.Pass pass, int... read) {
        return layers(x, images.adding(pass, new ContextParallel(Collective.ALONE, images.rows().tokens())), read);
    }

    private Tensor layers(Tensor x, LayerStack.Pass pass, int... read) {
        return model.through(Tape.inference(), x, pass, ForwardOptions.PLAIN.reading(read));
    }

    private Tensor normed(Tensor x) { return model.finish(Tape.inference(), x); }

    /** The result of a pass. */
    enum Output {
        HIDDEN, LOGITS
    }

    /**
     * Reads one more token for every live slot. The cache adds idle slots to limit the number of different shapes.
     *
     * @return [live, D] or [live, V]
     */
    Tensor decode(int[] tokens, DecodeCache cache, Output output) {
        requireTokens(tokens, cache);
        requireSame(cache);
        cache.advance();
        return pass(cache.batch(), cache, () -> step(tokens, cache, output).narrow(0, 0, tokens.length));
    }

    private Tensor step(int[] tokens, DecodeCache cache, Output output) {
        int batch = cache.batch();
        boolean shifted = IntStream.range(0, tokens.length).anyMatch(slot -> cache.shift(slot) != 0);
        int[] both = Arrays.copyOf(tokens, (shifted ? 3 : 2) * batch);
        System.arraycopy(cache.newest(), 0, both, batch, batch);
        for (int row = 0; shifted && row < batch; row++) {
            both[2 * batch + row] = both[batch + row] + cache.shift(row);
        }
        if (replaying(cache).orElse(null) instanceof KvCache keys) {
            model.layerStack().reserve(keys.room()); // a replay reads positions up to the end of the room
            Tensor result = keys.graphs().run(
                    new StepShape(model, model.modules().active(), output, both.length, batch),
                    both,
                    input -> step(input, cache, output));
            keys.graphs().failure().ifPresent(CacheReader::warn);
            return result;
        }
        return step(Tensors.indices(both).to(model.device()), cache, output); // the only copy to the device in a step
    }

    /** Logs the first failed capture, except during the self-check, which reports it itself. */
    private static void warn(String failure) {
        if (!Kernels.TRIED.isBound() && !WARNED.getAndSet(true)) {
            System.getLogger("dev.hone").log(System.Logger.Level.WARNING,
                    "generating without a CUDA graph, which is slower: " + failure);
        }
    }

    /** Steps on one cache launch the same kernels if these values are equal. */
    private record StepShape(Decoder model, Optional<ModuleTree.ActiveAdapter> adapter, Output output, int inputs,
            int batch) {}

    /** As {@link LayerStack#replaying}; also empty if the device has no graphs or the step waits for other ranks. */
    private Optional<KvCache> replaying(DecodeCache cache) {
        return Kernels.of(model.device()).replays() && model.ranks().size() == 1
                && model.sharded().stream().allMatch(Tensor::isLoaded)
                        ? model.layerStack().replaying(cache)
                        : Optional.empty();
    }

    /** @param input int64: the tokens, their positions, and their rotary positions if images shift them */
    private Tensor step(Tensor input, DecodeCache cache, Output output) {
        int batch = cache.batch();
        Tensor ids = input.narrow(0, 0, batch);
        Tensor positions = input.narrow(0, batch, batch);
        LayerStack.Step step = model.layerStack().step(cache, ids, positions,
                input.size(0) > 2L * batch ? input.narrow(0, 2L * batch, batch) : positions);
        int parts = cache.separate() && spreads(batch) ? Math.min(Engine.threads(), batch) : 1;
        if (parts == 1) { return finish(layers(embedded(ids, positions), step.of(0, batch)), output); }
        Tensor out = Tensors.empty(model.dtype(), model.device(), batch,
                output == Output.LOGITS ? model.vocabulary() : model.width());
        ParallelFor.each(parts, part -> {
            int from = part * batch / parts;
            int count = (part + 1) * batch / parts - from;
            try (Scope scope = Scope.open()) {
                Tensor x = layers(embedded(ids.narrow(0, from, count), positions.narrow(0, from, count)),
                        step.of(from, count));
                out.narrow(0, from, count).copyFrom(finish(x, output));
            }
        });
        return out;
    }

    private Tensor finish(Tensor x, Output output) {
        return output == Output.LOGITS ? model.head().logits(normed(x)) : normed(x);
    }

    private Tensor embedded(Tensor ids, Tensor positions) { return model.embed(Tape.inference(), ids, positions); }

    private void requireSame(DecodeCache cache) {
        if (cache.before() != model.virtualTokens()) {
            throw new IllegalStateException("a cache for " + cache.before() + " virtual tokens, but the active adapter"
                    + " has " + model.virtualTokens() + ": create the cache while its adapter is active");
        }
    }

    private void requireTokens(int[] tokens, DecodeCache cache) {
        if (tokens.length != cache.live() || tokens.length == 0) {
            throw new IllegalArgumentException("decode of " + tokens.length + " tokens: expected one for each of the "
                    + cache.live() + " live slots, and at least one");
        }
        requireKnown(tokens);
    }

    private void requireKnown(int[] tokens) {
        IntStream.of(tokens).filter(token -> token < 0 || token >= model.vocabulary()).findFirst().ifPresent(token -> {
            throw new ModelException("token id " + token + ": expected 0 to " + (model.vocabulary() - 1)
                    + ", the model's vocabulary");
        });
    }
}
