package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * Computes the softmax of attention scores over the visible keys of each query, and its gradient, both in place. Masked
 * scores are skipped, which saves half of a causal square.
 */
final class VectorSoftmax {
    private static final int ROWS = 32;

    private VectorSoftmax() {}

    /**
     * Defines the columns that each query row of a block attends to. Row r, counted within its head, attends to the
     * columns up to {@code offset + r}: only to the last {@code window} of them, and never to the first {@code hidden}.
     * Rows from {@code rows} on are padding.
     *
     * @param rows number of query rows without padding
     * @param size number of query rows per head in the block, with padding
     * @param columns number of columns in the block
     * @param hidden number of masked columns in front, which give blocks of many sizes the same shape; at most
     *     {@code offset}
     * @param offset the column of row 0's own key
     * @param window number of columns that a row attends to, its own included; 0 = all
     */
    record Sight(int rows, int size, int columns, int hidden, int offset, int window) {
        int end(int row) { return Math.min(columns, offset + row + 1); }

        int begin(int row) { return window == 0 ? hidden : Math.max(hidden, offset + row + 1 - window); }
    }

    /**
     * Replaces scores with softmax weights. Masked weights and padding rows become 0.
     *
     * @param scores contiguous, any shape whose last two axes are a multiple of {@code size} and {@code columns}
     */
    static void apply(Tensor scores, Sight sight) {
        Reader in = Reader.of(scores);
        Writer out = Writer.of(scores);
        eachBlock(scores, sight, (from, to) -> {
            float[] line = new float[sight.columns()];
            for (long row = from; row < to; row++) {
                int query = (int) (row % sight.size());
                long start = row * sight.columns();
                Arrays.fill(line, 0);
                if (query < sight.rows()) {
                    int begin = sight.begin(query);
                    int count = sight.end(query) - begin;
                    in.row(start + begin, line, begin, count);
                    softmax(line, begin, begin + count);
                }
                out.row(start, line, line.length);
            }
        });
    }

    static void softmax(float[] line, int begin, int end) {
        Lines.exponentials(line, line, begin, end, Lines.max(line, begin, end), 1);
        Lines.scale(line, begin, end, 1 / Lines.sum(line, begin, end), 0);
    }

    /** Returns a function that reads rows of logits [N, V], for {@link LogitRows}. */
    static IntFunction<float[]> rows(Tensor scores) {
        Reader reader = Reader.of(scores);
        int width = Math.toIntExact(scores.size(1));
        return row -> {
            float[] line = new float[width];
            reader.row((long) row * width, line, width);
            return line;
        };
    }

    /** Converts the gradient of the weights to the gradient of the scores, in place. */
    static void backward(Tensor gradient, Tensor weights, Sight sight) {
        Reader byWeights = Reader.of(gradient);
        Reader shares = Reader.of(weights);
        Writer out = Writer.of(gradient);
        eachBlock(gradient, sight, (from, to) -> {
            float[] line = new float[sight.columns()];
            float[] share = new float[sight.columns()];
            for (long row = from; row < to; row++) {
                int query = (int) (row % sight.size());
                long start = row * sight.columns();
                Arrays.fill(line, 0);
                if (query < sight.rows()) {
                    int begin = sight.begin(query);
                    int end = sight.end(query);
                    byWeights.row(start + begin, line, begin, end - begin);
                    shares.row(start + begin, share, begin, end - begin);
                    Lines.softmaxGradient(line, share, begin, end);
                }
                out.row(start, line, line.length);
            }
        });
    }

    private interface Rows {
        void run(long from, long to);
    }

    private static void eachBlock(Tensor scores, Sight sight, Rows body) {
        long rows = scores.count() / sight.columns();
        ParallelFor.each(Math.toIntExact((rows + ROWS - 1) / ROWS),
                block -> body.run((long) block * ROWS, Math.min(rows, (block + 1L) * ROWS)));
    }
}
