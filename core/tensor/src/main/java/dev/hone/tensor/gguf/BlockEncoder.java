package dev.hone.tensor.gguf;

import static java.lang.Float.floatToFloat16;

import module java.base;

/** Quantises values into GGUF blocks, in the types that Hone writes: F32, F16, Q8_0 and Q4_K. */
final class BlockEncoder {
    private static final int GROUP = Blocks.GROUP;
    private static final int GROUPS = 8;
    /** Largest 4-bit code and largest 6-bit scale. */
    private static final int CODES = 15;
    private static final int SCALES = 63;
    /** Additional scales to try for each group, in steps of a tenth of a code. */
    private static final int TRIES = 20;

    private BlockEncoder() {}

    static boolean writes(GgmlType type) {
        return Set.of(GgmlType.F32, GgmlType.F16, GgmlType.Q8_0, GgmlType.Q4_K).contains(type);
    }

    /** Encodes values that fill whole blocks. */
    static byte[] encode(GgmlType type, float[] values) {
        ByteBuffer blocks = ByteBuffer.allocate(values.length / type.count() * type.bytes())
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < values.length; at += type.count()) {
            switch (type) {
                case F32 -> blocks.putFloat(values[at]);
                case F16 -> blocks.putShort(floatToFloat16(values[at]));
                case Q8_0 -> eightBits(values, at, blocks);
                case Q4_K -> fourBits(values, at, blocks);
                default -> throw new IllegalArgumentException(type + " can be read but not written");
            }
        }
        return blocks.array();
    }

    private static void eightBits(float[] values, int at, ByteBuffer blocks) {
        float most = 0;
        for (int i = 0; i < GROUP; i++) { most = Math.max(most, Math.abs(values[at + i])); }
        float scale = most / 127;
        float inverse = scale == 0 ? 0 : 1 / scale;
        blocks.putShort(floatToFloat16(scale));
        for (int i = 0; i < GROUP; i++) { blocks.put((byte) rounded(values[at + i] * inverse)); }
    }

    /** Rounds halves away from zero, like C. */
    private static int rounded(float value) { return (int) (value + Math.copySign(0.5f, value)); }

    private static int code(float value, int most) { return Math.clamp(rounded(value), 0, most); }

    /** Parameters of a group: value = scale · code − least. Both are at least 0. */
    private record Line(float scale, float least, double error) {}

    private static void fourBits(float[] values, int at, ByteBuffer blocks) {
        Line[] lines = new Line[GROUPS];
        for (int group = 0; group < GROUPS; group++) { lines[group] = line(values, at + group * GROUP); }
        float scales = half((float) Stream.of(lines).mapToDouble(Line::scale).max().orElse(0) / SCALES);
        float leasts = half((float) Stream.of(lines).mapToDouble(Line::least).max().orElse(0) / SCALES);
        int[] scale = new int[GROUPS];
        int[] least = new int[GROUPS];
        byte[] codes = new byte[GROUPS * GROUP / 2];
        for (int group = 0; group < GROUPS; group++) {
            scale[group] = scales == 0 ? 0 : code(lines[group].scale() / scales, SCALES);
            least[group] = leasts == 0 ? 0 : code(lines[group].least() / leasts, SCALES);
            float step = scales * scale[group];
            for (int i = 0; i < GROUP && step > 0; i++) {
                int code = code((values[at + group * GROUP + i] + leasts * least[group]) / step, CODES);
                codes[group / 2 * GROUP + i] |= (byte) (code << group % 2 * 4);
            }
        }
        blocks.putShort(floatToFloat16(scales)).putShort(floatToFloat16(leasts));
        for (int i = 0; i < 4; i++) { blocks.put((byte) (scale[i] | scale[i + 4] >> 4 << 6)); }
        for (int i = 0; i < 4; i++) { blocks.put((byte) (least[i] | least[i + 4] >> 4 << 6)); }
        for (int i = 4; i < 8; i++) { blocks.put((byte) (scale[i] & 15 | (least[i] & 15) << 4)); }
        blocks.put(codes);
    }

    private static float half(float value) { return Float.float16ToFloat(floatToFloat16(value)); }

    /**
     * Finds the scale and offset with the smallest error for a group. For several ranges it computes the codes, then
     * fits scale and offset to them by weighted least squares. Large values weigh more, because they contribute more to
     * products.
     */
    private static Line line(float[] values, int at) {
        float low = 0;
        float high = values[at];
        double square = 0;
        for (int i = 0; i < GROUP; i++) {
            low = Math.min(low, values[at + i]);
            high = Math.max(high, values[at + i]);
            square += values[at + i] * values[at + i];
        }
        if (high <= low) { return new Line(0, -low, 0); }
        float typical = (float) Math.sqrt(square / GROUP);
        Line best = new Line((high - low) / CODES, -low, Double.MAX_VALUE);
        for (int attempt = 0; attempt <= TRIES; attempt++) {
            Line line = fitted(values, at, (CODES - 1 + attempt * 0.1f) / (high - low), -low, typical);
            if (line.error() < best.error()) { best = line; }
        }
        return best;
    }

    /** @param inverse reciprocal of the scale that determines the codes */
    private static Line fitted(float[] values, int at, float inverse, float least, float typical) {
        double weights = 0;
        double codes = 0;
        double squares = 0;
        double sum = 0;
        double products = 0;
        double all = 0;
        for (int i = 0; i < GROUP; i++) {
            float value = values[at + i];
            float weight = typical + Math.abs(value);
            int code = Math.min(CODES, (int) ((value + least) * inverse + 0.5f));
            weights += weight;
            codes += weight * code;
            squares += weight * code * code;
            sum += weight * value;
            products += weight * code * value;
            all += weight * value * value;
        }
        double spread = weights * squares - codes * codes;
        double scale = spread > 0 ? (weights * products - sum * codes) / spread : 0;
        double start = spread > 0 ? (squares * sum - codes * products) / spread : 0;
        if (start > 0 || spread <= 0) {
            start = 0;
            scale = squares > 0 ? products / squares : 0;
        }
        // the sum of weight · (scale · code + start - value)², expanded
        double error = all + scale * scale * squares + start * start * weights
                + 2 * (scale * start * codes - scale * products - start * sum);
        return new Line((float) Math.max(0, scale), (float) -start, error);
    }
}
