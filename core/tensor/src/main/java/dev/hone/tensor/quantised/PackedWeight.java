package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.MatrixKernels;
import dev.hone.tensor.natives.NativeKernels;

/** Packed matrices with the same columns, whose rows form one weight [O, I]. Closing it closes them. */
public record PackedWeight(List<PackedMatrix> parts) implements Tensor.Compact {
    /** Smaller weights stay in the processor's cache while several threads read them. */
    private static final long CACHED_BYTES = 4 << 20;
    /** From this size of both axes on, a product takes much longer than threads need to meet after it. */
    private static final int WIDE = 1024;
    /** Up to this number of rows, reading and widening the weights takes much of a product's time. */
    public static final int FEW_ROWS = 64;
    /** The matrix units of these processors are several times as fast as vectors, and only libtorch uses them. */
    private static final boolean AMX = Machine.instructions().contains("amx_bf16");

    /** Empty unless all matrices are packed. */
    public static Optional<PackedWeight> of(List<? extends QuantisedMatrix> matrices) {
        List<PackedMatrix> parts = new ArrayList<>(matrices.size());
        for (QuantisedMatrix matrix : matrices) {
            if (!(matrix instanceof PackedMatrix packed)) { return Optional.empty(); }
            parts.add(packed);
        }
        return Optional.of(new PackedWeight(parts));
    }

    public long rows() {
        long rows = 0;
        for (PackedMatrix part : parts) { rows += part.rows(); }
        return rows;
    }

    public long columns() { return parts.getFirst().columns(); }

    public boolean holdsCodes() { return parts.getFirst().holdsCodes(); }

    boolean holdsBfloat16() {
        for (PackedMatrix part : parts) { if (part.layout.encoding() != Encoding.BFLOAT16) { return false; } }
        return true;
    }

    /** Whether Hone's kernels multiply a few rows in bfloat16 faster than libtorch. */
    public static boolean isFastInBfloat16() {
        return !AMX && NativeKernels.matrices().filter(MatrixKernels::multipliesBfloat16).isPresent();
    }

    /** Whether the native kernels take any number of rows of a type, because libtorch has no faster product. */
    public static boolean takesAllRows(DType type) {
        boolean keepsUp = isFastInBfloat16() || !AMX && !Machine.instructions().contains("avx512_bf16");
        return NativeKernels.matrices().isPresent() && (type == DType.FLOAT32 || type == DType.BFLOAT16 && keepsUp);
    }

    @Override public long bytes() {
        long bytes = 0;
        for (PackedMatrix part : parts) { bytes += part.bytes(); }
        return bytes;
    }

    /** Whether {@link #product} takes these rows. Others are faster or more precise with dequantised pieces. */
    public boolean supports(Tensor x) {
        DType type = x.dtype();
        if (type != DType.FLOAT32 && type != DType.BFLOAT16) { return false; }
        int most = NativeKernels.matrices().isPresent() || Machine.vectors() ? FEW_ROWS : TileReader.ROWS;
        return takesAllRows(type) || x.size(0) <= most;
    }

    /** As {@link #supports}, for {@link #inputGradient}. */
    public boolean supportsGradient(Tensor gradient) {
        return NativeKernels.matrices().isPresent() && supports(gradient);
    }

    /** Whether each thread may multiply this many rows by the whole weight, instead of all rows by a part of it. */
    public boolean suitsThreadsWith(int rows) {
        if (Math.min(rows(), columns()) >= WIDE) { return rows >= FEW_ROWS; }
        if (holdsCodes()) { return NativeKernels.isLoaded() && rows >= 4; }
        return rows >= parts.getFirst().layout.encoding().bits / 4 || bytes() <= CACHED_BYTES;
    }

    /**
     * x [T, I] × weightᵀ → [T, O] in the type of x. In float32, the result of a row does not depend on the other rows.
     *
     * @param rounds whether x may be rounded to 16-bit integers, which doubles the speed with integer weights
     */
    public Tensor product(Tensor x, boolean rounds) {
        requireRows(x, columns());
        return Scope.tidy(() -> multiply(x, rounds));
    }

