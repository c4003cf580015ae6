package dev.hone.tensor.gguf;

import static java.lang.Float.float16ToFloat;

import module java.base;

/** Decodes GGUF blocks, computed in float32 like ggml. */
final class Blocks {
    /** Codes that share a scale, in all types except Q6_K. */
    static final int GROUP = 32;
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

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
        for (int at = 0, to = 0; at < blocks.length; at += type.bytes(), to++) {
            values[to] = switch (type) {
                case F32 -> Float.intBitsToFloat((int) INT.get(blocks, at));
                case F16 -> half(blocks, at);
                default -> Float.intBitsToFloat((short) SHORT.get(blocks, at) << 16);
            };
        }
    }

    /** Splits whole blocks into codes, scales and offsets: value = scale · code + least. */
    static void unpack(GgmlType type, byte[] blocks, byte[] codes, float[] scales, float[] leasts) {
        for (int at = 0, to = 0,
                group = 0; at < blocks.length; at += type.bytes(), to += type.count(), group = to / type.group()) {
            switch (type) {
                case Q4_0 -> nibbles(blocks, at + 2, 0, -8, codes, to);
                case Q4_1 -> nibbles(blocks, at + 4, 0, 0, codes, to);
                case Q5_0 -> nibbles(blocks, at + 6, (int) INT.get(blocks, at + 2), -16, codes, to);
                case Q5_1 -> nibbles(blocks, at + 8, (int) INT.get(blocks, at + 4), 0, codes, to);
                case Q8_0 -> System.arraycopy(blocks, at + 2, codes, to, GROUP);
                case Q4_K -> groups(blocks, at + 16, -1, codes, to);
                case Q5_K -> groups(blocks, at + 48, at + 16, codes, to);
                case Q6_K -> sixBits(blocks, at, codes, to);
                default -> throw new IllegalArgumentException(type + " is not a quantised type");
            }
            switch (type) {
                case Q4_K, Q5_K -> {
                    for (int i = 0; i < 8; i++) {
                        scales[group + i] = half(blocks, at) * scale(blocks, at + 4, i);
                        leasts[group + i] = -(half(blocks, at + 2) * least(blocks, at + 4, i));
                    }
                }
                case Q6_K -> {
                    for (int i = 0; i < 16; i++) { scales[group + i] = half(blocks, at + 208) * blocks[at + 192 + i]; }
                }
                default -> {
                    scales[group] = half(blocks, at);
                    leasts[group] = type == GgmlType.Q4_1 || type == GgmlType.Q5_1 ? half(blocks, at + 2) : 0;
                }
            }
        }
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
            for (int i = 0; i < GROUP; i++) {
                int code = blocks[at + group / 2 * GROUP + i] >> group % 2 * 4 & 15;
                if (fifth >= 0) { code |= (blocks[fifth + i] >> group & 1) << 4; }
                codes[to + group * GROUP + i] = (byte) code;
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
        for (int i = 0; i < 256; i++) {
            int half = i / 128;
            int row = i % 128 / 32;
            int low = blocks[at + half * 64 + i % 64] >> row / 2 * 4 & 15;
            int high = blocks[at + 128 + half * 32 + i % 32] >> row * 2 & 3;
            codes[to + i] = (byte) ((low | high << 4) - 32);
        }
    }
}
