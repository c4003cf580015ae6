package dev.hone.tensor.gguf;

import static java.lang.Float.float16ToFloat;

import module java.base;

/** Decodes GGUF blocks, computed in float32 like ggml. */
final class Blocks {
    /** Codes that share a scale, in most types. */
    static final int GROUP = 32;
    static final byte[] UNEVEN_LEVELS = {-127, -104, -83, -65, -49, -35, -22, -10, 1, 13, 25, 38, 53, 69, 89, 113};
    /** The E2M1 numbers, doubled so that they are whole. */
    static final byte[] FLOAT_LEVELS = {0, 1, 2, 3, 4, 6, 8, 12, 0, -1, -2, -3, -4, -6, -8, -12};
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** A 1 in each byte. Codes are unpacked eight at a time, one in each byte of a long. */
    private static final long ONES = 0x0101010101010101L;

    private Blocks() {}

    /** Decodes whole blocks. */
    static void decode(GgmlType type, byte[] blocks, float[] values) {
        if (type.isQuantised()) {
            int group = type.group();
            byte[] codes = new byte[values.length];
            float[] scales = new float[values.length / group];
            float[] leasts = new float[scales.length];
            unpack(type, blocks, codes, scales, leasts);
            for (int i = 0; i < scales.length; i++) {
                for (int at = i * group; at < (i + 1) * group; at++) { values[at] = scales[i] * codes[at] + leasts[i]; }
            }
            return;
        }
        switch (type) {
            case F32 -> ByteBuffer.wrap(blocks).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(values);
            case F16 -> {
                for (int i = 0; i < values.length; i++) { values[i] = half(blocks, 2 * i); }
            }
            default -> {
                for (int i = 0; i < values.length; i++) {
                    values[i] = Float.intBitsToFloat((short) SHORT.get(blocks, 2 * i) << 16);
                }
            }
        }
    }

    /** Splits whole blocks into codes, scales and offsets: value = scale · code + least. */
    static void unpack(GgmlType type, byte[] blocks, byte[] codes, float[] scales, float[] leasts) {
        int groups = type.count() / type.group();
        for (int at = 0, to = 0; at < blocks.length; at += type.bytes(), to += type.count()) {
            int group = to / type.group();
            switch (type) {
                case Q4_0 -> nibbles(blocks, at + 2, 0, -8, codes, to);
                case Q4_1 -> nibbles(blocks, at + 4, 0, 0, codes, to);
                case Q5_0 -> nibbles(blocks, at + 6, (int) INT.get(blocks, at + 2), -16, codes, to);
                case Q5_1 -> nibbles(blocks, at + 8, (int) INT.get(blocks, at + 4), 0, codes, to);
                case Q8_0 -> System.arraycopy(blocks, at + 2, codes, to, GROUP);
                case Q4_K -> groups(blocks, at + 16, -1, codes, to);
                case Q5_K -> groups(blocks, at + 48, at + 16, codes, to);
                case Q6_K -> sixBits(blocks, at, codes, to);
                case Q2_K -> twoBits(blocks, at + 16, -1, codes, to);
                case Q3_K -> twoBits(blocks, at + 32, at, codes, to);
                case IQ4_NL -> levels(blocks, at + 2, 1, UNEVEN_LEVELS, codes, to);
                case IQ4_XS -> levels(blocks, at + 8, 8, UNEVEN_LEVELS, codes, to);
                case MXFP4 -> levels(blocks, at + 1, 1, FLOAT_LEVELS, codes, to);
                default -> throw new IllegalArgumentException(type + " is not a quantised type");
            }
            for (int i = 0; i < groups; i++) {
                scales[group + i] = scale(type, blocks, at, i);
                leasts[group + i] = switch (type) {
                    case Q4_1, Q5_1 -> half(blocks, at + 2);
                    case Q4_K, Q5_K -> -(half(blocks, at + 2) * least(blocks, at + 4, i));
                    case Q2_K -> -(half(blocks, at + 82) * (blocks[at + i] >> 4 & 15));
                    default -> 0;
                };
            }
        }
    }

    /** The scale of one group of the block that starts at {@code at}. */
    private static float scale(GgmlType type, byte[] blocks, int at, int group) {
        return switch (type) {
            case Q4_K, Q5_K -> half(blocks, at) * scale(blocks, at + 4, group);
            case Q6_K -> half(blocks, at + 208) * blocks[at + 192 + group];
            case Q2_K -> half(blocks, at + 80) * (blocks[at + group] & 15);
            case Q3_K -> half(blocks, at + 108) * signed(blocks[at + 96 + group % 8] >> group / 8 * 4,
                    blocks[at + 104 + group % 4] >> group / 4 * 2);
            case IQ4_XS -> half(blocks, at) * signed(blocks[at + 4 + group / 2] >> group % 2 * 4,
                    blocks[at + 2 + group / 4] >> group % 4 * 2);
            case MXFP4 -> Math.scalb(1f, Byte.toUnsignedInt(blocks[at]) - 128);
            default -> half(blocks, at);
        };
    }

