package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;

/**
 * Logits [N, V] of a few rows, which the host reads row by row to sample tokens. Several threads can read at the same
 * time.
 */
public final class LogitRows {
    /** Number of tokens in each partial sum of weights. */
    public static final int BLOCK = 256;

    private final IntFunction<float[]> rows;

    private LogitRows(IntFunction<float[]> rows) { this.rows = rows; }

    /** Reads the rows of a tensor, which must stay open while they are read. */
    public static LogitRows of(Tensor scores) {
        if (Lines.supports(scores)) { return new LogitRows(VectorSoftmax.rows(scores)); }
        int width = Math.toIntExact(scores.size(1));
        float[] all = scores.to(DType.FLOAT32).toFloats();
        return new LogitRows(row -> Arrays.copyOfRange(all, row * width, (row + 1) * width));
    }

    /** Returns a row in float32. */
    public float[] row(int row) { return rows.apply(row); }

    /**
     * A softmax before normalisation.
     *
     * @param weights e^((logit − max)/τ) of each token
     * @param sums sums of the weights in blocks of {@link #BLOCK}
     * @param max the largest logit
     * @param total sum of all weights; NaN if a logit is NaN or +∞, or if all are -∞
     */
    public record Weights(float[] weights, double[] sums, float max, double total) {
        /** Sets the weights of some tokens to 0 and updates the sums. Changes the arrays of this record. */
        public Weights without(int[] ids) {
            for (int id : ids) { weights[id] = 0; }
            for (int block : IntStream.of(ids).map(id -> id / BLOCK).distinct().toArray()) {
                double sum = 0;
                for (int i = block * BLOCK; i < Math.min(weights.length, (block + 1) * BLOCK); i++) {
                    sum += weights[i];
                }
                sums[block] = sum;
            }
            return new Weights(weights, sums, max, DoubleStream.of(sums).sum());
        }
    }

    /** Returns the softmax weights of a row at a temperature above 0. */
    public static Weights weigh(float[] scores, double temperature) {
        float max = Lines.max(scores, 0, scores.length);
        float[] weights = new float[scores.length];
        Lines.exponentials(scores, weights, 0, scores.length, max, (float) (1 / temperature));
        double[] sums = new double[Math.ceilDiv(scores.length, BLOCK)];
        double total = 0;
        for (int block = 0; block < sums.length; block++) {
            sums[block] = Lines.sum(weights, block * BLOCK, Math.min(scores.length, (block + 1) * BLOCK));
            total += sums[block];
        }
        return new Weights(weights, sums, max, total);
    }
}
