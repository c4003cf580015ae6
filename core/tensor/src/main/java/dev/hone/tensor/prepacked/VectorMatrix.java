package dev.hone.tensor.prepacked;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.INTS;
import static dev.hone.tensor.kernel.Vectors.LANES;
import static dev.hone.tensor.kernel.Vectors.ORDER;
import static dev.hone.tensor.prepacked.LaneProducts.ADDRESS;
import static dev.hone.tensor.prepacked.LaneProducts.MEMORY;
import static dev.hone.tensor.prepacked.LaneProducts.store;
import static jdk.incubator.vector.VectorOperators.LSHL;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.prepacked.LaneProducts.Numbers;

/**
 * A float32 matrix for products with few rows, whose time is bound by reading the weights. Outputs are arranged in
 * lanes, so that memory is read sequentially and no sum across lanes is needed. If all weights are exact bfloat16
 * values, as in most published models, two share a lane and are widened in registers: the same result with half the
 * memory. The result of a row does not depend on the other rows.
 *
 * @param numbers weights of each tile of 2·LANES outputs: int32 [I, LANES] with the second half of the outputs in the
 *     upper 16 bits, or float32 [2, I, LANES]
 */
record VectorMatrix(Numbers numbers, int outputs, int inputs, boolean narrow) implements PrepackedMatrix {
    private static final int TILE = LaneProducts.TILE;
    private static final int TILES = LaneProducts.TILES;
    private static final int UPPER = 0xffff0000;
    /** With more rows the plain product is as fast. */
    private static final long MOST_ROWS = 32;
    /** Smaller matrices stay in the processor's cache while several threads read them. */
    private static final long CACHED_BYTES = 4 << 20;
    /** Bytes of a vector. */
    private static final long BYTES = (long) LANES * Integer.BYTES;

    /** @param weight a matrix that {@link dev.hone.tensor.kernel.Kernels#vectorised} accepts */
    static Optional<PrepackedMatrix> of(Tensor weight) {
        return pack(weight, true).or(() -> CodePacker.found(weight)).or(() -> pack(weight, false));
    }

    /** Empty if {@code narrow} is set and a weight is not an exact bfloat16 value. */
    private static Optional<PrepackedMatrix> pack(Tensor weight, boolean narrow) {
        int outputs = Math.toIntExact(weight.size(0));
        int inputs = Math.toIntExact(weight.size(1));
        int tiles = LaneProducts.tiles(outputs);
        int size = inputs * (narrow ? LANES : TILE);
        Numbers packed = Numbers.empty(DType.INT32, tiles, size);
        Reader reader = Reader.of(weight);
        AtomicBoolean exact = new AtomicBoolean(true);
        ParallelFor.each(tiles, tile -> {
            if (!exact.get()) { return; }
            float[] rows = new float[TILE * inputs]; // zeros after the last output
            int count = Math.clamp(outputs - (long) tile * TILE, 0, TILE) * inputs;
            if (count > 0) { reader.row((long) tile * TILE * inputs, rows, count); }
            int[] all = new int[size];
            if (!narrow) {
                turned(rows, all, inputs);
            } else if (!halves(rows, all, inputs)) { exact.set(false); }
            MemorySegment.copy(all, 0, packed.memory(), ValueLayout.JAVA_INT, (long) tile * size * Integer.BYTES, size);
        });
        if (exact.get()) { return Optional.of(new VectorMatrix(packed, outputs, inputs, narrow)); }
        packed.close();
        return Optional.empty();
    }

    /** @return false if a weight is not an exact bfloat16 value */
    private static boolean halves(float[] rows, int[] all, int inputs) {
        int lost = 0;
        for (int i = 0, to = 0; i < inputs; i++) {
            for (int lane = 0, from = i; lane < LANES; lane++, from += inputs) {
                int low = Float.floatToRawIntBits(rows[from]);
                int high = Float.floatToRawIntBits(rows[from + LANES * inputs]);
                lost |= low | high;
                all[to++] = low >>> 16 | high & UPPER;
            }
        }
        return (lost & ~UPPER) == 0;
    }

    private static void turned(float[] rows, int[] all, int inputs) {
        for (int first = 0, to = 0; first < rows.length; first += LANES * inputs) {
            for (int i = first; i < first + inputs; i++) {
                for (int lane = 0, from = i; lane < LANES; lane++, from += inputs) {
                    all[to++] = Float.floatToRawIntBits(rows[from]);
                }
            }
        }
    }

    @Override public boolean supports(Tensor x) { return x.dtype() == DType.FLOAT32 && x.size(0) <= MOST_ROWS; }

    /** With few rows, each thread would wait for the whole matrix to come from memory. */
    @Override public boolean suitsThreadsWith(int rows) {
        boolean fitsOneProduct = (rows + 1L) * Engine.threads() <= MOST_ROWS;
        return rows >= (narrow ? 1 : 2) * LaneProducts.ROWS || numbers.memory().byteSize() <= CACHED_BYTES
                || !fitsOneProduct;
    }

    @Override public Tensor product(Tensor x, Optional<Tensor> bias) {
        Tensor y = NativeKernels.isLoaded() ? NativeProducts.product(this, x) : inJava(x);
        bias.ifPresent(y::addInPlace);
        return y;
    }

