package dev.hone.tensor.prepacked;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.INTS;
import static dev.hone.tensor.kernel.Vectors.LANES;
import static dev.hone.tensor.kernel.Vectors.ORDER;
import static dev.hone.tensor.prepacked.LaneProducts.ADDRESS;
import static dev.hone.tensor.prepacked.LaneProducts.MEMORY;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LSHL;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.tensor.prepacked.LaneProducts.Numbers;
import dev.hone.tensor.prepacked.LaneProducts.Tiles;
import dev.hone.tensor.quantised.CodeBook;

/**
 * Quantised matrices with the same input, packed as one by {@link CodePacker}. Outputs are arranged in lanes as in
 * {@link VectorMatrix}. The native kernels multiply integers; the Java kernels widen the codes to float32.
 *
 * @param codes int32 [tiles, 2, I/4, LANES], four inputs to a lane. NF4 has I/8: the upper four bits of each byte hold
 *     the next four inputs
 * @param scales float32 [tiles, 2, groups, LANES]; for 8-bit codes times {@link #PLACE}
 * @param leasts float32 offsets of the same shape; empty if all are 0
 * @param nf4 whether the codes are indices of NF4's levels
 */
record CodedVectorMatrix(Numbers codes, Numbers scales, Optional<Numbers> leasts, int outputs, int inputs, int group,
        boolean nf4) implements PrepackedMatrix {
    private static final int TILE = LaneProducts.TILE;
    /** Codes are widened in the top byte of a lane, which keeps their sign. */
    private static final int SHIFT = 24;
    private static final int UPPER = 0xff << SHIFT;
    /** Bytes of a cache line. */
    private static final int LINE = 64;
    /** Bytes of a vector. */
    private static final long BYTES = (long) LANES * Integer.BYTES;
    static final float PLACE = 1f / (1 << SHIFT);
    private static final float[] LEVELS = CodeBook.NF4.levels();
    /** With more rows in bfloat16, it is faster to dequantise the matrix and use the processor's bf16 products. */
    private static final long MOST_NARROW_ROWS = 64;
    /** From this number of rows on, widening takes little of a native product's time. */
    private static final int LEAST_OWN_ROWS = 4;
    /** Inputs that are widened into the cache at a time, a multiple of every group size. */
    private static final int PIECE = 192;
    /** Each thread's widened weights. */
    private static final ThreadLocal<float[]> WIDE = ThreadLocal.withInitial(() -> new float[PIECE * TILE + 1]);

    /** For many rows, too: the alternative is to dequantise the whole matrix for each product. */
    @Override public boolean supports(Tensor x) {
        if (NativeKernels.isLoaded()) {
            return x.dtype() == DType.FLOAT32 || x.dtype() == DType.BFLOAT16 && x.size(0) <= MOST_NARROW_ROWS;
        }
        return x.dtype() == DType.FLOAT32 && (!nf4 || x.size(0) >= LaneProducts.ROWS - 1);
    }

    @Override
    public boolean suitsThreadsWith(int rows) { return NativeKernels.isLoaded() && rows >= LEAST_OWN_ROWS; }

    @Override public boolean holdsCodes() { return true; }

    @Override public Tensor product(Tensor x, Optional<Tensor> bias) {
        Tensor y = NativeKernels.isLoaded() ? NativeProducts.product(this, x) : inJava(x);
        bias.ifPresent(y::addInPlace);
        return y;
    }

    /** NF4 needs at least three rows. */
    Tensor inJava(Tensor x) { return LaneProducts.product(x, outputs, inputs, given -> new Product(this, given)); }

    /** @param sums of the inputs of each group, [rows, groups]; empty for matrices without offsets */
    private record Product(CodedVectorMatrix matrix, float[] given, float[] sums, Numbers codes, Numbers scales,
            Numbers leasts) implements Tiles {
        Product(CodedVectorMatrix matrix, float[] given) {
            this(matrix, given, matrix.leasts.isPresent() ? sums(given, matrix.group) : new float[0],
                    matrix.codes, matrix.scales, matrix.leasts.orElse(matrix.scales));
        }

        private static float[] sums(float[] given, int group) {
            float[] sums = new float[given.length / group];
            for (int i = 0; i < sums.length; i++) {
                for (int at = i * group; at < (i + 1) * group; at++) { sums[i] += given[at]; }
            }
            return sums;
        }

        /** Widens the weights into the cache once for all rows. */
        @Override public void many(int tile, int rows, float[] into, int to, int width) {
            int inputs = matrix.inputs;
            float[] wide = WIDE.get();
            if (!matrix.nf4) { wide[PIECE * TILE] = fetch(tile); }
            for (int first = 0; first < inputs; first += PIECE) {
                int count = Math.min(PIECE, inputs - first);
                for (int half = 0; half < 2; half++) {
                    long line = (2L * tile + half) * inputs + first;
                    if (matrix.nf4) {
                        lookUp(line, count, wide, half * LANES);
                    } else {
                        widen(line, count, wide, half * LANES);
                    }
                }
                for (int row = 0; row < rows; row += LaneProducts.ROWS) {
                    four(row * inputs + first, count, wide, into, row * width + to, width);
                }
            }
        }

        /**
         * Reads a tile into the processor's cache, in four streams, which is several times faster than one after the
         * other.
         *
         * @return any number that depends on the tile, so that the compiler keeps the reads
         */
        private int fetch(int tile) {
            int quarter = matrix.inputs * TILE / 4;
            long start = codes.address(4L * tile * quarter, 4L * quarter);
            int any = 0;
            for (int at = 0; at < quarter; at += LINE) {
                any += MEMORY.get(ValueLayout.JAVA_INT, start + at)
                        + MEMORY.get(ValueLayout.JAVA_INT, start + quarter + at)
                        + MEMORY.get(ValueLayout.JAVA_INT, start + 2L * quarter + at)
                        + MEMORY.get(ValueLayout.JAVA_INT, start + 3L * quarter + at);
            }
            return any;
        }

        /**
         * Widens some inputs of half a tile.
         *
         * @param line index of the first input among those of all halves
         */
        private void widen(long line, int count, float[] wide, int lane) {
            int shift = Integer.numberOfTrailingZeros(matrix.group);
            boolean shifted = sums.length > 0;
            long start = codes.address(line / 4 * BYTES, count / 4 * BYTES);
            long firstScale = scales.address((line >> shift) * BYTES, (count >> shift) * BYTES);
            long firstLeast = leasts.address((line >> shift) * BYTES, (count >> shift) * BYTES);
            for (int i = 0; i < count; i += 4) {
                long group = (i >> shift) * BYTES;
                FloatVector factor = FloatVector.fromMemorySegment(FLOATS, MEMORY, (firstScale + group) & ADDRESS,
                        ORDER);
                FloatVector least = shifted
                        ? FloatVector.fromMemorySegment(FLOATS, MEMORY, (firstLeast + group) & ADDRESS, ORDER)
                        : FloatVector.zero(FLOATS);
                IntVector four = IntVector.fromMemorySegment(INTS, MEMORY, (start + (i >> 2) * BYTES) & ADDRESS, ORDER);
                int to = i * TILE + lane;
                ((FloatVector) four.lanewise(LSHL, 24).convertShape(I2F, FLOATS, 0)).fma(factor, least)
                        .intoArray(wide, to);
                ((FloatVector) four.lanewise(LSHL, 16).and(UPPER).convertShape(I2F, FLOATS, 0)).fma(factor, least)
                        .intoArray(wide, to + TILE);
                ((FloatVector) four.lanewise(LSHL, 8).and(UPPER).convertShape(I2F, FLOATS, 0)).fma(factor, least)
                        .intoArray(wide, to + 2 * TILE);
                ((FloatVector) four.and(UPPER).convertShape(I2F, FLOATS, 0)).fma(factor, least)
                        .intoArray(wide, to + 3 * TILE);
            }
        }

        /** As {@link #widen}, for NF4. */
        private void lookUp(long line, int count, float[] wide, int firstLane) {
            long start = codes.address(line / 8 * BYTES, count / 8 * BYTES);
            for (int i = 0; i < count; i += 8) {
                long group = (line + i) / matrix.group * LANES;
                for (int lane = 0; lane < LANES; lane++) {
                    int eight = MEMORY.get(ValueLayout.JAVA_INT, start + i / 8 * BYTES + lane * Integer.BYTES);
                    float scale = scales.memory().getAtIndex(ValueLayout.JAVA_FLOAT, group + lane);
                    int to = i * TILE + firstLane + lane;
                    for (int k = 0; k < 4; k++, eight >>>= Byte.SIZE) {
                        wide[to + k * TILE] = LEVELS[eight & 15] * scale;
                        wide[to + (k + 4) * TILE] = LEVELS[eight >> 4 & 15] * scale;
                    }
                }
            }
        }

        private void four(int first, int count, float[] wide, float[] into, int to, int width) {
            FloatVector a = FloatVector.fromArray(FLOATS, into, to);
            FloatVector b = FloatVector.fromArray(FLOATS, into, to + LANES);
            FloatVector c = FloatVector.fromArray(FLOATS, into, to + width);
            FloatVector d = FloatVector.fromArray(FLOATS, into, to + width + LANES);
            FloatVector e = FloatVector.fromArray(FLOATS, into, to + 2 * width);
            FloatVector f = FloatVector.fromArray(FLOATS, into, to + 2 * width + LANES);
            FloatVector g = FloatVector.fromArray(FLOATS, into, to + 3 * width);
            FloatVector h = FloatVector.fromArray(FLOATS, into, to + 3 * width + LANES);
            int inputs = matrix.inputs;
            for (int from = 0, i = first; i < first + count; from += TILE, i++) {
                FloatVector left = FloatVector.fromArray(FLOATS, wide, from);
                FloatVector right = FloatVector.fromArray(FLOATS, wide, from + LANES);
                FloatVector x = FloatVector.broadcast(FLOATS, given[i]);
                a = x.fma(left, a);
                b = x.fma(right, b);
                x = FloatVector.broadcast(FLOATS, given[i + inputs]);
                c = x.fma(left, c);
                d = x.fma(right, d);
                x = FloatVector.broadcast(FLOATS, given[i + 2 * inputs]);
                e = x.fma(left, e);
                f = x.fma(right, f);
                x = FloatVector.broadcast(FLOATS, given[i + 3 * inputs]);
                g = x.fma(left, g);
                h = x.fma(right, h);
            }
            a.intoArray(into, to);
            b.intoArray(into, to + LANES);
            c.intoArray(into, to + width);
            d.intoArray(into, to + width + LANES);
            e.intoArray(into, to + 2 * width);
            f.intoArray(into, to + 2 * width + LANES);
            g.intoArray(into, to + 3 * width);
            h.intoArray(into, to + 3 * width + LANES);
        }

        @Override public int together() { return 2; }

        /**
         * Reads the four halves of two tiles at once, because a processor reads several streams faster than one. There
         * is one loop over all inputs, because loops over single groups are so short that their overhead doubles the
         * time. It calls only methods of the Vector API: the compiler stops inlining others in a method of this size,
         * which puts every vector on the heap.
         */
        @Override public void one(int tile, int row, float[] into, int to) {
            FloatVector a = FloatVector.zero(FLOATS);
            FloatVector b = a;
            FloatVector c = a;
            FloatVector d = a;
            FloatVector sum;
            IntVector four;
            int inputs = matrix.inputs;
            int shift = Integer.numberOfTrailingZeros(matrix.group);
            int first = row * inputs;
            long half = inputs / 4 * BYTES;
            long groups = (inputs >> shift) * BYTES;
            long group = 2 * tile * groups;
            long start = codes.address(2 * tile * half, 4 * half);
            long firstScale = scales.address(group, 4 * groups);
            for (int i = 0; i < inputs; i += 4) {
                FloatVector w = FloatVector.broadcast(FLOATS, given[first + i]);
                FloatVector x = FloatVector.broadcast(FLOATS, given[first + i + 1]);
                FloatVector y = FloatVector.broadcast(FLOATS, given[first + i + 2]);
                FloatVector z = FloatVector.broadcast(FLOATS, given[first + i + 3]);
                long place = start + (i >> 2) * BYTES;
                long scale = firstScale + (i >> shift) * BYTES;
                four = IntVector.fromMemorySegment(INTS, MEMORY, place & ADDRESS, ORDER);
                sum = w.mul(four.lanewise(LSHL, 24).convertShape(I2F, FLOATS, 0));
                sum = x.fma((FloatVector) four.lanewise(LSHL, 16).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = y.fma((FloatVector) four.lanewise(LSHL, 8).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = z.fma((FloatVector) four.and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                a = sum.fma(FloatVector.fromMemorySegment(FLOATS, MEMORY, scale & ADDRESS, ORDER), a);
                four = IntVector.fromMemorySegment(INTS, MEMORY, (place + half) & ADDRESS, ORDER);
                sum = w.mul(four.lanewise(LSHL, 24).convertShape(I2F, FLOATS, 0));
                sum = x.fma((FloatVector) four.lanewise(LSHL, 16).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = y.fma((FloatVector) four.lanewise(LSHL, 8).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = z.fma((FloatVector) four.and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                b = sum.fma(FloatVector.fromMemorySegment(FLOATS, MEMORY, (scale + groups) & ADDRESS, ORDER), b);
                four = IntVector.fromMemorySegment(INTS, MEMORY, (place + 2 * half) & ADDRESS, ORDER);
                sum = w.mul(four.lanewise(LSHL, 24).convertShape(I2F, FLOATS, 0));
                sum = x.fma((FloatVector) four.lanewise(LSHL, 16).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = y.fma((FloatVector) four.lanewise(LSHL, 8).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = z.fma((FloatVector) four.and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                c = sum.fma(FloatVector.fromMemorySegment(FLOATS, MEMORY, (scale + 2 * groups) & ADDRESS, ORDER), c);
                four = IntVector.fromMemorySegment(INTS, MEMORY, (place + 3 * half) & ADDRESS, ORDER);
                sum = w.mul(four.lanewise(LSHL, 24).convertShape(I2F, FLOATS, 0));
                sum = x.fma((FloatVector) four.lanewise(LSHL, 16).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = y.fma((FloatVector) four.lanewise(LSHL, 8).and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                sum = z.fma((FloatVector) four.and(UPPER).convertShape(I2F, FLOATS, 0), sum);
                d = sum.fma(FloatVector.fromMemorySegment(FLOATS, MEMORY, (scale + 3 * groups) & ADDRESS, ORDER), d);
            }
            a.intoArray(into, to);
            b.intoArray(into, to + LANES);
            c.intoArray(into, to + 2 * LANES);
            d.intoArray(into, to + 3 * LANES);
            if (sums.length > 0) {
                int own = row * (inputs >> shift);
                shift(group, own, into, to);
                shift(group + 2 * groups, own, into, to + TILE);
            }
        }

        /** Adds the offsets of a tile. */
        private void shift(long place, int first, float[] into, int to) {
            FloatVector a = FloatVector.fromArray(FLOATS, into, to);
            FloatVector b = FloatVector.fromArray(FLOATS, into, to + LANES);
            int groups = matrix.inputs / matrix.group;
            for (int i = 0; i < groups; i++) {
                FloatVector sum = FloatVector.broadcast(FLOATS, sums[first + i]);
                long at = place + i * BYTES;
                a = sum.fma(FloatVector.fromMemorySegment(FLOATS, leasts.memory(), at, ORDER), a);
                b = sum.fma(FloatVector.fromMemorySegment(FLOATS, leasts.memory(), at + groups * BYTES, ORDER), b);
            }
            a.intoArray(into, to);
            b.intoArray(into, to + LANES);
        }
    }

    @Override public void close() {
        codes.close();
        scales.close();
        leasts.ifPresent(Numbers::close);
    }
}
