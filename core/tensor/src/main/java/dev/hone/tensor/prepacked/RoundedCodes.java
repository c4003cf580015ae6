package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.quantised.QuantisedMatrix.CodeReader;

/**
 * Rounds a dense matrix to 8-bit codes with one scale per group, like GGUF's Q8_0. A weight that is not finite makes the
 * scale of its group not finite.
 */
record RoundedCodes(Reader numbers, int columns, int group) implements CodeReader {
    private static final float MOST = 127;
    /** After 1.5·2²³ is added to a small number, the lowest bits of the sum are the nearest integer. */
    private static final float ROUNDING = 12582912f;

    /** Empty if the rows have no whole groups. */
    static Optional<RoundedCodes> of(Tensor weight) {
        int columns = Math.toIntExact(weight.size(1));
        return IntStream.of(32, 16, 8).filter(group -> columns % group == 0)
                .mapToObj(group -> new RoundedCodes(Reader.of(weight), columns, group)).findFirst();
    }

    @Override public void read(long row, byte[] codes, float[] scales, float[] leasts) {
        float[] values = new float[columns];
        numbers.row(row * columns, values, columns);
        for (int index = 0, from = 0; index < scales.length; index++, from += group) {
            int bits = 0; // as integers, NaN is the largest magnitude
            for (int i = from; i < from + group; i++) {
                bits = Math.max(bits, Float.floatToRawIntBits(values[i]) & Integer.MAX_VALUE);
            }
            scales[index] = Float.intBitsToFloat(bits) / MOST;
            float factor = scales[index] >= Float.MIN_NORMAL ? 1 / scales[index] : 0;
            for (int i = from; i < from + group; i++) {
                codes[i] = (byte) Float.floatToRawIntBits(values[i] * factor + ROUNDING);
            }
        }
    }
}
