package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * A norm and its gradient, each reading its rows once.
 *
 * @param centred true for a layer norm, false for a root-mean-square norm
 */
record RowNorm(Tensor x, Tensor weight, Optional<Tensor> bias, boolean centred, double epsilon) {
    /** Rows that share the sums for the weight's gradient. So the order of summation does not depend on the threads. */
    private static final int ROWS = 64;

    Kernels.Result apply() {
        Reader in = Reader.of(x);
        Reader weights = Reader.of(weight);
        Optional<Reader> biases = bias.map(Reader::of);
        int width = RowKernels.width(x);
        return new Kernels.Result(RowKernels.fill(RowKernels.like(x), () -> {
            float[] factors = RowKernels.buffer(1, weights, width);
            Optional<float[]> shifts = biases.map(row -> RowKernels.buffer(2, row, width));
            return (start, line) -> {
                scale(line, read(in, start, line), factors);
                if (shifts.isPresent()) { Lines.add(line, shifts.get()); }
            };
        }), this::backward);
    }

    /** Reads a row, minus its mean in a layer norm, and returns 1/√(mean square + ε). */
    private float read(Reader in, long start, float[] line) {
        in.row(start, line, line.length);
        if (centred) { centre(line); }
        return (float) (1 / Math.sqrt(Lines.product(line, line, 0, line.length) / line.length + epsilon));
    }

    private static void centre(float[] line) {
        Lines.scale(line, 0, line.length, 1, -Lines.sum(line, 0, line.length) / line.length);
    }

    private static void scale(float[] line, float inverse, float[] factors) {
        for (int i = 0; i < line.length; i++) { line[i] = line[i] * inverse * factors[i]; }
    }

    /** Returns the gradients of x, of the weight, and of the bias if there is one. */
    private List<Tensor> backward(Tensor gradient) {
        int width = RowKernels.width(x);
        int rows = Math.toIntExact(x.count() / width);
        Tensor byX = RowKernels.like(x);
        float[] factors = weight.toFloats();
        Reader in = Reader.of(x);
        Reader by = Reader.of(gradient.contiguous());
        Writer out = Writer.of(byX);
        float[][][] sums = new float[bias.isPresent() ? 2 : 1][Math.ceilDiv(rows, ROWS)][width];
        ParallelFor.each(sums[0].length, block -> {
            float[] line = new float[width];
            float[] byLine = new float[width];
            for (long row = (long) block * ROWS; row < Math.min(rows, (block + 1L) * ROWS); row++) {
                float inverse = read(in, row * width, line);
                by.row(row * width, byLine, width);
                if (sums.length > 1) { Lines.add(sums[1][block], byLine); }
                throughWeight(line, inverse, byLine, factors, sums[0][block]);
                if (centred) { centre(byLine); }
                throughSize(line, inverse, byLine, Lines.product(line, byLine, 0, width) / width);
                out.row(row * width, line, width);
            }
        });
        return Stream.concat(Stream.of(byX), Stream.of(sums).map(RowNorm::total)).toList();
    }

    /** Normalises x, adds the gradient of the weight to the sums, and leaves that of the normalised row. */
    private static void throughWeight(float[] x, float inverse, float[] gradient, float[] factors, float[] sums) {
        for (int i = 0; i < x.length; i++) {
            x[i] *= inverse;
            sums[i] += gradient[i] * x[i];
            gradient[i] *= factors[i];
        }
    }

    /** Replaces the normalised row with the gradient of the input. */
    private static void throughSize(float[] normed, float inverse, float[] gradient, float along) {
        for (int i = 0; i < normed.length; i++) { normed[i] = (gradient[i] - normed[i] * along) * inverse; }
    }

    private static Tensor total(float[][] blocks) {
        for (int block = 1; block < blocks.length; block++) { Lines.add(blocks[0], blocks[block]); }
        return Tensors.of(blocks[0]);
    }
}
