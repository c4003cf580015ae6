package dev.hone.tensor.quantised;

import static dev.hone.tensor.quantised.PackedLayout.TILE;

import module java.base;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.quantised.PackedLayout.Offsets;
import dev.hone.tensor.quantised.PackedLayout.Scales;

/** Writes rows in a {@link PackedLayout}. An instance has the buffers of one thread. */
final class TileWriter {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101010101010101L;

    private final PackedLayout layout;
    private final Row row;
    private final int[] words;
    private final int[] tile;
    /** The sections after the codes. */
    private final byte[] tail;
    private boolean finite = true;

    /**
     * One row before it is packed.
     *
     * @param codes a byte for each column, which is the code minus the layout's zero; or the bytes of wider numbers
     * @param offsets added offsets or zero points
     * @param factors of the scales and of the offsets of each span, in turn
     */
    record Row(byte[] codes, float[] scales, float[] offsets, float[] factors) {}

    /** Reads the rows of a matrix. Several threads call it at the same time. */
    @FunctionalInterface
    interface RowSource {
        void read(long index, Row row);
    }

    private TileWriter(PackedLayout layout) {
        this.layout = layout;
        this.row = new Row(new byte[layout.paddedColumns() * Math.ceilDiv(layout.encoding().bits, Byte.SIZE)],
                new float[layout.groups()], new float[layout.groups()], new float[2 * layout.spans()]);
        this.words = new int[layout.words()];
        this.tile = new int[words.length * TILE];
        this.tail = new byte[layout.tileBytes() - layout.scalesAt()];
    }

    static PackedMatrix pack(PackedLayout layout, RowSource source) { return pack(layout, new int[0], source); }

    /** @param order as {@link PackedMatrix#order} */
    static PackedMatrix pack(PackedLayout layout, int[] order, RowSource source) {
        return fill(layout, order, (memory, from, end) -> {
            TileWriter writer = new TileWriter(layout);
            for (long index = from; index < end; index++) { writer.write(source, index, memory); }
            return writer.finite;
        });
    }

    /** Writes a range of tiles, and returns whether their weights are finite. */
    @FunctionalInterface
    interface TileRange {
        boolean write(MemorySegment memory, long from, long end);
    }

    static PackedMatrix fill(PackedLayout layout, int[] order, TileRange range) {
        try (Scope scope = Scope.open()) {
            Tensor tiles = Tensors.empty(DType.UINT8, Device.CPU, layout.tiles(), layout.tileBytes());
            MemorySegment memory = tiles.memory();
            CLibrary.preferHugePages(memory);
            AtomicBoolean finite = new AtomicBoolean(true);
            int tasks = Math.min(layout.tiles(), 2 * ParallelFor.threads());
            ParallelFor.each(tasks, task -> {
                long from = (long) task * layout.tiles() / tasks;
                if (!range.write(memory, from, (task + 1L) * layout.tiles() / tasks)) { finite.set(false); }
            });
            return new PackedMatrix(layout, Scope.release(tiles), order, finite.get());
        }
    }

    private void write(RowSource source, long index, MemorySegment memory) {
        int count = (int) Math.min(TILE, layout.rows() - index * TILE);
        if (count < TILE) {
            Arrays.fill(tile, 0);
            Arrays.fill(tail, (byte) 0);
        }
        for (int lane = 0; lane < count; lane++) {
            source.read(index * TILE + lane, row);
            encode();
            finite &= layout.encoding().areFinite(words);
            interleave(lane);
            if (layout.scales() != Scales.NONE) { writeNumbers(row.scales, false, lane); }
            if (layout.offsets() != Offsets.NONE) { writeNumbers(row.offsets, true, lane); }
        }
        long start = index * layout.tileBytes();
        MemorySegment.copy(tile, 0, memory, ValueLayout.JAVA_INT, start, tile.length);
        MemorySegment.copy(tail, 0, memory, ValueLayout.JAVA_BYTE, start + layout.scalesAt(), tail.length);
    }

    private void interleave(int lane) { for (int i = 0; i < words.length; i++) { tile[i * TILE + lane] = words[i]; } }

    private void encode() {
        int bits = layout.encoding().bits;
        if (bits < Byte.SIZE) {
            encodeSmallCodes(bits / 2);
            return;
        }
        MemorySegment.copy(MemorySegment.ofArray(row.codes), ValueLayout.JAVA_INT_UNALIGNED, 0, words, 0, words.length);
        if (bits == Byte.SIZE) { swapMiddleBytes(words); }
    }

    private static void swapMiddleBytes(int[] words) {
        for (int i = 0; i < words.length; i++) {
            words[i] = words[i] & 0xff0000ff | words[i] >> 8 & 0xff00 | words[i] << 8 & 0xff0000;
        }
    }

    private void encodeSmallCodes(int wordsOfUnit) {
        long zeros = layout.zero() * EACH_BYTE;
        for (int from = 0, to = 0; from < row.codes.length; from += PackedLayout.UNIT, to += wordsOfUnit) {
            long first = ((long) LONG.get(row.codes, from) & 63 * EACH_BYTE) + zeros;
            long second = ((long) LONG.get(row.codes, from + Long.BYTES) & 63 * EACH_BYTE) + zeros;
            words[to] = nibbles(first);
            words[to + 1] = nibbles(second);
            if (wordsOfUnit == 3) { words[to + 2] = upperBits(first) | upperBits(second) << 8; }
        }
    }

    /** Gathers the lower four bits of eight bytes, at the places of {@link Encoding#shift}. */
    private static int nibbles(long bytes) {
        long low = bytes & 15 * EACH_BYTE;
        long pairs = low | low >>> 12;
        return (int) (pairs & 0xff | pairs >>> 24 & 0xff00 | (pairs & 0xff00) << 8 | pairs >>> 16 & 0xff000000L);
    }

    private static int upperBits(long bytes) {
        long high = bytes >>> 4 & 3 * EACH_BYTE;
        long pairs = high | high >>> 14;
        long fours = pairs | pairs >>> 28;
        return (int) (fours & 0xff | (fours & 0xff00) << 8);
    }

    private void writeNumbers(float[] numbers, boolean areOffsets, int lane) {
        int start = areOffsets ? layout.offsetsAt() - layout.scalesAt() : 0;
        int which = areOffsets ? 1 : 0;
        boolean points = areOffsets && layout.offsets() == Offsets.ZERO_POINTS;
        Scales type = points ? Scales.BYTE : layout.scales();
        for (int group = 0; group < numbers.length; group++) {
            float number = numbers[group];
            int at = start + (group * TILE + lane) * type.bytes;
            finite &= Float.isFinite(number);
            switch (type) {
                case FLOAT32 -> INT.set(tail, at, Float.floatToRawIntBits(number));
                case FLOAT16 -> SHORT.set(tail, at, Float.floatToFloat16(number));
                case BFLOAT16 -> SHORT.set(tail, at, (short) (Float.floatToRawIntBits(number) >> 16));
                default -> tail[at] = (byte) (points // the quotient is exact, or 0 / 0, which becomes 0
                        ? number
                        : number / row.factors[group * layout.group() / PackedLayout.SPAN * 2 + which]);
            }
        }
        for (int span = 0; span < layout.spans(); span++) {
            SHORT.set(tail, layout.factorAt(span, areOffsets, lane) - layout.scalesAt(),
                    Float.floatToFloat16(row.factors[2 * span + which]));
        }
    }
}