    Tensor inJava(Tensor x) {
        return LaneProducts.product(x, outputs, inputs, given -> narrow
                ? new Product(numbers, given, inputs, 0, Short.SIZE, UPPER)
                : new Product(numbers, given, inputs, inputs * BYTES, 0, -1));
    }

    /**
     * Handles both layouts without a branch: the left half of a lane is shifted up, the right half is masked. The loops
     * read memory directly. Helper methods would be compiled separately first and then be too large to inline, which
     * puts every vector on the heap.
     *
     * @param half bytes from the first half of a tile to the second
     */
    private record Product(Numbers numbers, float[] given, int inputs, long half, int shift,
            int mask) implements LaneProducts.Tiles {
        /** Bytes of a tile. */
        private long size() { return inputs * BYTES + half; }

        @Override public void many(int tile, int rows, float[] into, int to, int width) {
            for (int row = 0; row < rows; row += LaneProducts.ROWS) { four(tile, row, into, row * width + to, width); }
        }

        private void four(int tile, int row, float[] into, int to, int width) {
            FloatVector a = FloatVector.zero(FLOATS);
            FloatVector b = a;
            FloatVector c = a;
            FloatVector d = a;
            FloatVector e = a;
            FloatVector f = a;
            FloatVector g = a;
            FloatVector h = a;
            long start = numbers.address(tile * size(), size());
            long other = start + half;
            int first = row * inputs;
            for (int i = 0; i < inputs; i++) {
                IntVector w = IntVector.fromMemorySegment(INTS, MEMORY, (start + i * BYTES) & ADDRESS, ORDER);
                FloatVector left = w.lanewise(LSHL, shift).reinterpretAsFloats();
                w = IntVector.fromMemorySegment(INTS, MEMORY, (other + i * BYTES) & ADDRESS, ORDER);
                FloatVector right = w.and(mask).reinterpretAsFloats();
                FloatVector x = FloatVector.broadcast(FLOATS, given[first + i]);
                a = x.fma(left, a);
                b = x.fma(right, b);
                x = FloatVector.broadcast(FLOATS, given[first + inputs + i]);
                c = x.fma(left, c);
                d = x.fma(right, d);
                x = FloatVector.broadcast(FLOATS, given[first + 2 * inputs + i]);
                e = x.fma(left, e);
                f = x.fma(right, f);
                x = FloatVector.broadcast(FLOATS, given[first + 3 * inputs + i]);
                g = x.fma(left, g);
                h = x.fma(right, h);
            }
            store(a, b, into, to);
            store(c, d, into, to + width);
            store(e, f, into, to + 2 * width);
            store(g, h, into, to + 3 * width);
        }

        @Override public int together() { return TILES; }

        /** Processes four tiles at once, so that several memory reads run in parallel. */
        @Override public void one(int tile, int row, float[] into, int to) {
            FloatVector a = FloatVector.zero(FLOATS);
            FloatVector b = a;
            FloatVector c = a;
            FloatVector d = a;
            FloatVector e = a;
            FloatVector f = a;
            FloatVector g = a;
            FloatVector h = a;
            long size = size();
            long start = numbers.address(tile * size, TILES * size);
            int from = row * inputs;
            for (int i = 0; i < inputs; i++) {
                long at = start + i * BYTES;
                FloatVector x = FloatVector.broadcast(FLOATS, given[from + i]);
                IntVector w = IntVector.fromMemorySegment(INTS, MEMORY, at & ADDRESS, ORDER);
                a = x.fma(w.lanewise(LSHL, shift).reinterpretAsFloats(), a);
                w = IntVector.fromMemorySegment(INTS, MEMORY, (at + half) & ADDRESS, ORDER);
                b = x.fma(w.and(mask).reinterpretAsFloats(), b);
                at += size;
                w = IntVector.fromMemorySegment(INTS, MEMORY, at & ADDRESS, ORDER);
                c = x.fma(w.lanewise(LSHL, shift).reinterpretAsFloats(), c);
                w = IntVector.fromMemorySegment(INTS, MEMORY, (at + half) & ADDRESS, ORDER);
                d = x.fma(w.and(mask).reinterpretAsFloats(), d);
                at += size;
                w = IntVector.fromMemorySegment(INTS, MEMORY, at & ADDRESS, ORDER);
                e = x.fma(w.lanewise(LSHL, shift).reinterpretAsFloats(), e);
                w = IntVector.fromMemorySegment(INTS, MEMORY, (at + half) & ADDRESS, ORDER);
                f = x.fma(w.and(mask).reinterpretAsFloats(), f);
                at += size;
                w = IntVector.fromMemorySegment(INTS, MEMORY, at & ADDRESS, ORDER);
                g = x.fma(w.lanewise(LSHL, shift).reinterpretAsFloats(), g);
                w = IntVector.fromMemorySegment(INTS, MEMORY, (at + half) & ADDRESS, ORDER);
                h = x.fma(w.and(mask).reinterpretAsFloats(), h);
            }
            store(a, b, into, to);
            store(c, d, into, to + TILE);
            store(e, f, into, to + 2 * TILE);
            store(g, h, into, to + 3 * TILE);
        }
    }

    @Override public void close() { numbers.close(); }
}
