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
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.prepacked.LaneProducts.Numbers;
import dev.hone.tensor.prepacked.LaneProducts.Tiles;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.quantised.QuantisedMatrix.CodeReader;

/**
 * Quantised matrices with the same input, packed as one for products with few rows. Weights are read as 8-bit codes and
 * widened in registers; each group is multiplied by its scale once. Outputs are arranged in lanes as in
 * {@link VectorMatrix}.
 *
 * @param codes int32 [tiles, 2, I/4, LANES], four inputs to a lane
 * @param scales float32 [tiles, 2, groups, LANES], divided by 2²⁴ because codes are widened in the top byte of a lane
 * @param leasts float32 offsets of the same shape; empty if all are 0
 */
record CodedVectorMatrix(Numbers codes, Numbers scales, Optional<Numbers> leasts, int outputs, int inputs,
        int group) implements PrepackedMatrix {
    private static final int TILE = LaneProducts.TILE;
    /** Codes are widened in the top byte of a lane, which keeps their sign. */
    private static final int SHIFT = 24;
    private static final int UPPER = 0xff << SHIFT;
    /** Bytes of a cache line. */
    private static final int LINE = 64;
    /** Bytes of a vector. */
    private static final long BYTES = (long) LANES * Integer.BYTES;
    private static final float PLACE = 1f / (1 << SHIFT);
    /** Inputs that are widened into the cache at a time, a multiple of every group size. */
    private static final int PIECE = 192;
    /** Each thread's widened weights. */
    private static final ThreadLocal<float[]> WIDE = ThreadLocal.withInitial(() -> new float[PIECE * TILE + 1]);

    /** A matrix: its row count and a reader for its codes. */
    private record Part(long rows, CodeReader reader) {}

    /** Empty if the codes of a matrix cannot be read as 8-bit integers. */
    static Optional<PrepackedMatrix> of(List<? extends QuantisedMatrix> matrices) {
        List<Part> parts = matrices.stream()
                .flatMap(matrix -> matrix.codeReader().map(reader -> new Part(matrix.rows(), reader)).stream())
                .toList();
        int shared = parts.stream().mapToInt(part -> part.reader.group()).reduce(0, CodedVectorMatrix::common);
        return IntStream.of(64, 32, 16, 8).filter(size -> shared % size == 0 && parts.size() == matrices.size())
                .<PrepackedMatrix>mapToObj(
                        group -> pack(parts, Math.toIntExact(matrices.getFirst().columns()), group))
                .findFirst();
    }

    /** Empty if the matrix was not dequantised from 8-bit codes. */
    static Optional<PrepackedMatrix> of(Tensor weight) {
        return FoundCodes.of(weight).flatMap(codes -> {
            CodedVectorMatrix packed = pack(List.of(new Part(weight.size(0), codes)), codes.columns(), codes.group());
            if (!codes.lost().get()) { return Optional.of(packed); }
            packed.close();
            return Optional.empty();
        });
    }

    private static int common(int a, int b) { return b == 0 ? a : common(b, a % b); }

    private static CodedVectorMatrix pack(List<Part> parts, int inputs, int group) {
        int outputs = Math.toIntExact(parts.stream().mapToLong(Part::rows).sum());
        int tiles = LaneProducts.tiles(outputs);
        int groups = inputs / group;
        Numbers codes = Numbers.empty(DType.INT32, tiles, inputs / 4 * TILE);
        Numbers scales = Numbers.empty(DType.FLOAT32, tiles, groups * TILE);
        Numbers leasts = Numbers.empty(DType.FLOAT32, tiles, groups * TILE);
        AtomicBoolean shifted = new AtomicBoolean();
        ParallelFor.each(tiles, tile -> {
            Rows rows = new Rows(inputs, group);
            for (int lane = 0; lane < TILE; lane++) {
                long row = (long) tile * TILE + lane;
                int part = 0;
                while (part < parts.size() && row >= parts.get(part).rows) { row -= parts.get(part++).rows; }
                if (part < parts.size()) { rows.add(parts.get(part).reader, row, lane); }
            }
            if (rows.shifted()) { shifted.set(true); }
            MemorySegment.copy(rows.codes, 0, codes.memory(), ValueLayout.JAVA_INT, (long) tile * inputs * TILE,
                    rows.codes.length);
            long at = (long) tile * groups * TILE * Float.BYTES;
            MemorySegment.copy(rows.scales, 0, scales.memory(), ValueLayout.JAVA_FLOAT, at, rows.scales.length);
            MemorySegment.copy(rows.leasts, 0, leasts.memory(), ValueLayout.JAVA_FLOAT, at, rows.leasts.length);
        });
        if (!shifted.get()) { leasts.close(); }
        return new CodedVectorMatrix(codes, scales, shifted.get() ? Optional.of(leasts) : Optional.empty(), outputs,
                inputs, group);
    }

    /** The contents of one tile, padded with zeros after the last output. */
    private static final class Rows {
        private static final VarHandle FOUR = MethodHandles.byteArrayViewVarHandle(int[].class,
                ByteOrder.LITTLE_ENDIAN);
        final int[] codes;
        final float[] scales;
        final float[] leasts;
        private final int group;
        private final byte[] row;

        Rows(int inputs, int group) {
            this.group = group;
            this.row = new byte[inputs];
            this.codes = new int[inputs / 4 * TILE];
            this.scales = new float[inputs / group * TILE];
            this.leasts = new float[scales.length];
        }

        void add(CodeReader reader, long index, int lane) {
            float[] scale = new float[row.length / reader.group()];
            float[] least = new float[scale.length];
            reader.read(index, row, scale, least);
            int half = lane / LANES;
            int column = lane % LANES;
            for (int i = 0; i < row.length; i += 4) {
                codes[(half * row.length + i) / 4 * LANES + column] = (int) FOUR.get(row, i);
            }
            for (int i = 0; i < row.length / group; i++) {
                int from = i * group / reader.group();
                int to = (half * (row.length / group) + i) * LANES + column;
                scales[to] = scale[from] * PLACE;
                leasts[to] = least[from];
            }
        }

        boolean shifted() {
            for (float least : leasts) { if (least != 0) { return true; } }
            return false;
        }
    }

    /** For many rows, too: the alternative is to dequantise the whole matrix for each product. */
    @Override public boolean supports(Tensor x) { return x.dtype() == DType.FLOAT32; }

    @Override public boolean widens() { return true; }

    @Override public Tensor product(Tensor x, Optional<Tensor> bias) {
        return LaneProducts.product(x, bias, outputs, inputs, given -> new Product(this, given));
    }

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
            wide[PIECE * TILE] = fetch(tile);
            for (int first = 0; first < inputs; first += PIECE) {
                int count = Math.min(PIECE, inputs - first);
                widen(2L * tile * inputs + first, count, wide, 0);
                widen((2L * tile + 1) * inputs + first, count, wide, LANES);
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
