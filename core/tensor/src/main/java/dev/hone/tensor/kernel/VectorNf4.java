package dev.hone.tensor.kernel;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.INTS;
import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.quantised.CodeBook;
import dev.hone.tensor.quantised.Nf4Matrix;

/** Quantises to NF4 with the Vector API. */
final class VectorNf4 {
    private static final float[] MIDDLES = CodeBook.NF4.middles();

    private VectorNf4() {}

    /** Implements {@link Nf4Matrix.Encoder} with the Vector API. */
    static byte[] encode(Tensor flat, long first, int count, int block, float[] scales) {
        if (!Lines.supports(flat)) { return Nf4Matrix.encode(flat, first, count, block, scales); }
        float[] values = new float[Math.ceilDiv(count, block) * block]; // a short last block ends in zeros
        Reader.of(flat).row(first, values, count);
        byte[] packed = new byte[values.length / 2];
        int[] codes = new int[block];
        for (int from = 0; from < values.length; from += block) {
            float largest = largest(values, from, block);
            scales[Math.toIntExact((first + from) / block)] = largest;
            encode(values, from, largest == 0 ? 1 : largest, codes);
            for (int i = 0; i < block; i += 2) { packed[(from + i) / 2] = (byte) (codes[i] << 4 | codes[i + 1]); }
        }
        if (count % 2 == 1) { packed[count / 2] &= (byte) 0xf0; }
        return packed;
    }

    /**
     * Returns the largest magnitude. Compares the bits without the sign, which have the same order as magnitudes, with
     * infinity and NaN at the top.
     */
    private static float largest(float[] values, int from, int count) {
        IntVector most = IntVector.zero(INTS);
        for (int i = from; i < from + count; i += LANES) {
            most = most.max(at(values, i).reinterpretAsInts().and(Integer.MAX_VALUE));
        }
        return Float.intBitsToFloat(most.reduceLanes(VectorOperators.MAX));
    }

    private static void encode(float[] values, int from, float divisor, int[] codes) {
        for (int i = 0; i < codes.length; i += LANES) {
            FloatVector value = at(values, from + i).div(divisor);
            IntVector code = IntVector.zero(INTS);
            for (float middle : MIDDLES) { code = code.add(1, value.compare(VectorOperators.GT, middle).cast(INTS)); }
            code.intoArray(codes, i);
        }
    }

    private static FloatVector at(float[] values, int index) { return FloatVector.fromArray(FLOATS, values, index); }
}