    /** Joins four low and two high bits to a number from −32 to 31. */
    private static int signed(int low, int high) { return (low & 15 | (high & 3) << 4) - 32; }

    /** Each half of 128 codes has 32 bytes with four codes each. A cleared bit at {@code third} subtracts 4. */
    private static void twoBits(byte[] blocks, int at, int third, byte[] codes, int to) {
        for (int row = 0; row < 8; row++) {
            for (int i = 0; i < GROUP; i += 8) {
                long eight = bits(blocks, at + row / 4 * GROUP + i, row % 4 * 2, 3);
                if (third >= 0) { eight = minus(eight | bits(blocks, third + i, row, 1) << 2, 4); }
                LONG.set(codes, to + row * GROUP + i, eight);
            }
        }
    }

    private static void levels(byte[] blocks, int at, int groups, byte[] levels, byte[] codes, int to) {
        for (int group = 0; group < groups; group++) {
            nibbles(blocks, at + group * GROUP / 2, 0, 0, codes, to + group * GROUP);
        }
        for (int i = to; i < to + groups * GROUP; i++) { codes[i] = levels[codes[i]]; }
    }

    private static float half(byte[] blocks, int at) { return float16ToFloat((short) SHORT.get(blocks, at)); }

    /**
     * The low nibbles of 16 bytes are the first 16 codes, the high nibbles the others. {@code fifth} holds a fifth bit
     * for each code.
     */
    private static void nibbles(byte[] blocks, int at, int fifth, int zero, byte[] codes, int to) {
        for (int i = 0; i < GROUP / 2; i++) {
            codes[to + i] = (byte) ((blocks[at + i] & 15 | (fifth >>> i & 1) << 4) + zero);
            codes[to + i + 16] = (byte) ((blocks[at + i] >> 4 & 15 | (fifth >>> i + 16 & 1) << 4) + zero);
        }
    }

    /**
     * The low nibbles of 32 bytes are one group, the high nibbles the next. Bit g of an additional byte is the fifth
     * bit in group g.
     */
    private static void groups(byte[] blocks, int at, int fifth, byte[] codes, int to) {
        for (int group = 0; group < 8; group++) {
            for (int i = 0; i < GROUP; i += 8) {
                long eight = bits(blocks, at + group / 2 * GROUP + i, group % 2 * 4, 15);
                if (fifth >= 0) { eight |= bits(blocks, fifth + i, group, 1) << 4; }
                LONG.set(codes, to + group * GROUP + i, eight);
            }
        }
    }

    /**
     * Reads one of 8 scales, 6 bits each, which share 12 bytes with 8 offsets. The first four are in the low 6 bits of
     * a byte, the others are split.
     */
    private static int scale(byte[] packed, int at, int group) {
        return group < 4 ? packed[at + group] & 63 : packed[at + group + 4] & 15 | (packed[at + group - 4] & 192) >> 2;
    }

    private static int least(byte[] packed, int at, int group) {
        return group < 4
                ? packed[at + group + 4] & 63
                : packed[at + group + 4] >> 4 & 15 | (packed[at + group] & 192) >> 2;
    }

    /** Each half of 128 codes has 64 bytes with the low 4 bits and 32 bytes with the upper 2 bits. */
    private static void sixBits(byte[] blocks, int at, byte[] codes, int to) {
        for (int i = 0; i < 256; i += 8) {
            int half = i / 128;
            int row = i % 128 / 32;
            long low = bits(blocks, at + half * 64 + i % 64, row / 2 * 4, 15);
            long high = bits(blocks, at + 128 + half * 32 + i % 32, row * 2, 3);
            LONG.set(codes, to + i, minus(low | high << 4, 32));
        }
    }

    /** The same bits of eight bytes. */
    private static long bits(byte[] blocks, int at, int shift, int mask) {
        return (long) LONG.get(blocks, at) >>> shift & mask * ONES;
    }

    /** Subtracts a number from eight bytes below 128. The highest bit of each keeps it from borrowing. */
    private static long minus(long eight, int number) { return (eight | ONES << 7) - number * ONES ^ ONES << 7; }
}
