package dev.hone.tensor.gguf;

import module java.base;

/**
 * Finds the scale and offset with the smallest error for each group of values: value = scale · code − least.
 *
 * <p>For several ranges it computes the codes, then fits scale and offset to them by weighted least squares. Large
 * values weigh more, because they contribute more to products. All arrays are indexed by group, and the inner loops run
 * over the groups, so that the JIT compiler vectorises them.
 */
final class GroupFit {
    /** Ranges to try on each side of the group's range. The outermost differ from it by one code. */
    private static final int TRIES = 5;
    /** Adding and subtracting this number rounds a float to a whole number. */
    private static final float ROUND = 0x1.8p23f;

    private final boolean offsets;
    /** [values of a group][groups], each less the value of code 0 in its group. */
    private final float[][] values;
    private final float[][] weights;
    private final float[] origins;
    /** The value that is farthest from the origin. */
    private final float[] extremes;
    private final float[] weightSums;
    private final float[] valueSums;
    private final float[] scales;
    private final float[] leasts;
    private final double[] errors;

    GroupFit(GgmlType type, float[] all) {
        int groups = all.length / type.group();
        offsets = type.hasOffsets();
        values = new float[type.group()][groups];
        weights = new float[type.group()][groups];
        origins = new float[groups];
        extremes = new float[groups];
        weightSums = new float[groups];
        valueSums = new float[groups];
        scales = new float[groups];
        leasts = new float[groups];
        errors = new double[groups];
        Arrays.fill(errors, Double.MAX_VALUE);
        for (int group = 0; group < groups; group++) { read(all, group); }
        int highest = type.lowest() + (1 << type.bits()) - 1;
        for (int step = -TRIES; step <= TRIES; step++) {
            attempt((offsets ? highest : type.lowest()) + (float) step / TRIES, type.lowest(), highest);
        }
    }

    /** The scale of each group; at least 0 for types with offsets. */
    float[] scales() { return scales; }

    /** The offset of each group, at least 0. */
    float[] leasts() { return leasts; }

    private void read(float[] all, int group) {
        int at = group * values.length;
        float low = 0;
        float high = all[at];
        float squares = 0;
        for (int i = at; i < at + values.length; i++) {
            low = Math.min(low, all[i]);
            high = Math.max(high, all[i]);
            squares += all[i] * all[i];
        }
        float origin = offsets ? low : 0;
        float typical = (float) Math.sqrt(squares / values.length);
        float weightSum = 0;
        float valueSum = 0;
        for (int i = 0; i < values.length; i++) {
            float weight = typical + Math.abs(all[at + i]);
            values[i][group] = all[at + i] - origin;
            weights[i][group] = weight;
            weightSum += weight;
            valueSum += weight * (all[at + i] - origin);
        }
        origins[group] = origin;
        leasts[group] = -origin;
        extremes[group] = offsets || high > -low ? high - origin : low;
        weightSums[group] = weightSum;
        valueSums[group] = valueSum;
    }

    /** @param farthest the code, before rounding, of each group's extreme value */
    private void attempt(float farthest, int lowest, int highest) {
        int groups = scales.length;
        float[] inverses = new float[groups];
        for (int g = 0; g < groups; g++) { inverses[g] = extremes[g] == 0 ? 0 : farthest / extremes[g]; }
        float[] codes = new float[groups];
        float[] sums = new float[groups];
        float[] squares = new float[groups];
        float[] products = new float[groups];
        for (int i = 0; i < values.length; i++) {
            round(values[i], inverses, lowest, highest, codes);
            add(weights[i], codes, sums);
            add(weights[i], codes, codes, squares);
            add(weights[i], codes, values[i], products);
        }
        for (int g = 0; g < groups; g++) { if (squares[g] > 0) { keepIfBetter(g, sums[g], squares[g], products[g]); } }
    }

    private static void round(float[] values, float[] inverses, float lowest, float highest, float[] codes) {
        for (int g = 0; g < codes.length; g++) {
            float code = values[g] * inverses[g];
            // clamps with absolute values: Math.min and Math.max spend several instructions on NaN and −0
            codes[g] = (Math.abs(code - lowest) - Math.abs(code - highest) + (lowest + highest)) * 0.5f + ROUND - ROUND;
        }
    }

    private static void add(float[] weights, float[] codes, float[] sums) {
        for (int g = 0; g < sums.length; g++) { sums[g] += weights[g] * codes[g]; }
    }

    private static void add(float[] weights, float[] codes, float[] factors, float[] sums) {
        for (int g = 0; g < sums.length; g++) { sums[g] += weights[g] * codes[g] * factors[g]; }
    }

    /** Takes the weighted sums of codes, of their squares and of their products with the values. */
    private void keepIfBetter(int group, double codes, double squares, double products) {
        double spread = weightSums[group] * squares - codes * codes;
        boolean varied = spread > 1e-5 * codes * codes; // more than the rounding of the sums
        double start = offsets && varied
                ? Math.min(-origins[group], (squares * valueSums[group] - codes * products) / spread)
                : 0;
        double scale = (products - start * codes) / squares;
        // the sum of weight · (scale · code + start − value)², without the term that all attempts share
        double error = start * (start * weightSums[group] - 2.0 * valueSums[group]) - scale * scale * squares;
        if (error < errors[group]) {
            errors[group] = error;
            scales[group] = (float) scale;
            leasts[group] = (float) -(origins[group] + start);
        }
    }
}
