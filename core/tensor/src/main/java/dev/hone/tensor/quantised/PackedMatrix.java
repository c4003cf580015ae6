package dev.hone.tensor.quantised;

import static dev.hone.tensor.quantised.PackedLayout.TILE;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A frozen matrix on the CPU, in the layout that the products read. {@link Packing} builds it from every quantised format
 * and from dense numbers. It is the only copy of its weights: decoding, prompts and both passes of training read it.
 */
public final class PackedMatrix implements QuantisedMatrix {
    final PackedLayout layout;
    /** The original index of each packed column; empty if the order is unchanged. */
    final int[] order;
    /** As {@link PackedLayout#structure}. */
    final MemorySegment structure;
    /** uint8 [tiles, bytes of a tile]. */
    private final Tensor tiles;
    private final boolean finite;

    PackedMatrix(PackedLayout layout, Tensor tiles, int[] order, boolean finite) {
        this.layout = layout;
        this.tiles = tiles;
        this.order = order;
        this.finite = finite;
        this.structure = layout.structure();
    }

    /** Fails while the matrix is closed or on another rank. */
    MemorySegment memory() { return tiles.memory(); }

    /** Whether no weight is NaN or infinite. */
    public boolean isFinite() { return finite; }

    /** Whether the weights have at most 8 bits. */
    public boolean holdsCodes() { return layout.encoding().bits <= Byte.SIZE; }

    @Override public long rows() { return layout.rows(); }

    @Override public long columns() { return layout.columns(); }

    @Override public Device device() { return Device.CPU; }

    @Override public List<Tensor> tensors() { return List.of(tiles); }

    @Override public long bytes() { return (long) layout.tiles() * layout.tileBytes(); }

    @Override public int rowStep() { return 1; }

    @Override public Optional<CodeReader> codeReader() {
        boolean nf4 = Arrays.equals(layout.levels(), CodeBook.NF4.levels());
        int group = Math.min(layout.group(), layout.columns());
        if (!layout.encoding().isInteger() || layout.levels().length > 0 && !nf4 || order.length > 0
                || columns() % group != 0) {
            return Optional.empty();
        }
        return Optional.of(new CodeReader() {
            @Override public int group() { return group; }

            @Override public boolean nf4() { return nf4; }

            @Override public void read(long row, byte[] codes, float[] scales, float[] leasts) {
                new TileReader(layout, memory()).codes(row, codes, scales, leasts);
            }
        });
    }

    @Override public Tensor dense(long first, long count) {
        Tensor rows = Tensors.empty(DType.FLOAT32, Device.CPU, count, columns());
        read(first, rows);
        return rows;
    }

    /** Fills a contiguous tensor with the rows from {@code first} on. */
    public void read(long first, Tensor target) {
        requireTarget(first, target);
        long end = first + target.size(0);
        MemorySegment memory = memory();
        ParallelFor.each(Math.toIntExact(Math.ceilDiv(end, TILE) - first / TILE), index -> {
            long start = (first / TILE + index) * TILE;
            long from = Math.max(first, start);
            long count = Math.min(end, start + TILE) - from;
            try (Scope scope = Scope.open()) {
                Tensor rows = tile(memory, start).narrow(0, from - start, count).narrow(1, 0, columns());
                target.narrow(0, from - first, count).copyFrom(inOriginalOrder(rows));
            }
        });
    }

    /** The padded rows of a tile, in float32. */
    private Tensor tile(MemorySegment memory, long row) {
        Tensor values = Tensors.empty(DType.FLOAT32, Device.CPU, TILE, layout.paddedColumns());
        MemorySegment to = values.memory();
        TileReader reader = TileReader.of(layout, memory);
        for (int first = 0; first < columns(); first += TileReader.DEPTH) {
            int count = reader.widen(row / TILE, first);
            MemorySegment.copy(reader.panel, 0, to, ValueLayout.JAVA_FLOAT, 4L * first * TILE, count * TILE);
        }
        return values.view(-1, TILE).t();
    }

    /** Gives the weights of single rows. It belongs to one thread, and each result is valid until the next one. */
    LongFunction<float[]> rowReader() {
        TileReader reader = new TileReader(layout, memory());
        float[] packed = new float[layout.columns()];
        float[] values = order.length == 0 ? packed : new float[packed.length];
        return row -> {
            reader.row(row, packed);
            for (int i = 0; i < order.length; i++) { values[order[i]] = packed[i]; }
            return values;
        };
    }

    Tensor inPackedOrder(Tensor x) { return order.length == 0 ? x : x.indexSelect(1, Tensors.indices(order)); }

    Tensor inOriginalOrder(Tensor x) {
        if (order.length == 0) { return x; }
        int[] places = new int[order.length];
        for (int i = 0; i < order.length; i++) { places[order[i]] = i; }
        return x.indexSelect(1, Tensors.indices(places));
    }

    @Override public void close() { tiles.close(); }

    @Override public String toString() { return layout.encoding() + "[" + rows() + ", " + columns() + "]"; }
}
