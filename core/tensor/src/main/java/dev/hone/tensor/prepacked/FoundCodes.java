package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.quantised.QuantisedMatrix.CodeReader;

/**
 * Recovers the codes of a dense float32 matrix that was dequantised from at most 8 bits, such as an embedding from a
 * GGUF file. In such a matrix each group consists of exact integer multiples of one scale.
 *
 * @param lost set when a row does not have this form
 */
record FoundCodes(Reader numbers, int columns, int group, AtomicBoolean lost) implements CodeReader {
    /** The largest magnitude of a code, reached only by -128. */
    private static final int MOST = 128;
    /** Smaller codes can be doubled and their scale halved, so the search ends here. */
    private static final int LEAST = 64;
    /** Scales are the product of a float16 and an 8-bit number, so only 19 of the 24 bits are significant. */
    private static final int BEHIND = 5;

    /** Empty if the first row does not have this form. */
    static Optional<FoundCodes> of(Tensor weight) {
        int columns = Math.toIntExact(weight.size(1));
        return IntStream.of(32, 16).filter(group -> columns % group == 0)
                .mapToObj(group -> new FoundCodes(Reader.of(weight), columns, group, new AtomicBoolean()))
                .filter(FoundCodes::begins).findFirst();
    }

    private boolean begins() {
        read(0, new byte[columns], new float[columns / group], new float[0]);
        return !lost.get();
    }

    @Override public void read(long row, byte[] codes, float[] scales, float[] leasts) {
        float[] values = new float[columns];
        numbers.row(row * columns, values, columns);
        for (int i = 0; i < scales.length && !lost.get(); i++) {
            scales[i] = scale(values, i * group, codes);
            if (Float.isNaN(scales[i])) { lost.set(true); }
        }
    }

    /** @return NaN if no scale reproduces the group exactly */
    private float scale(float[] values, int from, byte[] codes) {
        float largest = 0;
        for (int i = from; i < from + group; i++) { largest = Math.max(largest, Math.abs(values[i])); }
        if (largest == 0) { return 0; }
        for (int code = MOST; code >= LEAST; code--) {
            int bits = Float.floatToRawIntBits(largest / code) + (1 << BEHIND - 1);
            float scale = Float.intBitsToFloat(bits >> BEHIND << BEHIND);
            if (encode(values, from, scale, codes)) { return scale; }
        }
        return Float.NaN;
    }

    private boolean encode(float[] values, int from, float scale, byte[] codes) {
        for (int i = from; i < from + group; i++) {
            float code = (float) Math.rint(values[i] / scale);
            if (code * scale != values[i] || code != (byte) code) { return false; }
            codes[i] = (byte) code;
        }
        return true;
    }
}
