package dev.hone.tensor.quantised;

import module java.base;

/** A sorted list of levels for quantisation. A code is an index into the list. */
public final class CodeBook {
    /** NormalFloat: quantiles of the normal distribution, scaled into [-1, 1] (arXiv 2305.14314, appendix E). */
    public static final CodeBook NF4 = new CodeBook(0, -1.0f, -0.6961928009986877f, -0.5250730514526367f,
            -0.39491748809814453f, -0.28444138169288635f, -0.18477343022823334f, -0.09105003625154495f, 0.0f,
            0.07958029955625534f, 0.16093020141124725f, 0.24611230194568634f, 0.33791524171829224f,
            0.44070982933044434f, 0.5626170039176941f, 0.7229568362236023f, 1.0f);
    /** 8-bit dynamic numbers of both signs, from -0.993 to 1. */
    public static final CodeBook SIGNED = new CodeBook(0, dynamic(true));
    /**
     * 8-bit dynamic numbers from 0 to 1, with finer steps than {@link #SIGNED}. Positive numbers never round to 0,
     * because the result is used as a divisor.
     */
    public static final CodeBook UNSIGNED = new CodeBook(1, dynamic(false));

    private static final int KEY_SHIFT = 16;

    private final float[] levels;
    /** Midpoints: a number above {@code middles[i]} is nearer to level i+1. */
    private final float[] middles;
    /** The first possible code for each combination of sign, exponent and upper seven mantissa bits. */
    private final byte[] first = new byte[1 << KEY_SHIFT];
    private final int least;

    private CodeBook(int least, float... levels) {
        this.least = least;
        this.levels = levels;
        this.middles = new float[levels.length - 1];
        for (int code = 0; code < middles.length; code++) {
            middles[code] = (float) (((double) levels[code] + levels[code + 1]) / 2);
        }
        for (int key = 0; key < first.length; key++) {
            boolean negative = key >= 1 << (KEY_SHIFT - 1);
            float smallest = Float.intBitsToFloat(key << KEY_SHIFT | (negative ? 0xffff : 0));
            int place = Arrays.binarySearch(middles, Float.isNaN(smallest) ? 0 : smallest);
            first[key] = (byte) (place >= 0 ? place : -place - 1);
        }
    }

    /**
     * Dynamic numbers (arXiv 1511.04561, as used in arXiv 2110.02861): seven powers of ten, with finer steps in the
     * larger ones. Large numbers keep two digits, and numbers a million times smaller are still represented.
     */
    private static float[] dynamic(boolean signed) {
        float[] levels = new float[256];
        int count = 2;
        levels[1] = 1;
        for (int power = 0; power < 7; power++) {
            int steps = 1 << (signed ? power : power + 1);
            for (int step = 0; step < steps; step++) {
                float level = (float) (Math.pow(10, power - 6) * (0.1 + 0.9 * (step + 0.5) / steps));
                levels[count++] = level;
                if (signed) { levels[count++] = -level; }
            }
        }
        Arrays.sort(levels);
        return levels;
    }

    public float[] levels() { return levels.clone(); }

    /** The midpoints between neighbouring levels. */
    public float[] middles() { return middles.clone(); }

    /** The smallest code of a number other than 0. */
    public int least() { return least; }

    /** The code of the nearest level. */
    public byte encode(float x) {
        int code = first[Float.floatToRawIntBits(x) >>> KEY_SHIFT] & 0xff;
        while (code < middles.length && x > middles[code]) { code++; }
        return (byte) (x == 0 ? code : Math.max(code, least));
    }

    public float decode(byte code) { return levels[code & 0xff]; }
}
