package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;

/** The layers of a decoder. Implementations differ in how a row reads earlier rows, for example by attention. */
interface LayerStack extends AutoCloseable {
    static LayerStack make(ModelSpec spec, TensorNames names, ParameterSource source, DType dtype, Device device) {
        return switch (spec.architecture()) {
            case ModelSpec.Architecture.Transformer any ->
                new TransformerStack(spec, TransformerLayer.all(spec, names, source), dtype, device);
            case ModelSpec.Architecture.Mixed mixed -> new MixedStack(spec, mixed, names, source, dtype, device);
            case ModelSpec.Architecture.Recurrent recurrent ->
                new RecurrentStack(spec, recurrent, names, source, dtype, device);
            case ModelSpec.Architecture.EncoderDecoder sides ->
                new EncoderDecoderStack(spec, sides, names, source, dtype, device);
        };
    }

    /** Casts a cache to the type that these layers create. */
    static <C extends DecodeCache> C cast(Class<C> kind, DecodeCache cache) {
        if (kind.isInstance(cache)) { return kind.cast(cache); }
        throw new IllegalArgumentException("the cache belongs to another kind of model: create it with this model");
    }

    /** The layers, from lowest to highest. */
    List<? extends Layer> layers();

    /** A forward pass of some rows, one layer at a time. */
    @FunctionalInterface
    interface Pass {
        /** [T, D] → [T, D]. */
        Tensor layer(Tape tape, Tensor x, int index, ForwardOptions options);

        /** Changes the output of a layer. It is not recomputed with the layer, so it can read further tensors. */
        default Tensor after(Tape tape, Tensor x, int index) { return x; }
    }

    /** Creates passes for one new token in some rows of a cache's batch. */
    @FunctionalInterface
    interface Step {
        Pass of(int first, int rows);
    }

    /**
     * The cache slots that a pass fills.
     *
     * @param first the slot of the first sequence; the others follow
     * @param count the number of sequences; any further ones are padding
     */
    record Filled(DecodeCache cache, int first, int count) {}

    /** Creates a pass over packed sequences. */
    Pass packed(Tape tape, TokenBatch rows, Optional<Filled> filled);

    /**
     * Creates a pass over one new token of every live slot. The cache must already have
     * {@linkplain DecodeCache#advance advanced}.
     *
     * @param newest {@link DecodeCache#newest} on the device, int64
     */
    Step step(DecodeCache cache, Tensor newest);

    /**
     * As {@link #step(DecodeCache, Tensor)}, for layers of models that see.
     *
     * @param rotary the rotary positions of the new tokens, which images can shift
     */
    default Step step(DecodeCache cache, Tensor newest, Tensor rotary) { return step(cache, newest); }

    /** Whether a cached sequence can be extended by several known tokens at once. */
    default boolean lengthens() { return true; }

    /**
     * Creates a pass over more tokens of one sequence.
     *
     * @param rows the new tokens; their positions continue the sequence
     * @param cache must already count the new tokens
     * @param past the number of earlier tokens, including virtual ones
     */
    Pass extend(Tape tape, TokenBatch rows, DecodeCache cache, int slot, int past);

    /** Creates an empty cache, with {@code before} virtual tokens before each sequence. */
    DecodeCache cache(int slots, int capacity, int before);

    /** The bytes that a full slot of a cache takes. */
    long cacheBytes(int tokens);

    /** The number of keys and values that a cache holds for each token, in all layers. */
    long cachedPerToken();

    /** Prepares for several threads that read sequences of up to {@code tokens} tokens. */
    default void reserve(int tokens) {}

    /** As {@link Backbone#sharesPrefixes}, without dropout. */
    boolean sharesPrefixes();

    /** See {@link Backbone#contextRanks}. */
    default int contextRanks() { return 1; }

    /**
     * Puts learned tokens before every sequence, or removes them if {@code tokens} is empty. Learned embedding rows are
     * read like other tokens.
     */
    void virtual(Optional<TokenPrefix> tokens);

    /** The parameters that a layer currently uses, including an adapter's. */
    default Stream<Parameter> current(int index) { return layers().get(index).current(); }

    @Override default void close() {}
}
