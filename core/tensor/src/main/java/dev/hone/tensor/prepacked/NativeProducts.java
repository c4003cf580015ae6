package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.tensor.natives.NativeKernels.Codes;
import dev.hone.tensor.natives.NativeKernels.Rows;
import dev.hone.tensor.prepacked.LaneProducts.Numbers;
import dev.hone.tensor.quantised.CodeBook;

/** Multiplies rows by prepacked matrices with {@link NativeKernels}. The result of a row does not depend on the others. */
final class NativeProducts {
    /** NF4's levels get 13 bits and the rows 14, so that a sum of 64 products fits into 32 bits. */
    private static final float MOST_LEVEL = 4095;
    private static final float MOST_WITH_LEVELS = 8191;
    private static final MemorySegment LEVELS = levels();

    private NativeProducts() {}

    private static MemorySegment levels() {
        float[] levels = CodeBook.NF4.levels();
        short[] rounded = new short[levels.length];
        for (int i = 0; i < levels.length; i++) { rounded[i] = (short) Math.round(levels[i] * MOST_LEVEL); }
        return Arena.global().allocateFrom(ValueLayout.JAVA_SHORT, rounded);
    }

    /** The same bits as the Java kernel. */
    static Tensor product(VectorMatrix matrix, Tensor x) {
        NativeKernels.Dense dense = new NativeKernels.Dense(matrix.numbers().address(), matrix.narrow());
        return product(x, matrix.inputs(), matrix.outputs(), rows -> {
            int[] starts = shares(rows);
            LaneProducts.each(rows.count(), starts.length - 1,
                    share -> dense.multiply(rows, starts[share], starts[share + 1]));
        });
    }

    /** Rounds each group of a row to 16 bits and multiplies integers. */
    static Tensor product(CodedVectorMatrix matrix, Tensor x) {
        Codes codes = new Codes(matrix.codes().address(), matrix.scales().address(),
                matrix.leasts().map(Numbers::address).orElse(0L), matrix.nf4() ? LEVELS.address() : 0,
                matrix.nf4() ? 1 / MOST_LEVEL : 1 / CodedVectorMatrix.PLACE, matrix.group());
        return product(x, matrix.inputs(), matrix.outputs(),
                rows -> multiply(codes, rows, matrix.nf4() ? MOST_WITH_LEVELS : Short.MAX_VALUE));
    }

    private static Tensor product(Tensor x, int inputs, int outputs, Consumer<Rows> kernel) {
        LaneProducts.requireRows(x, inputs);
        return Scope.tidy(() -> {
            Tensor given = x.dtype() == DType.FLOAT32 && x.isPlain() ? x : x.to(DType.FLOAT32).contiguous();
            long count = x.size(0);
            Tensor y = Tensors.empty(DType.FLOAT32, Device.CPU, count, outputs);
            kernel.accept(new Rows(given.memory().address(), y.memory().address(), count, inputs, outputs));
            return x.dtype() == DType.FLOAT32 ? y : y.to(x.dtype());
        });
    }

    private static void multiply(Codes codes, Rows all, float most) {
        long roundedBytes = all.inputs() * Short.BYTES;
        long rowBytes = roundedBytes + all.inputs() / codes.group() * 2 * Float.BYTES;
        long scratch = Tensors.empty(DType.INT8, Device.CPU, all.count(), rowBytes).memory().address();
        List<Chunk> chunks = new ArrayList<>();
        for (long first = 0; first < all.count(); first += Codes.MOST_ROWS) {
            long count = Math.min(Codes.MOST_ROWS, all.count() - first);
            long own = scratch + first * rowBytes;
            chunks.add(new Chunk(new Rows(all.x() + first * all.inputs() * Float.BYTES,
                    all.y() + first * all.outputs() * Float.BYTES, count, all.inputs(), all.outputs()), own,
                    own + count * roundedBytes));
        }
        ParallelFor.each(chunks.size(), index -> {
            Chunk chunk = chunks.get(index);
            codes.round(chunk.rows, most, chunk.rounded, chunk.factors);
        });
        int[] starts = shares(all);
        IntConsumer work = share -> {
            for (Chunk chunk : chunks) {
                codes.multiply(chunk.rows, chunk.rounded, chunk.factors, starts[share], starts[share + 1]);
            }
        };
        LaneProducts.each(all.count(), starts.length - 1, work);
    }

    /** Rows that are multiplied together, with the addresses of their rounded form. */
    private record Chunk(Rows rows, long rounded, long factors) {}

    private static int[] shares(Rows rows) {
        return LaneProducts.shares((int) Math.ceilDiv(rows.outputs(), LaneProducts.TILE), ParallelFor.threads());
    }
}
