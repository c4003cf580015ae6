package dev.hone.tensor.prepacked;

import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;
import jdk.incubator.vector.FloatVector;

/** Multiplies rows by a matrix whose outputs are arranged in lanes, tile by tile on all threads. */
final class LaneProducts {
    /** Outputs of a tile. */
    static final int TILE = 2 * LANES;
    /** Tiles that one row is multiplied by at a time. Matrices are padded to a multiple of it. */
    static final int TILES = 4;
    /** Rows that one tile is multiplied by at a time. */
    static final int ROWS = 4;
    /** Outputs whose sums are written together. */
    private static final int WIDTH = TILES * TILE;

    /**
     * All memory of the process, for inner loops that read at {@link Numbers#address}. The compiler knows the bounds and
     * the lifetime of this constant. With the segment of a tensor it checks both at every read.
     */
    static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    /** Changes no address, but shows the compiler that it is within {@link #MEMORY}. */
    static final long ADDRESS = (1L << 62) - 1;

    private static final ThreadLocal<float[]> SUMS = ThreadLocal.withInitial(() -> new float[0]);

    private LaneProducts() {}

    /** An owned tensor with its memory address cached, because looking it up takes longer than a small product. */
    record Numbers(Tensor tensor, MemorySegment memory) implements AutoCloseable {
        static Numbers empty(DType dtype, long... shape) {
            Tensor tensor = Scope.owned(() -> Tensors.empty(dtype, Device.CPU, shape));
            return new Numbers(tensor, tensor.memory());
        }

        long address() { return address(0, memory.byteSize()); }

        /** The address of a range of bytes. This is the only check of bounds for a loop over the range. */
        long address(long offset, long bytes) {
            return memory.address() + Objects.checkFromIndexSize(offset, bytes, memory.byteSize());
        }

        @Override public void close() { tensor.close(); }
    }

    /** The products of rows and tiles. Implementations may add to {@code into}, which must begin as zeros. */
    interface Tiles {
        /**
         * Multiplies several rows, a multiple of {@link #ROWS}, by one tile. Each row has TILE sums, {@code width}
         * apart.
         */
        void many(int tile, int rows, float[] into, int to, int width);

        /** Multiplies one row by {@link #together} tiles. */
        void one(int tile, int row, float[] into, int to);

        /** The number of tiles that {@link #one} reads at the same time: 1 or {@link #TILES}. */
        int together();
    }

    /** The number of tiles of a matrix, including padding. */
    static int tiles(int outputs) { return Math.ceilDiv(outputs, TILES * TILE) * TILES; }

    /** Stores the sums of one tile. */
    static void store(FloatVector left, FloatVector right, float[] into, int to) {
        left.intoArray(into, to);
        right.intoArray(into, to + LANES);
    }

    /**
     * Multiplies rows by the matrix. From three rows on, they are padded to a multiple of {@link #ROWS}.
     *
     * @param kernel creates the products for rows [T, I]
     */
    static Tensor product(Tensor x, int outputs, int inputs, Function<float[], Tiles> kernel) {
        requireRows(x, inputs);
        int rows = Math.toIntExact(x.size(0));
        boolean many = rows >= ROWS - 1;
        int padded = many ? Math.ceilDiv(rows, ROWS) * ROWS : rows;
        float[] given = new float[padded * inputs];
        Reader.of(x.contiguous()).row(0, given, rows * inputs);
        Tiles products = kernel.apply(given);
        Tensor y = Tensors.empty(x.dtype(), x.device(), rows, outputs);
        Writer writer = Writer.of(y);
        int unit = many ? 1 : products.together();
        int[] starts = shares(Math.ceilDiv(outputs, unit * TILE), ParallelFor.threads());
        IntConsumer work = share -> {
            float[] sums = sums(padded * WIDTH);
            int end = starts[share + 1] * unit;
            for (int tile = starts[share] * unit; tile < end; tile += TILES) {
                int count = Math.min(TILES, end - tile);
                Arrays.fill(sums, 0, padded * WIDTH, 0);
                for (int own = 0; own < count && many; own++) {
                    products.many(tile + own, padded, sums, own * TILE, WIDTH);
                }
                for (int row = 0; row < rows && !many; row++) {
                    for (int own = 0; own < count; own += unit) {
                        products.one(tile + own, row, sums, row * WIDTH + own * TILE);
                    }
                }
                int first = tile * TILE;
                int columns = Math.min(count * TILE, outputs - first);
                for (int row = 0; row < rows; row++) {
                    writer.row((long) row * outputs + first, sums, row * WIDTH, columns);
                }
            }
        };
        each(rows, starts.length - 1, work);
        return y;
    }

    static void requireRows(Tensor x, int inputs) {
        if (x.rank() != 2 || x.size(1) != inputs) {
            throw new IllegalArgumentException(
                    "a product with " + x.describe() + ": expected rows of " + inputs + " numbers");
        }
    }

    /** Runs the shares of a product on the threads that suit its number of rows. */
    static void each(long rows, int shares, IntConsumer work) {
        if (rows > 1) { // the other ops of such a step run on OpenMP's threads, which would compete with a second pool
            ParallelFor.each(shares, work);
        } else {
            ParallelFor.brief(shares, work);
        }
    }

    /** This thread's array for sums. */
    private static float[] sums(int size) {
        if (SUMS.get().length < size) { SUMS.set(new float[size]); }
        return SUMS.get();
    }

    /**
     * Splits units of work among threads that take one share after the other. The first shares are large, so that
     * memory is read sequentially; the last ones are small, so that all threads finish at the same time.
     *
     * @return the first unit of each share, followed by the number of units
     */
    static int[] shares(int units, int threads) {
        if (threads == 1) { return new int[]{0, units}; }
        IntStream.Builder starts = IntStream.builder();
        for (int start = 0; start < units; start += Math.max(1, (units - start) / (2 * threads))) { starts.add(start); }
        return starts.add(units).build().toArray();
    }
}
