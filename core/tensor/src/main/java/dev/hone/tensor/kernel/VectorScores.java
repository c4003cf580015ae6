package dev.hone.tensor.kernel;

import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * The kernels of {@link FusedCrossEntropy} for CPU memory. They read and write each row of logits once and keep it in
 * the processor cache in between.
 */
final class VectorScores {
    /** Number of rows per task. */
    private static final int ROWS = 16;

    private VectorScores() {}

    static FusedCrossEntropy.Statistics statistics(Tensor scores, long[] targets) {
        int rows = targets.length;
        Readings all = new Readings(new float[6][rows]);
        Reader reader = Reader.of(scores);
        int width = Math.toIntExact(scores.size(1));
        ParallelFor.each((rows + ROWS - 1) / ROWS, block -> {
            float[] line = new float[width];
            for (int row = block * ROWS; row < Math.min(rows, (block + 1) * ROWS); row++) {
                reader.row((long) row * width, line, width);
                read(line, (int) targets[row], all, row);
            }
        });
        Tensor normaliser = Tensors.of(all.normalisers());
        Tensor means = Tensors.of(all.meanLogProbs());
        return new FusedCrossEntropy.Statistics(Tensors.of(all.logProbs()), means, Tensors.of(all.entropies()),
                Tensors.of(all.correct()), Tensors.of(all.collisions()), means.add(normaliser), normaliser);
    }

    /** The statistics of each row, on the host. */
    private record Readings(float[] logProbs, float[] meanLogProbs, float[] entropies, float[] correct,
            float[] collisions,
            float[] normalisers) {
        Readings(float[][] room) { this(room[0], room[1], room[2], room[3], room[4], room[5]); }
    }

    /**
     * Derivatives of a loss, and the entropies, on the host. The last two arrays are empty if the loss has no entropy
     * term.
     */
    record Derivatives(float[] byLogProbs, float[] byMeanLogProbs, float[] byEntropy, float[] entropies) {}

    /** Sets the logits of tokens outside the support to a value, in place. */
    static void restrict(Tensor scores, FusedCrossEntropy.Support support, float outside) {
        Reader reader = Reader.of(scores);
        Writer writer = Writer.of(scores);
        int width = Math.toIntExact(scores.size(1));
        ParallelFor.each(Math.toIntExact(scores.size(0)), row -> {
            float[] line = new float[width];
            boolean[] counts = new boolean[width];
            support.mark(row, counts);
            reader.row((long) row * width, line, width);
            for (int i = 0; i < width; i++) { line[i] = counts[i] ? line[i] : outside; }
            writer.row((long) row * width, line, width);
        });
    }

    private static void read(float[] scores, int wanted, Readings all, int row) {
        int width = scores.length;
        float max = Lines.max(scores, 0, width);
        Lines.Sums sums = Lines.sums(scores, max);
        float log = (float) Math.log(sums.mass());
        float target = scores[wanted];
        all.normalisers()[row] = max + log;
        all.logProbs()[row] = target - max - log;
        all.meanLogProbs()[row] = sums.total() / width - log;
        all.entropies()[row] = log - sums.product() / sums.mass();
        all.collisions()[row] = (float) Math.log(sums.squares()) - 2 * log;
        all.correct()[row] = target == max && first(scores, wanted, max) ? 1 : 0;
    }

    /** Returns whether no logit before {@code end} equals the largest one, because the first of equal logits wins. */
    private static boolean first(float[] scores, int end, float max) {
        for (int at = 0; at < end; at++) { if (scores[at] == max) { return false; } }
        return true;
    }

    static void gradient(Tensor scores, long[] targets, float[] normalisers, Derivatives by) {
        Reader reader = Reader.of(scores);
        Writer writer = Writer.of(scores);
        int width = Math.toIntExact(scores.size(1));
        int rows = targets.length;
        ParallelFor.each((rows + ROWS - 1) / ROWS, block -> {
            float[] line = new float[width];
            for (int row = block * ROWS; row < Math.min(rows, (block + 1) * ROWS); row++) {
                float target = by.byLogProbs()[row];
                float mean = by.byMeanLogProbs()[row];
                reader.row((long) row * width, line, width);
                float p = (float) Math.exp(line[(int) targets[row]] - normalisers[row]);
                boolean plain = by.byEntropy().length == 0;
                Lines.spread(line, new Lines.Shape(normalisers[row], -(target + mean), mean / width,
                        plain ? 0 : by.byEntropy()[row], plain ? 0 : by.entropies()[row]));
                if (plain) {
                    line[(int) targets[row]] = target - (target + mean) * p + mean / width;
                } else {
                    line[(int) targets[row]] += target;
                }
                writer.row((long) row * width, line, width);
            }
        });
    }
}
