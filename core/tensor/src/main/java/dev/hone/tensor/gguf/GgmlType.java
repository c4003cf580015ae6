package dev.hone.tensor.gguf;

import module java.base;

/**
 * The element type of a GGUF tensor: plain numbers or blocks of codes with scales. A row consists of whole blocks.
 *
 * @see <a href="https://github.com/ggml-org/ggml/blob/master/docs/gguf.md">the format</a>
 */
public enum GgmlType {
    F32(0, 1, 4),
    F16(1, 1, 2),
    BF16(30, 1, 2),
    /** 4 bits, one scale per 32 values. */
    Q4_0(2, 32, 18),
    /** 4 bits, one scale and one offset per 32 values. */
    Q4_1(3, 32, 20),
    /** 5 bits, one scale per 32 values. */
    Q5_0(6, 32, 22),
    /** 5 bits, one scale and one offset per 32 values. */
    Q5_1(7, 32, 24),
    /** 8 bits, one scale per 32 values. */
    Q8_0(8, 32, 34),
    /** 4 bits, a 6-bit scale and a 6-bit offset per 32 values; these are scaled per 256 values. */
    Q4_K(12, 256, 144),
    /** As Q4_K with 5 bits. */
    Q5_K(13, 256, 176),
    /** 6 bits, an 8-bit scale per 16 values; the scales are scaled per 256 values. */
    Q6_K(14, 256, 210),
    /** 2 bits, a 4-bit scale and a 4-bit offset per 16 values; these are scaled per 256 values. */
    Q2_K(10, 256, 84),
    /** 3 bits, a 6-bit scale per 16 values; the scales are scaled per 256 values. */
    Q3_K(11, 256, 110),
    /** 4 bits that select one of 16 uneven {@linkplain #levels levels}, one scale per 32 values. */
    IQ4_NL(20, 32, 18),
    /** The levels of IQ4_NL, a 6-bit scale per 32 values; the scales are scaled per 256 values. */
    IQ4_XS(23, 256, 136),
    /** 4-bit floating-point numbers, one power of two per 32 values. */
    MXFP4(39, 32, 17);

    /** Names of unsupported types, for error messages. */
    private static final Map<Integer, String> OTHERS = Map.ofEntries(Map.entry(9, "Q8_1"),
            Map.entry(15, "Q8_K"), Map.entry(16, "IQ2_XXS"), Map.entry(17, "IQ2_XS"),
            Map.entry(18, "IQ3_XXS"), Map.entry(19, "IQ1_S"), Map.entry(21, "IQ3_S"),
            Map.entry(22, "IQ2_S"), Map.entry(24, "I8"), Map.entry(25, "I16"),
            Map.entry(26, "I32"), Map.entry(27, "I64"), Map.entry(28, "F64"), Map.entry(29, "IQ1_M"),
            Map.entry(34, "TQ1_0"), Map.entry(35, "TQ2_0"));

    private final int id;
    private final int count;
    private final int bytes;

    GgmlType(int id, int count, int bytes) {
        this.id = id;
        this.count = count;
        this.bytes = bytes;
    }

    /** The type number in a file. */
    public int id() { return id; }

    /** Values per block. */
    public int count() { return count; }

    /** Bytes per block. */
    public int bytes() { return bytes; }

    /** Whether values are stored as codes with scales. */
    public boolean isQuantised() { return count > 1; }

    /** Number of values that share a scale and an offset, for quantised types. */
    public int group() { return this == Q2_K || this == Q3_K || this == Q6_K ? 16 : Blocks.GROUP; }

    /** Bits that a block stores for each value, without scales and offsets. */
    public int bits() {
        return switch (this) {
            case Q2_K -> 2;
            case Q3_K -> 3;
            case Q4_0, Q4_1, Q4_K, IQ4_NL, IQ4_XS, MXFP4 -> 4;
            case Q5_0, Q5_1, Q5_K -> 5;
            case Q6_K -> 6;
            case Q8_0 -> 8;
            case F16, BF16 -> 16;
            case F32 -> 32;
        };
    }

    /** Whether each group has an offset beside its scale. */
    public boolean hasOffsets() {
        return this == Q2_K || this == Q4_1 || this == Q4_K || this == Q5_1 || this == Q5_K;
    }

    /** The smallest code of a quantised type. */
    public int lowest() {
        return switch (this) {
            case IQ4_NL, IQ4_XS -> -127;
            case MXFP4 -> -12;
            default -> hasOffsets() ? 0 : -(1 << bits() - 1);
        };
    }

    /** The 16 codes from which the stored bits select; empty if the type's codes are consecutive numbers. */
    public byte[] levels() {
        return switch (this) {
            case IQ4_NL, IQ4_XS -> Blocks.UNEVEN_LEVELS.clone();
            case MXFP4 -> Blocks.FLOAT_LEVELS.clone();
            default -> new byte[0];
        };
    }

    /**
     * Splits whole blocks of a quantised type into codes, scales and offsets: value = scale · code + least.
     *
     * @param scales one per group
     * @param leasts one offset per group; unused by some types
     */
    public void unpack(byte[] blocks, byte[] codes, float[] scales, float[] leasts) {
        Blocks.unpack(this, blocks, codes, scales, leasts);
    }

    /** Decodes whole blocks. */
    public void decode(byte[] blocks, float[] values) { Blocks.decode(this, blocks, values); }

    static Optional<GgmlType> of(int id) { return Stream.of(values()).filter(type -> type.id == id).findFirst(); }

    static String name(int id) {
        return of(id).map(GgmlType::name).orElseGet(() -> OTHERS.getOrDefault(id, "of number " + id));
    }
}
