package dev.hone.tensor.quantised;

import module java.base;

/**
 * The memory of a {@link PackedMatrix}, which is the same on every processor: weight = (level − zero) · scale + offset.
 * Rows form tiles of 16. A tile holds its codes, scales, offsets and factors one after the other. In each of these
 * sections the entries of the 16 rows alternate, so that the lanes of a vector are rows. Codes alternate in words of 32
 * bits.
 *
 * @param group the columns that share a scale, a multiple of {@link #UNIT}
 * @param zero the code of the level 0, unless there are offsets
 * @param levels of {@link Encoding#TABLE4}; empty for the other encodings
 */
record PackedLayout(Encoding encoding, int rows, int columns, int group, int zero, Scales scales, Offsets offsets,
        float[] levels) {
    static final int TILE = 16;
    /** The columns that fill whole words in every encoding. */
    static final int UNIT = 16;
    /** The columns that share the factors of {@link Scales#BYTE}. */
    static final int SPAN = 256;
    /** Uneven levels get 13 bits and the inputs 14, so that a sum of 64 products fits into 32 bits. */
    private static final int MOST_LEVEL = 4095;
    private static final int MOST_WITH_LEVELS = 8191;

    /** The type of the scales, in the order of {@code products.c}. */
    enum Scales {
        NONE(0),
        FLOAT32(4),
        FLOAT16(2),
        BFLOAT16(2),
        /** Signed bytes times a factor in float16. Scales and offsets have separate factors. */
        BYTE(1);

        final int bytes;

        Scales(int bytes) { this.bytes = bytes; }
    }

    /** The kinds of offsets of a group, in the order of {@code products.c}. */
    enum Offsets {
        NONE,
        /** A number of the scales' type. */
        ADDED,
        /** The code of the level 0, a signed byte. */
        ZERO_POINTS
    }

    /** A layout without zeros, offsets and levels. */
    static PackedLayout symmetric(Encoding encoding, long rows, long columns, int group, Scales scales) {
        return new PackedLayout(encoding, Math.toIntExact(rows), Math.toIntExact(columns), group, 0, scales,
                Offsets.NONE, new float[0]);
    }

    static int padded(long count) { return Math.toIntExact(Math.ceilDiv(count, UNIT) * UNIT); }

    int paddedColumns() { return padded(columns); }

    int tiles() { return Math.ceilDiv(rows, TILE); }

    int groups() { return Math.ceilDiv(columns, group); }

    /** The words of codes in a row. */
    int words() { return paddedColumns() / UNIT * (encoding.bits / 2); }

    int scalesAt() { return Math.multiplyExact(words(), TILE * Integer.BYTES); }

    int offsetsAt() { return scalesAt() + groups() * TILE * scales.bytes; }

    int factorsAt() {
        return offsetsAt()
                + groups() * TILE * (offsets == Offsets.NONE ? 0 : offsets == Offsets.ADDED ? scales.bytes : 1);
    }

    /** The position of a factor in a tile. */
    int factorAt(int span, boolean ofOffsets, int lane) {
        return factorsAt() + ((2 * span + (ofOffsets ? 1 : 0)) * TILE + lane) * Short.BYTES;
    }

    int spans() { return scales == Scales.BYTE ? columns / SPAN : 0; }

    /** Whole cache lines. */
    int tileBytes() { return Math.ceilDiv(factorAt(spans(), false, 0), 64) * 64; }

    /** The inputs that an integer product rounds with one factor: 16, 32 or 64. */
    int step() { return Integer.lowestOneBit(group | paddedColumns() | 64); }

    /** The largest magnitude of a rounded input. */
    int mostInput() { return hasExactLevels() ? Short.MAX_VALUE : MOST_WITH_LEVELS; }

    /** Whether the levels are multiples of a half. Otherwise they are between -1 and 1. */
    private boolean hasExactLevels() {
        for (float level : levels) { if (2 * level != Math.rint(2 * level)) { return false; } }
        return true;
    }

    /** The structure {@code Matrix} of {@code products.c}, in native memory. */
    MemorySegment structure() {
        long[] numbers = {encoding.ordinal(), encoding.bits, rows, paddedColumns(), group, step(), zero,
                scales.ordinal(), offsets.ordinal(), tileBytes(), scalesAt(), offsetsAt(), factorsAt()};
        float[] table = Arrays.copyOf(levels, 16);
        int factor = hasExactLevels() ? 2 : MOST_LEVEL;
        ByteBuffer bytes = ByteBuffer.allocate((numbers.length + 1) * Long.BYTES + 3 * 64)
                .order(ByteOrder.nativeOrder());
        for (long number : numbers) { bytes.putLong(number); }
        for (float level : table) { bytes.putFloat(level); }
        for (int i = 0; i < 2 * 64; i++) {
            bytes.put((byte) (Math.round(table[i % 16] * factor) >> i / 64 * Byte.SIZE));
        }
        return Arena.ofAuto().allocate(bytes.capacity(), Long.BYTES)
                .copyFrom(MemorySegment.ofArray(bytes.putFloat(1f / factor).array()));
    }
}
