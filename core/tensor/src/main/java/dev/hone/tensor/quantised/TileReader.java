package dev.hone.tensor.quantised;

import static dev.hone.tensor.quantised.PackedLayout.TILE;

import module java.base;
import dev.hone.tensor.Machine;
import dev.hone.tensor.quantised.PackedLayout.Offsets;
import dev.hone.tensor.quantised.PackedLayout.Scales;

/** Reads a {@link PackedLayout} in plain Java. An instance has the buffers of one thread. */
class TileReader {
    /** The columns of a {@link #panel}. */
    static final int DEPTH = 256;
    /** The rows that {@link #multiply} takes at most. */
    static final int ROWS = 4;

    final PackedLayout layout;
    final Encoding encoding;
    /** The weights that {@link #widen} has read, [DEPTH, TILE]. */
    final float[] panel = new float[DEPTH * TILE];
    final int[] words;
    final float[] scales = new float[TILE];
    final float[] zeros = new float[TILE];
    final float[] offsets = new float[TILE];
    private final MemorySegment memory;
    private final long tileBytes;
    private final int scalesAt;
    private final int offsetsAt;
    private final int factorsAt;

    TileReader(PackedLayout layout, MemorySegment memory) {
        this.layout = layout;
        this.encoding = layout.encoding();
        this.memory = memory;
        this.words = new int[encoding.word(DEPTH) * TILE];
        this.tileBytes = layout.tileBytes();
        this.scalesAt = layout.scalesAt();
        this.offsetsAt = layout.offsetsAt();
        this.factorsAt = layout.factorsAt();
        Arrays.fill(scales, 1);
        Arrays.fill(zeros, layout.zero());
        Arrays.fill(offsets, -0f);
    }

    /** The fastest reader on this JVM. */
    static TileReader of(PackedLayout layout, MemorySegment memory) {
        return Machine.vectors() ? new VectorTileReader(layout, memory) : new TileReader(layout, memory);
    }

    /** Reads the scales, zeros and offsets of a range of lanes. */
    final void readGroup(long tile, int group, int from, int end) {
        if (layout.scales() == Scales.NONE) { return; }
        long start = tile * tileBytes;
        long factors = start + factorsAt + group * layout.group() / PackedLayout.SPAN * 4L * TILE;
        for (int lane = from; lane < end; lane++) {
            long index = (long) group * TILE + lane;
            scales[lane] = number(start + scalesAt, index, factors + 2L * lane);
            if (layout.offsets() == Offsets.ADDED) {
                offsets[lane] = number(start + offsetsAt, index, factors + 2L * (TILE + lane));
            } else if (layout.offsets() == Offsets.ZERO_POINTS) {
                zeros[lane] = memory.get(ValueLayout.JAVA_BYTE, start + offsetsAt + index);
            }
        }
    }

    private float number(long start, long index, long factor) {
        return switch (layout.scales()) {
            case FLOAT32 -> memory.get(ValueLayout.JAVA_FLOAT, start + 4 * index);
            case FLOAT16 -> Float.float16ToFloat(memory.get(ValueLayout.JAVA_SHORT, start + 2 * index));
            case BFLOAT16 -> Float.intBitsToFloat(memory.get(ValueLayout.JAVA_SHORT, start + 2 * index) << 16);
            default -> memory.get(ValueLayout.JAVA_BYTE, start + index)
                    * Float.float16ToFloat(memory.get(ValueLayout.JAVA_SHORT, factor));
        };
    }

    /** Reads the codes of a panel and returns the number of its columns, with padding. */
    private int readWords(long tile, int first) {
        int count = Math.min(DEPTH, layout.paddedColumns() - first);
        MemorySegment.copy(memory, ValueLayout.JAVA_INT, tile * tileBytes + 4L * TILE * encoding.word(first), words, 0,
                encoding.word(count) * TILE);
        return count;
    }

    private int code(int column, int lane) {
        int code = words[encoding.word(column) * TILE + lane] >>> encoding.shift(column) & -1 >>> 32 - encoding.width();
        if (encoding != Encoding.INT6) { return code; }
        return code | (words[Encoding.upperWord(column) * TILE + lane] >>> Encoding.upperShift(column) & 3) << 4;
    }

    private float weight(int column, int lane) {
        int code = code(column, lane);
        float level = switch (encoding) {
            case INT4, INT6 -> code;
            case TABLE4 -> layout.levels()[code];
            case INT8 -> (byte) code;
            case FLOAT8 -> GroupedMatrix.Levels.E4M3.level(code);
            case FLOAT16 -> Float.float16ToFloat((short) code);
            case BFLOAT16 -> Float.intBitsToFloat(code << 16);
            case FLOAT32 -> Float.intBitsToFloat(code);
        };
        return (level - zeros[lane]) * scales[lane] + offsets[lane];
    }

    /** Reads the weights of one row. */
    final void row(long row, float[] values) {
        int lane = (int) (row % TILE);
        for (int column = 0, group = 0; column < layout.columns(); column++) {
            if (column % DEPTH == 0) { readWords(row / TILE, column); }
            if (column == group * layout.group()) { readGroup(row / TILE, group++, lane, lane + 1); }
            values[column] = weight(column % DEPTH, lane);
        }
    }

    /** As {@link QuantisedMatrix.CodeReader#read}. */
    final void codes(long row, byte[] codes, float[] groupScales, float[] leasts) {
        int lane = (int) (row % TILE);
        for (int column = 0; column < layout.columns(); column++) {
            if (column % DEPTH == 0) { readWords(row / TILE, column); }
            codes[column] = (byte) (code(column % DEPTH, lane) - layout.zero());
        }
        for (int group = 0; group < layout.groups(); group++) {
            readGroup(row / TILE, group, lane, lane + 1);
            groupScales[group] = scales[lane];
            if (layout.offsets() != Offsets.NONE) { leasts[group] = offsets[lane] - zeros[lane] * scales[lane]; }
        }
    }

    /** Fills the {@link #panel} from a column on, and returns the number of its columns, with padding. */
    final int widen(long tile, int first) {
        int count = readWords(tile, first);
        for (int from = 0, end; from < count; from = end) {
            int group = (first + from) / layout.group();
            end = layout.scales() == Scales.NONE ? count : Math.min(count, (group + 1) * layout.group() - first);
            readGroup(tile, group, 0, TILE);
            widenGroup(from, end);
        }
        return count;
    }

    /** Widens columns of the panel that have one scale. */
    void widenGroup(int from, int end) {
        for (int column = from; column < end; column++) {
            for (int lane = 0; lane < TILE; lane++) { panel[column * TILE + lane] = weight(column, lane); }
        }
    }

    /**
     * Adds the products of some rows with the panel to their sums. Both arrays have room for {@link #ROWS} rows.
     *
     * @param x [T, padded columns], read from {@code first} on
     * @param sums [T, TILE], written from {@code to} on
     */
    void multiply(float[] x, int first, int rows, int count, float[] sums, int to) {
        for (int row = 0; row < rows; row++) {
            int start = first + row * layout.paddedColumns();
            for (int lane = 0; lane < TILE; lane++) {
                float even = 0;
                float odd = 0;
                for (int i = 0; i < count; i += 2) {
                    even += x[start + i] * panel[i * TILE + lane];
                    odd += x[start + i + 1] * panel[(i + 1) * TILE + lane];
                }
                sums[to + row * TILE + lane] += even + odd;
            }
        }
    }
}
