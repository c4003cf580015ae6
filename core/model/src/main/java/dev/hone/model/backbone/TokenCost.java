package dev.hone.model.backbone;

import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.tensor.kernel.Attention;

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
    static TokenCost of(ModelSpec spec) {
        long hidden = spec.size().hidden();
        long width = spec.feedForward().width();
        if (spec.architecture() instanceof Recurrent recurrent) { return recurrent(spec, recurrent); }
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
        long dropped = spec.dropout().residual() > 0 ? 4 * hidden : 0;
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

    /** The number of attention weights in a layer. */
    public long scores(int length) { return heads * Attention.weights(length); }

    /** The maximum number of attention weights that a layer saves. */
    public static long mostScores() { return Attention.KEPT; }
}
