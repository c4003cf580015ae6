package dev.hone.train.memory;

import dev.hone.model.hub.ParameterCount;

/**
 * Size of the ILQL heads: two Q heads, their target copies and a V head. Each has two projections D → 2D → V or 1
 * in float32.
 *
 * @param policy the model whose hidden states the heads read
 */
record ForecastHeads(ParameterCount policy) {
    static final int BYTES = 4;
    static final int QS = 2;

    private double head(long outputs) {
        double width = policy.load().hidden();
        return 2 * width * (width + 1) + outputs * (2 * width + 1);
    }

    private double copies() { return QS * head(policy.vocabulary()); }

    /** Number of trainable elements. */
    double trained() { return copies() + head(1); }

    /** Bytes of all weights. */
    double weights() { return (trained() + copies()) * BYTES; }

    /**
     * Multiplications per token: one forward pass for all heads, and twice as many backward for the trainable ones.
     */
    double products() { return 3 * trained() + copies(); }
}
