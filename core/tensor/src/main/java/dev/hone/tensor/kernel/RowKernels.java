package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.LayerKernels;
import dev.hone.tensor.natives.NativeKernels;

/** Sums, norms and activations in {@link LayerKernels}. For a few rows, libtorch's ops would mostly wait for their threads. */
final class NativeRows {
    /** The numbers of the result that a thread computes at once. */
    private static final int PIECE = 8192;

    private NativeRows() {}

    /**
     * Whether the kernels can read a tensor whose rows consist of this number of equally wide parts. libtorch cannot
     * differentiate them.
     */
    static boolean supports(Tensor x, int parts) { return supports(x, parts, DType.FLOAT32); }

    static boolean supports(Tensor x, int parts, DType dtype) {
        return NativeKernels.isLoaded() && x.dtype() == dtype && x.rank() > 0 && Lines.supports(x)
                && !x.requiresGrad()
                && x.size(-1) % ((long) parts * NativeKernels.lanes()) == 0;
    }

    static Tensor swiglu(Tensor gateUp) {
        return map(gateUp, Tensors.empty(DType.FLOAT32, gateUp.device(), gateUp.size(0), gateUp.size(1) / 2),
                LayerKernels::swiglu);
    }

    /** SwiGLU and its gradient in bfloat16. They round only their results. */
    static Kernels.Result narrowSwiglu(Tensor gateUp) {
        Tensor y = Tensors.empty(DType.BFLOAT16, gateUp.device(), gateUp.size(0), gateUp.size(1) / 2);
        return new Kernels.Result(map(gateUp, y, LayerKernels::narrowSwiglu), gradient -> {
            long x = gateUp.memory().address();
            long byY = gradient.to(DType.BFLOAT16).expand(gateUp.size(0), gateUp.size(1) / 2).contiguous().memory()
                    .address();
            return List.of(map(gateUp, like(gateUp), (from, to, rows, width) -> LayerKernels
                    .narrowSwigluGradient(from, to, rows, width / 2, byY + (from - x) / 2)));
        });
    }

    /** Adds one row to each row of x. */
    static void addRow(Tensor x, Tensor row) {
        long other = row.memory().address();
        map(x, x, (from, to, rows, width) -> LayerKernels.add(from, to, rows, width, other, 0));
    }

    /** x + other, for tensors of one shape. */
    static Tensor add(Tensor x, Tensor other) {
        long distance = other.memory().address() - x.memory().address();
        return map(x, like(x),
                (from, to, rows, width) -> LayerKernels.add(from, to, rows, width, from + distance, width));
    }

    static Tensor gelu(Tensor x) { return map(x, like(x), LayerKernels::gelu); }

    /** As {@link VectorNorm#forward}. */
    static float[] rmsNorm(Tensor x, Tensor weight, double epsilon, Tensor y) {
        long first = x.memory().address();
        long factors = weight.memory().address();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment inverses = arena.allocate(ValueLayout.JAVA_FLOAT, x.count() / x.size(-1));
            long address = inverses.address();
            DType type = x.dtype();
            map(x, y, (from, to, rows, width) -> {
                long own = address + (from - first) / (width * type.bytes()) * Float.BYTES;
                if (type == DType.BFLOAT16) {
                    LayerKernels.narrowRmsNorm(from, to, rows, width, factors, own, (float) epsilon);
                } else {
                    LayerKernels.rmsNorm(from, to, rows, width, factors, own, (float) epsilon);
                }
            });
            return inverses.toArray(ValueLayout.JAVA_FLOAT);
        }
    }

    static Tensor layerNorm(Tensor x, Tensor weight, Optional<Tensor> bias, double epsilon) {
        long factors = weight.memory().address();
        long shifts = bias.map(given -> given.memory().address()).orElse(0L);
        return map(x, like(x), (from, to, rows, width) -> LayerKernels.layerNorm(from, to, rows, width, factors, shifts,
                (float) epsilon));
    }

    private static Tensor like(Tensor x) { return Tensors.empty(x.dtype(), x.device(), x.shape()); }

    private interface Kernel {
        void run(long x, long y, long rows, long width);
    }

    private static Tensor map(Tensor x, Tensor y, Kernel kernel) {
        long inputs = x.size(-1);
        long width = y.size(-1);
        long rows = y.count() / width;
        long step = Math.ceilDiv(PIECE, width);
        long from = x.memory().address();
        long to = y.memory().address();
        long bytes = x.dtype().bytes();
        ParallelFor.forRows(rows, Math.toIntExact(Math.ceilDiv(rows, step)), piece -> {
            long first = piece * step;
            kernel.run(from + first * inputs * bytes, to + first * width * bytes,
                    Math.min(step, rows - first), width);
        });
        return y;
    }
}
