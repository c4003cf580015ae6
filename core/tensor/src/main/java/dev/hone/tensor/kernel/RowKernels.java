package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * Sums and activations, which read each row once and round only their results. For a few rows, libtorch's ops would mostly
 * wait for their threads.
 */
final class RowKernels {
    /** The numbers of the result that a thread computes at once, at least. */
    private static final int PIECE = 8192;
    /** The most pieces for each thread. */
    private static final int PIECES = 8;
    /** A thread keeps buffers for this many widths at most. */
    private static final int WIDTHS = 16;
    private static final ThreadLocal<Map<Integer, float[][]>> BUFFERS = ThreadLocal.withInitial(HashMap::new);

    private RowKernels() {}

    /** Computes one row of a result, and can keep buffers for the next. */
    interface Kernel {
        /** @param start index of the row's first number in the result */
        void row(long start, float[] result);
    }

    /** Writes all rows of y. Each piece of the work has its own kernel. */
    static Tensor fill(Tensor y, Supplier<Kernel> kernels) {
        int width = width(y);
        long rows = y.count() / width;
        int pieces = y.count() <= PIECE
                ? 1
                : Math.clamp(Math.min(rows, y.count() / PIECE + 1), 1, PIECES * ParallelFor.threads());
        Writer out = Writer.of(y);
        ParallelFor.forRows(rows, pieces, piece -> {
            Kernel kernel = kernels.get();
            float[] line = buffer(0, width);
            for (long row = piece * rows / pieces; row < (piece + 1) * rows / pieces; row++) {
                kernel.row(row * width, line);
                out.row(row * width, line, width);
            }
        });
        return y;
    }

    /** One of this thread's four buffers of a width, with old numbers. Buffer 0 holds the result of {@link #fill}. */
    static float[] buffer(int index, int width) {
        Map<Integer, float[][]> kept = BUFFERS.get();
        if (kept.size() > WIDTHS) { kept.clear(); }
        return kept.computeIfAbsent(width, size -> new float[4][size])[index];
    }

    /** Copies a tensor of one row into a {@link #buffer}. */
    static float[] buffer(int index, Reader row, int width) {
        float[] line = buffer(index, width);
        row.row(0, line, width);
        return line;
    }

    static int width(Tensor x) { return Math.toIntExact(x.size(-1)); }

    static Tensor like(Tensor x) { return Tensors.empty(x.dtype(), x.device(), x.shape()); }

    /** Adds one row to each row of x. */
    static void addRow(Tensor x, Tensor row) {
        Reader in = Reader.of(x);
        Reader other = Reader.of(row);
        int width = width(x);
        fill(x, () -> {
            float[] added = buffer(1, other, width);
            return (start, line) -> {
                in.row(start, line, width);
                Lines.add(line, added);
            };
        });
    }

    /** x + other, for tensors of one shape. */
    static Tensor add(Tensor x, Tensor other) {
        Reader left = Reader.of(x);
        Reader right = Reader.of(other);
        int width = width(x);
        return fill(like(x), () -> {
            float[] added = buffer(1, width);
            return (start, line) -> {
                left.row(start, line, width);
                right.row(start, added, width);
                Lines.add(line, added);
            };
        });
    }

    static Tensor means(Tensor x, int[] starts) {
        Reader in = Reader.of(x);
        int width = width(x);
        return fill(Tensors.empty(DType.FLOAT32, x.device(), starts.length - 1, width), () -> {
            float[] added = buffer(1, width);
            return (start, sum) -> {
                int n = (int) (start / width);
                Arrays.fill(sum, 0);
                for (long row = starts[n]; row < starts[n + 1]; row++) {
                    in.row(row * width, added, width);
                    Lines.add(sum, added);
                }
                Lines.scale(sum, 0, width, 1f / (starts[n + 1] - starts[n]), 0);
            };
        });
    }

    static Tensor narrowed(Tensor x) {
        Reader in = Reader.of(x);
        return fill(Tensors.empty(DType.BFLOAT16, x.device(), x.shape()),
                () -> (start, line) -> in.row(start, line, line.length));
    }

    static Tensor gelu(Tensor x) {
        Reader in = Reader.of(x);
        int width = width(x);
        return fill(like(x), () -> {
            float[] bell = buffer(1, width);
            return (start, line) -> {
                in.row(start, line, width);
                square(line, bell);
                Lines.exponentials(bell, bell, 0, width, 0, -0.5f);
                gelu(line, bell);
            };
        });
    }

    private static void square(float[] x, float[] y) { for (int i = 0; i < x.length; i++) { y[i] = x[i] * x[i]; } }

    /**
     * x·Φ(x) = max(x, 0) − |x|·Φ(−|x|). Φ follows Abramowitz and Stegun, 7.1.26, whose error is below 1.5e-7.
     *
     * @param bell e^(−x²/2)
     */
    private static void gelu(float[] x, float[] bell) {
        for (int i = 0; i < x.length; i++) {
            float size = Math.abs(x[i]);
            float t = 1 / (size * (0.3275911f * 0.70710678f) + 1);
            float p = (((1.061405429f * t - 1.453152027f) * t + 1.421413741f) * t - 0.284496736f) * t + 0.254829592f;
            x[i] = (x[i] + size - size * (p * t * bell[i])) * 0.5f;
        }
    }

    static Kernels.Result swiglu(Tensor gateUp) {
        int width = width(gateUp) / 2;
        Reader in = Reader.of(gateUp);
        Tensor y = fill(Tensors.empty(gateUp.dtype(), gateUp.device(), gateUp.size(0), width), () -> {
            Gates gates = new Gates(in, width);
            return (start, line) -> gates.read(2 * start).value(line);
        });
        return new Kernels.Result(y, gradient -> {
            Reader again = Reader.of(gateUp);
            Reader byY = Reader.of(gradient.to(gateUp.dtype()).expand(gateUp.size(0), width).contiguous());
            return List.of(fill(like(gateUp), () -> {
                Gates gates = new Gates(again, width);
                return (start, line) -> {
                    byY.row(start / 2, line, width);
                    gates.read(start).gradient(line);
                };
            }));
        });
    }

    /** One row [gate | up] of SwiGLU. @param falling e^−gate */
    private record Gates(Reader in, float[] gate, float[] up, float[] falling) {
        Gates(Reader in, int width) { this(in, buffer(1, width), buffer(2, width), buffer(3, width)); }

        Gates read(long start) {
            in.row(start, gate, gate.length);
            in.row(start + gate.length, up, up.length);
            Lines.exponentials(gate, falling, 0, gate.length, 0, -1);
            return this;
        }

        void value(float[] y) { for (int i = 0; i < y.length; i++) { y[i] = gate[i] / (1 + falling[i]) * up[i]; } }

        /** @param line begins with the gradient of the value, and receives that of the row */
        void gradient(float[] line) {
            for (int i = 0; i < gate.length; i++) {
                float sigmoid = 1 / (1 + falling[i]);
                float by = line[i] * sigmoid;
                line[i] = by * up[i] * (1 + gate[i] * (1 - sigmoid));
                up[i] = by * gate[i];
            }
            System.arraycopy(up, 0, line, gate.length, up.length);
        }
    }
}
