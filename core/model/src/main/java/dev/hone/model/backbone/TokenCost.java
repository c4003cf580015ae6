package dev.hone.model.backbone;

import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.recurrent.Chunks;

/**
 * The cost of one token in a backbone, for memory estimates.
 *
 * @param activations values that a layer saves per token until backward, without attention weights
 * @param inner the part of {@code activations} that belongs to the inside of the feed-forward
 * @param widest the largest input width of a layer's matrices
 * @param working maximum number of values per token that the backward of one layer needs in addition to saved ones
 * @param state cached values per sequence that do not depend on its length, in all layers
 */
public record TokenCost(int layers, int hidden, int heads, long activations, long inner, long widest, long working,
        long state) {
    /** Counts the values that {@link TransformerLayer} saves on the tape. Backward does not read the other results. */
    static TokenCost of(ModelSpec spec) { return of(spec, spec.dropout().residual() > 0); }

    static TokenCost of(ModelSpec spec, boolean residualDropout) {
        long hidden = spec.size().hidden();
        long width = spec.feedForward().width();
        if (spec.architecture() instanceof Recurrent recurrent) { return recurrent(spec, recurrent); }
        if (spec.architecture() instanceof ModelSpec.Architecture.Mixed mixed) { return mixed(spec, mixed); }
        if (!spec.norm().first()) { // non-causal attention consists of plain ops, which save their inputs
            return new TokenCost(spec.size().layers(), spec.size().hidden(), spec.attention().heads(),
                    15 * hidden + 3 * width, 3 * width, Math.max(width, hidden), 4 * hidden + 2 * width, 0);
        }
        long heads = (long) spec.attention().heads() * spec.attention().headSize();
        long projected = spec.attention().projected();
        long active = spec.feedForward().gated() ? 3 : 2; // inputs and output of the activation
        long inner = hidden + active * width;
        // input, its norm, and the sum in the middle unless halves are parallel; heads before and after attention
        long rows = (spec.feedForward().parallel() ? 2 : 3) * hidden + projected + heads;
        long dropped = residualDropout ? 4 * hidden : 0;
        long normed = spec.attention().headNorm() == ModelSpec.HeadNorm.NONE ? 0 : 2 * projected;
        return new TokenCost(spec.size().layers(), spec.size().hidden(), spec.attention().heads(),
                rows + inner + dropped + normed, inner, Math.max(width, hidden),
                2 * hidden + Math.max(active * width, 2 * projected + heads), 0);
    }

    /**
     * Counts the values that {@link RecurrentStack} saves: the mixed rows for each projection, the outputs of the
     * projections, and the joined input and the output of the state.
     */
    private static TokenCost recurrent(ModelSpec spec, Recurrent recurrent) {
        long hidden = spec.size().hidden();
        long width = spec.feedForward().width();
        int rows = switch (recurrent.memory()) {
            case AVERAGES -> 15;
            case MATRICES -> 17;
            case GATED_MATRICES -> 18;
            case DELTA_MATRICES -> 25;
        };
        long inner = 5 * hidden + 2 * width;
        return new TokenCost(spec.size().layers(), spec.size().hidden(), 0, rows * hidden + inner, inner,
                Math.max(width, hidden), Math.max(2 * width, 12 * hidden), RecurrentStack.stateCount(spec, recurrent));
    }

    /** Counts the values that {@link MixedLayer} saves, as the mean of all layers. */
    private static TokenCost mixed(ModelSpec spec, ModelSpec.Architecture.Mixed mixed) {
        int layers = spec.size().layers();
        long hidden = spec.size().hidden();
        long active = spec.feedForward().gated() ? 3 : 2;
        // the rows between layers carry half of the layers' inputs on average, split and joined
        long carried = mixed.inputs().map(inputs -> (layers + 4L) * inputs.size() + 5 * hidden).orElse(0L);
        MixerCost sum = MixerCost.NONE;
        long inner = 0;
        long widest = hidden;
        for (int index = 0; index < layers; index++) {
            LayerSpec layer = mixed.layers().get(index);
            long width = layer.width();
            ModelSpec.Experts experts = spec.feedForward().experts().orElse(null);
            if (experts != null && experts.layers().get(index)) {
                width += (long) experts.chosen() * experts.width() + experts.shared();
                inner += 2 * hidden * experts.chosen(); // each expert's copy of its rows, and its result
            }
            inner += width == 0 ? 0 : hidden + active * width;
            widest = Math.max(widest, width);
            sum = sum.and(layer.mixer().map(mixer -> MixerCost.of(spec, mixer)).orElse(MixerCost.NONE));
        }
        return new TokenCost(layers, spec.size().hidden(), spec.attention().heads(),
                3 * hidden + carried + (sum.saved + inner) / layers, inner / layers, widest,
                2 * hidden + Math.max(active * widest, sum.working), sum.state);
    }

    /** The parts of {@link TokenCost} that belong to mixers. */
    private record MixerCost(long saved, long working, long state) {
        static final MixerCost NONE = new MixerCost(0, 0, 0);
        /** The tokens of a chunk of the recurrence. The larger chunks of a GPU keep fewer states. */
        private static final long CHUNK = Chunks.CPU_ROWS;

        static MixerCost of(ModelSpec spec, LayerSpec.Mixer mixer) {
            long hidden = spec.size().hidden();
            return switch (mixer) {
                case LayerSpec.SelfAttention own -> {
                    long queries = (long) spec.attention().heads() * own.headSize();
                    long projected = (own.gated() ? 2 : 1) * queries + 2L * own.keyHeads() * own.headSize();
                    yield new MixerCost(4 * projected + queries, 2 * projected + queries, 0);
                }
                case LayerSpec.DeltaRule own -> recurrent(own.keyHeads(), own.heads(), own.keySize(), own.valueSize(),
                        own.taps());
                case LayerSpec.Mamba own -> recurrent(own.groups(), own.heads(), own.stateSize(), own.headSize(),
                        own.taps());
                case LayerSpec.GatedConvolution own ->
                    new MixerCost(9 * hidden, 6 * hidden, 4 * hidden * (own.taps() - 1));
            };
        }

        /**
         * Backward computes the recurrence again. Its values and the states are in float32 and count twice; a cache has
         * two copies of each state.
         */
        private static MixerCost recurrent(long keyHeads, long heads, long keySize, long valueSize, int taps) {
            long values = heads * valueSize;
            long channels = 2 * keyHeads * keySize + values;
            long chunked = 3 * channels + heads * (5 * keySize + 8 * valueSize + 8 * CHUNK)
                    + 3 * values * keySize / CHUNK;
            return new MixerCost(4 * channels + 6 * values, 2 * chunked,
                    4 * (values * keySize + channels * (taps - 1)));
        }

        MixerCost and(MixerCost other) {
            return new MixerCost(saved + other.saved, Math.max(working, other.working), state + other.state);
        }
    }

    /** The number of attention weights in a layer. */
    public long scores(int length) { return heads * Attention.weights(length); }

    /** The maximum number of attention weights that a layer saves. */
    public static long mostScores() { return Attention.KEPT; }
}