    /**
     * As {@link #product} of dense weights and rows in bfloat16, with a result in float32. It needs kernels that
     * {@linkplain MatrixKernels#multipliesBfloat16 multiply this type}, and no op of libtorch.
     */
    public Tensor wideProduct(Tensor x) {
        requireRows(x, columns());
        return Scope.tidy(() -> new NativeProducts(NativeKernels.matrices().orElseThrow(), this).wideProduct(x));
    }

    private Tensor multiply(Tensor x, boolean rounds) {
        if (!isUniform()) { return Tensors.cat(separately().map(part -> part.multiply(x, rounds)).toList(), 1); }
        Tensor ordered = parts.getFirst().inPackedOrder(x);
        Optional<MatrixKernels> kernels = NativeKernels.matrices();
        return Tensors.as(x.dtype(), kernels.isPresent()
                ? new NativeProducts(kernels.get(), this).product(ordered, rounds)
                : JavaProducts.product(this, ordered));
    }

    /** gradient [T, O] × weight → [T, I] in the type of the gradient. */
    public Tensor inputGradient(Tensor gradient) {
        requireRows(gradient, rows());
        return Scope.tidy(() -> Tensors.as(gradient.dtype(), floatGradient(gradient)));
    }

    private Tensor floatGradient(Tensor gradient) {
        if (isUniform()) {
            return parts.getFirst().inOriginalOrder(
                    new NativeProducts(NativeKernels.matrices().orElseThrow(), this).gradient(gradient));
        }
        Tensor sum = Tensors.zeros(DType.FLOAT32, gradient.size(0), columns());
        long first = 0;
        for (PackedWeight part : separately().toList()) {
            sum.addInPlace(part.floatGradient(gradient.narrow(1, first, part.rows())));
            first += part.rows();
        }
        return sum;
    }

    /** Whether one kernel can multiply the same rows by all parts. */
    private boolean isUniform() {
        PackedMatrix first = parts.getFirst();
        for (PackedMatrix part : parts) {
            if (!Arrays.equals(part.order, first.order)
                    || part.layout.encoding().isInteger() != first.layout.encoding().isInteger()) {
                return false;
            }
        }
        return true;
    }

    private Stream<PackedWeight> separately() { return parts.stream().map(part -> new PackedWeight(List.of(part))); }

    private void requireRows(Tensor x, long width) {
        boolean fits = x.rank() == 2 && x.size(1) == width;
        for (PackedMatrix part : parts) { fits &= part.columns() == columns(); }
        if (!fits) {
            throw new IllegalArgumentException("a product of " + x.describe() + " and " + parts + ": expected rows of "
                    + width + " numbers, and matrices with equal columns");
        }
    }

    @Override public void read(long first, Tensor target) {
        long end = Objects.checkFromIndexSize(first, target.size(0), rows()) + target.size(0);
        long start = 0;
        try (Scope scope = Scope.open()) {
            for (PackedMatrix part : parts) {
                long from = Math.max(first, start);
                long count = Math.min(end, start + part.rows()) - from;
                if (count > 0) { part.read(from - start, target.narrow(0, from - first, count)); }
                start += part.rows();
            }
        }
    }

    @Override public Tensor select(long[] indices) {
        Tensor rows = Tensors.empty(DType.FLOAT32, Device.CPU, indices.length, columns());
        List<LongFunction<float[]>> readers = parts.stream().map(PackedMatrix::rowReader).toList();
        int width = Math.toIntExact(columns());
        for (int i = 0; i < indices.length; i++) {
            long row = Objects.checkIndex(indices[i], rows());
            int part = 0;
            while (row >= parts.get(part).rows()) { row -= parts.get(part++).rows(); }
            MemorySegment.copy(readers.get(part).apply(row), 0, rows.memory(), ValueLayout.JAVA_FLOAT, 4L * i * width,
                    width);
        }
        return rows;
    }

    @Override public void close() { parts.forEach(PackedMatrix::close); }
}
