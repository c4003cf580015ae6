package dev.hone.tensor.kernel;

import dev.hone.tensor.Tensor;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/** Root-mean-square norm and its gradient, each reading its rows once. */
final class VectorNorm {
    private static final int ROWS = 64;

    private VectorNorm() {}

    static boolean supports(Tensor x) { return Lines.here().takes(x.size(-1)); }

    /** Writes the normalised rows and returns 1/√(mean x² + ε) of each row. */
    static float[] forward(Tensor x, Tensor weight, double epsilon, Tensor out) {
        int width = Math.toIntExact(x.size(-1));
        int rows = Math.toIntExact(x.count() / width);
        float[] inverses = new float[rows];
        float[] factors = weight.toFloats();
        Reader in = Reader.of(x);
        Writer writer = Writer.of(out);
        ParallelFor.each((rows + ROWS - 1) / ROWS, block -> {
            float[] line = new float[width];
            for (int row = block * ROWS; row < Math.min(rows, (block + 1) * ROWS); row++) {
                in.row((long) row * width, line, width);
                inverses[row] = (float) (1 / Math.sqrt(Lines.here().product(line, line) / width + epsilon));
                Lines.here().scale(line, factors, inverses[row]);
                writer.row((long) row * width, line, width);
            }
        });
        return inverses;
    }

    /**
     * Writes the gradient of x and returns the gradient of the weight. The order of summation does not depend on the
     * number of threads.
     */
    static float[] backward(Tensor x, float[] inverses, Tensor weight, Tensor gradient, Tensor out) {
        int width = Math.toIntExact(x.size(-1));
        int rows = inverses.length;
        float[] factors = weight.toFloats();
        Reader in = Reader.of(x);
        Reader by = Reader.of(gradient);
        Writer writer = Writer.of(out);
        float[][] sums = new float[(rows + ROWS - 1) / ROWS][width];
        ParallelFor.each(sums.length, block -> {
            float[] line = new float[width];
            float[] byLine = new float[width];
            for (int row = block * ROWS; row < Math.min(rows, (block + 1) * ROWS); row++) {
                in.row((long) row * width, line, width);
                by.row((long) row * width, byLine, width);
                Lines.here().normGradient(line, byLine, factors, sums[block], inverses[row]);
                writer.row((long) row * width, line, width);
            }
        });
        float[] total = new float[width];
        for (float[] part : sums) { for (int c = 0; c < width; c++) { total[c] += part[c]; } }
        return total;
    }
}
