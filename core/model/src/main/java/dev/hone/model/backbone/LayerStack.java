package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.KvCache;

/** The layers of a model that writes: a {@link DecoderStack}, or an encoder with a decoder. */
interface LayerStack extends AutoCloseable {
    static LayerStack make(ModelSpec spec, TensorNames names, ParameterSource source, DType dtype, Device device) {
        if (spec.architecture() instanceof ModelSpec.Architecture.EncoderDecoder sides) {
            return new EncoderDecoderStack(spec, sides, names, source, dtype, device);
        }
        return new DecoderStack(spec, IntStream.range(0, spec.size().layers())
                .mapToObj(layer -> ResidualLayer.make(layer, spec, names, source)).toList(), dtype, device);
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
     * @param rotary the rotary positions of the new tokens, which images can shift
     */
    Step step(DecodeCache cache, Tensor ids, Tensor newest, Tensor rotary);

    /** The part of a cache that holds its CUDA graphs; empty if a layer needs the host in a step. */
    default Optional<KvCache> replaying(DecodeCache cache) { return Optional.empty(); }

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

    /** As {@link Backbone#splitLimit}. */
    String splitLimit();

    /** This rank's part of every layer. The sizes of the model must allow the split. */
    default LayerStack part(TensorParallel split) { return this; }

    /**
     * Puts learned tokens before every sequence, or removes them if {@code tokens} is empty. Learned embedding rows are
     * read like other tokens.
     */
    void virtual(Optional<TokenPrefix> tokens);

    /** The parameters that a layer currently uses, including an adapter's. */
    default Stream<Parameter> current(int index) { return layers().get(index).current(); }

    @Override default void close() {}
}
