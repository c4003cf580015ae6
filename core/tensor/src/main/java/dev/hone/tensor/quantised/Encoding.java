package dev.hone.tensor.quantised;

/** How a packed matrix stores a weight. The order is that of {@code products.c}. */
enum Encoding {
    /** Integers from 0 to 15. */
    INT4(4),
    /** Indices of 16 levels. */
    TABLE4(4),
    /** Integers from 0 to 63: two words with the lower four bits, then one with the upper two. */
    INT6(6),
    /** Integers from -128 to 127. */
    INT8(8),
    /** A sign, 4 exponent bits and 3 fraction bits. */
    FLOAT8(8),
    FLOAT16(16),
    BFLOAT16(16),
    FLOAT32(32);

    final int bits;

    Encoding(int bits) { this.bits = bits; }

    /** Whether products of integers can read it. */
    boolean isInteger() { return compareTo(INT8) <= 0; }

    /** The bits of a weight in its first word. */
    int width() { return this == INT6 ? 4 : bits; }

    /** The index of a column's word among those of its row. */
    int word(int column) { return (column >> 4) * (bits >> 1) + ((column & 15) * width() >> 5); }

    /** The lowest bit of a column in its word. Even columns fill the lower half of a word, odd ones the upper. */
    int shift(int column) { return this == FLOAT32 ? 0 : (column & 1) * 16 + ((column >> 1) * width() & 15); }

    /** As {@link #word}, for the upper bits of {@link #INT6}. */
    static int upperWord(int column) { return (column >> 4) * 3 + 2; }

    static int upperShift(int column) { return (column & 1) * 16 + (column & 14); }

    /** The bits of a word that are all set in a NaN or an infinity; 0 for codes. */
    private int exponents() {
        return switch (this) {
            case FLOAT8 -> 0x7f7f7f7f;
            case FLOAT16 -> 0x7c007c00;
            case BFLOAT16 -> 0x7f807f80;
            case FLOAT32 -> 0x7f800000;
            default -> 0;
        };
    }

    /** Whether words hold no NaN and no infinity. Adding 1 to an exponent of all ones carries into the sign. */
    boolean areFinite(int[] words) {
        int mask = exponents();
        if (mask == 0) { return true; }
        int ones = mask & ~(mask << 1);
        int sums = 0;
        for (int word : words) { sums |= (word & mask) + ones; }
        return (sums & ~mask) == 0;
    }
}
