package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.MatrixKernels;
import dev.hone.tensor.natives.MatrixKernels.Operands;
import dev.hone.tensor.natives.NativeKernels;

/**
 * A packed copy of the low-rank factors of a projection, for products with few rows. libtorch needs about ten calls for
 * these small products, and wakes its threads for each of them.
 */
public final class PackedFactors implements AutoCloseable {
    private final MatrixKernels kernels;
    private final DType dtype;
    private final List<PackedMatrix> downs = new ArrayList<>();
    private final List<PackedMatrix> ups = new ArrayList<>();
    private final long[] starts;
    private final long[] ranks;
    private final long allRanks;
    private final long[] outputs;

    /**
     * Adds x·downᵀ·upᵀ to some columns of a result.
     *
     * @param start the first of these columns
     * @param down [rank, I]
     * @param up [columns, rank]
     */
    public record Part(long start, Tensor down, Tensor up) {}

    private PackedFactors(MatrixKernels kernels, DType dtype, List<Part> parts) {
        this.kernels = kernels;
        this.dtype = dtype;
        for (Part part : parts) {
            try (Scope scope = Scope.open()) {
                downs.add(Packing.as(dtype, withPaddedRank(part.down(), 0)));
                ups.add(Packing.as(dtype, withPaddedRank(part.up(), 1)));
            }
        }
        this.starts = parts.stream().mapToLong(Part::start).toArray();
        this.ranks = downs.stream().mapToLong(PackedMatrix::rows).toArray();
        this.allRanks = LongStream.of(ranks).sum();
        this.outputs = ups.stream().mapToLong(PackedMatrix::rows).toArray();
    }

    /**
     * Empty unless native kernels multiply the type of the factors, float32 or bfloat16, on the CPU. Parts whose second
     * factor is zero, as in a new adapter, cost no time.
     *
     * @param parts at least one; their columns must not overlap
     */
    public static Optional<PackedFactors> of(List<Part> parts) {
        Tensor first = parts.getFirst().down();
        DType type = first.dtype();
        return NativeKernels.matrices().filter(_ -> first.device().isCpu())
                .filter(kernels -> type == DType.FLOAT32 || type == DType.BFLOAT16 && kernels.multipliesBfloat16())
                .map(kernels -> new PackedFactors(kernels, type,
                        parts.stream().filter(part -> !isZero(part.up())).toList()));
    }

    private static boolean isZero(Tensor factor) {
        try (Scope scope = Scope.open()) {
            return factor.abs().max().item() == 0;
        }
    }

    /** The second product reads whole units of the first one's result. */
    private static Tensor withPaddedRank(Tensor factor, int axis) {
        long[] shape = factor.shape().clone();
        shape[axis] = PackedLayout.padded(shape[axis]);
        if (shape[axis] == factor.size(axis)) { return factor; }
        Tensor padded = Tensors.zeros(DType.FLOAT32, shape);
        padded.narrow(axis, 0, factor.size(axis)).copyFrom(factor);
        return padded;
    }

    /** The type of the factors, which the result of {@link #addTo} must have. */
    public DType dtype() { return dtype; }

    /** With more rows, libtorch is as fast. */
    public boolean supports(long rows) { return rows > 0 && (rows <= PackedWeight.FEW_ROWS || ranks.length == 0); }

    /**
     * @param y [T, O], contiguous
     * @param x [T, I]
     */
    public void addTo(Tensor y, Tensor x) {
        requireFits(y, x);
        if (ranks.length == 0) { return; }
        try (Scope scope = Scope.open()) {
            long rows = x.size(0);
            long input = NativeProducts.padded(x, dtype);
            long inner = NativeProducts.scratch(rows * allRanks * dtype.bytes());
            long result = y.memory().address();
            Operands[] down = new Operands[ranks.length];
            Operands[] up = new Operands[ranks.length];
            for (int i = 0; i < ranks.length; inner += rows * ranks[i++] * dtype.bytes()) {
                down[i] = operands(downs.get(i), input, rows, inner, ranks[i]);
                up[i] = operands(ups.get(i), inner, rows, result + starts[i] * dtype.bytes(), y.size(1));
            }
            multiply(down, rows, ranks, false);
            multiply(up, rows, outputs, true);
        }
    }

    private void multiply(Operands[] parts, long rows, long[] widths, boolean adds) {
        ColumnShares.each(rows, widths, Integer.MAX_VALUE, share -> {
            if (dtype == DType.BFLOAT16) {
                kernels.narrowDirect(parts[share.part()], share.from(), share.end(), adds);
            } else {
                kernels.direct(parts[share.part()], share.from(), share.end(), adds);
            }
        });
    }

    private void requireFits(Tensor y, Tensor x) {
        boolean fits = x.rank() == 2 && y.rank() == 2 && x.size(0) == y.size(0) && y.dtype() == dtype
                && y.isPlain();
        for (int i = 0; fits && i < starts.length; i++) {
            fits = x.size(1) == downs.get(i).columns() && ups.get(i).columns() == ranks[i] && starts[i] >= 0
                    && starts[i] + outputs[i] <= y.size(1);
        }
        if (!fits) {
            throw new IllegalArgumentException("a product of " + x.describe() + " with the factors " + downs + " and "
                    + ups + " into " + y.describe() + ": expected matching sizes, and a contiguous result in " + dtype);
        }
    }

    private static Operands operands(PackedMatrix matrix, long x, long rows, long y, long stride) {
        return new Operands(matrix.structure.address(), matrix.memory().address(), x, rows, y, stride);
    }

    @Override public void close() {
        downs.forEach(PackedMatrix::close);
        ups.forEach(PackedMatrix::close);
    }
}
