package dev.hone.tensor.gguf;

import static java.lang.Float.floatToFloat16;

import module java.base;

/** Quantises values into GGUF blocks. {@link Blocks} describes their layouts. */
final class BlockEncoder {
    /** The types that Hone writes. */
    static final List<GgmlType> TYPES = List.of(GgmlType.F32, GgmlType.F16, GgmlType.Q8_0, GgmlType.Q5_0, GgmlType.Q5_1,
            GgmlType.Q4_K, GgmlType.Q5_K, GgmlType.Q6_K);
    private static final int GROUP = Blocks.GROUP;
    private static final int GROUPS = 8;
    /** The largest 6-bit scale. */
    private static final int SCALES = 63;

    private BlockEncoder() {}

    /** Encodes values that fill whole blocks. */
    static byte[] encode(GgmlType type, float[] values) {
        ByteBuffer blocks = ByteBuffer.allocate(values.length / type.count() * type.bytes())
                .order(ByteOrder.LITTLE_ENDIAN);
        switch (type) {
            case F32 -> blocks.asFloatBuffer().put(values);
            case F16 -> {
                short[] halves = new short[values.length];
                for (int i = 0; i < halves.length; i++) { halves[i] = floatToFloat16(values[i]); }
                blocks.asShortBuffer().put(halves);
            }
            case Q8_0 -> {
                for (int at = 0; at < values.length; at += GROUP) { eightBits(values, at, blocks); }
            }
            case Q5_0, Q5_1 -> {
                for (int at = 0; at < values.length; at += GROUP) { fiveBits(type, values, at, blocks); }
            }
            case Q4_K, Q5_K -> {
                GroupFit fit = new GroupFit(type, values);
                for (int at = 0; at < values.length; at += type.count()) { withOffsets(type, values, at, fit, blocks); }
            }
            case Q6_K -> {
                GroupFit fit = new GroupFit(type, values);
                for (int at = 0; at < values.length; at += type.count()) { sixBits(values, at, fit, blocks); }
            }
            default -> throw new IllegalArgumentException(type + " can be read but not written");
        }
        return blocks.array();
    }

    private static void eightBits(float[] values, int at, ByteBuffer blocks) {
        int most = 0; // without their signs, floats are ordered like their bits, which compare faster
        for (int i = 0; i < GROUP; i++) {
            most = Math.max(most, Float.floatToRawIntBits(values[at + i]) & Integer.MAX_VALUE);
        }
        float scale = Float.intBitsToFloat(most) / 127;
        float inverse = inverse(scale);
        blocks.putShort(floatToFloat16(scale));
        for (int i = 0; i < GROUP; i++) { blocks.put((byte) rounded(values[at + i] * inverse)); }
    }

    /** Rounds halves away from zero, like C. */
    private static int rounded(float value) { return (int) (value + Math.copySign(0.5f, value)); }

    private static int code(float value, int most) { return Math.max(0, Math.min((int) (value + 0.5f), most)); }

    private static float inverse(float scale) { return scale == 0 ? 0 : 1 / scale; }

    private static float half(float value) { return Float.float16ToFloat(floatToFloat16(value)); }

    /** The value of the largest magnitude, with its sign. */
    private static float extreme(float[] values, int at, int count) {
        float extreme = 0;
        for (int i = at; i < at + count; i++) { if (Math.abs(values[i]) > Math.abs(extreme)) { extreme = values[i]; } }
        return extreme;
    }

    private static void fiveBits(GgmlType type, float[] values, int at, ByteBuffer blocks) {
        float first = extreme(values, at, GROUP); // the value of code 0
        float scale = first / -16;
        if (type.hasOffsets()) {
            float last = first;
            for (int i = at; i < at + GROUP; i++) {
                first = Math.min(first, values[i]);
                last = Math.max(last, values[i]);
            }
            scale = (last - first) / 31;
        }
        blocks.putShort(floatToFloat16(scale));
        if (type.hasOffsets()) { blocks.putShort(floatToFloat16(first)); }
        float inverse = inverse(scale);
        byte[] nibbles = new byte[GROUP / 2];
        int fifth = 0;
        for (int i = 0; i < GROUP; i++) {
            int code = code((values[at + i] - first) * inverse, 31);
            nibbles[i % 16] |= (byte) ((code & 15) << i / 16 * 4);
            fifth |= code >> 4 << i;
        }
        blocks.putInt(fifth).put(nibbles);
    }

    private static void withOffsets(GgmlType type, float[] values, int at, GroupFit fit, ByteBuffer blocks) {
        int first = at / GROUP;
        int most = (1 << type.bits()) - 1;
        float scales = half(extreme(fit.scales(), first, GROUPS) / SCALES);
        float leasts = half(extreme(fit.leasts(), first, GROUPS) / SCALES);
        int[] scale = new int[GROUPS];
        int[] least = new int[GROUPS];
        byte[] nibbles = new byte[GROUPS * GROUP / 2];
        byte[] fifth = new byte[GROUP];
        for (int group = 0; group < GROUPS; group++) {
            scale[group] = code(fit.scales()[first + group] * inverse(scales), SCALES);
            least[group] = code(fit.leasts()[first + group] * inverse(leasts), SCALES);
            float inverse = inverse(scales * scale[group]);
            float offset = leasts * least[group];
            for (int i = 0; i < GROUP; i++) {
                int code = code((values[at + group * GROUP + i] + offset) * inverse, most);
                nibbles[group / 2 * GROUP + i] |= (byte) ((code & 15) << group % 2 * 4);
                fifth[i] |= (byte) (code >> 4 << group);
            }
        }
        blocks.putShort(floatToFloat16(scales)).putShort(floatToFloat16(leasts));
        for (int i = 0; i < 4; i++) { blocks.put((byte) (scale[i] | scale[i + 4] >> 4 << 6)); }
        for (int i = 0; i < 4; i++) { blocks.put((byte) (least[i] | least[i + 4] >> 4 << 6)); }
        for (int i = 4; i < 8; i++) { blocks.put((byte) (scale[i] & 15 | (least[i] & 15) << 4)); }
        if (type == GgmlType.Q5_K) { blocks.put(fifth); }
        blocks.put(nibbles);
    }

    private static void sixBits(float[] values, int at, GroupFit fit, ByteBuffer blocks) {
        float scales = half(extreme(fit.scales(), at / 16, 16) / -128);
        byte[] block = new byte[208];
        for (int group = 0; group < 16; group++) {
            int scale = Math.clamp(rounded(fit.scales()[at / 16 + group] * inverse(scales)), -128, 127);
            block[192 + group] = (byte) scale;
            float inverse = inverse(scales * scale);
            int row = group % 8 / 2;
            int low = group / 8 * 64 + group % 4 * 16;
            int high = 128 + group / 8 * 32 + group % 2 * 16;
            for (int i = 0; i < 16; i++) {
                int code = code(values[at + group * 16 + i] * inverse + 32, 63);
                block[low + i] |= (byte) ((code & 15) << row / 2 * 4);
                block[high + i] |= (byte) (code >> 4 << row * 2);
            }
        }
        blocks.put(block).putShort(floatToFloat16(scales));
    }
}
