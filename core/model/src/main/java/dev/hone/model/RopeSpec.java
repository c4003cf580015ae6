package dev.hone.model;

import module java.base;

/**
 * Rotary positions (arXiv 2104.09864): the rotation angle per position for each pair of a head's columns.
 *
 * @param base θ
 * @param columns R, the number of rotated columns at the start of each head
 * @param adjacent whether the pairs are (2i, 2i + 1); else (i, i + R/2)
 * @param scaling adapts the angles to contexts longer than in pre-training
 */
public record RopeSpec(double base, int columns, boolean adjacent, Scaling scaling) {
    /** A method that adapts the angles to long contexts. */
    public sealed interface Scaling permits Linear, Dynamic, Llama3, Yarn, LongRope, Proportional {}

    /** Divides every position by a factor (arXiv 2306.15595); 1 = unchanged. */
    public record Linear(double factor) implements Scaling {}

    /** NTK-aware scaling: for sequences longer than the window, the base grows with the length and the factor. */
    public record Dynamic(double factor, int window) implements Scaling {}

    /**
     * Llama 3.1: divides low frequencies by the factor, keeps high frequencies, and interpolates between them.
     *
     * @param lowFrequency upper limit of the low frequencies, in rotations per window
     * @param highFrequency lower limit of the high frequencies, in rotations per window
     */
    public record Llama3(double factor, double lowFrequency, double highFrequency, int window) implements Scaling {}

    /**
     * YaRN (arXiv 2309.00071): divides low frequencies by the factor, keeps high frequencies, and interpolates linearly
     * between them.
     *
     * @param fast lower limit of the high frequencies, in rotations per window
     * @param slow upper limit of the low frequencies, in rotations per window
     * @param whole whether the limits are rounded to whole pairs
     * @param length multiplies the rotated queries and keys
     */
    public record Yarn(double factor, double fast, double slow, int window, boolean whole,
            double length) implements Scaling {}

    /**
     * LongRoPE (arXiv 2402.13753): a divisor for each pair, with a second set for sequences longer than the window.
     *
     * @param length multiplies the rotated queries and keys
     */
    public record LongRope(List<Double> within, List<Double> beyond, int window, double length) implements Scaling {}

    /** Rotates only the first pairs of a whole head, and divides their positions by a factor (Gemma 4). */
    public record Proportional(int pairs, double factor) implements Scaling {}

    public boolean dependsOnLength(int length) {
        return switch (scaling) {
            case Dynamic dynamic -> length > dynamic.window();
            case LongRope rope -> length > rope.window();
            default -> false;
        };
    }

    /** Factor on the cosines and sines. */
    public double length() {
        return switch (scaling) {
            case Yarn yarn -> yarn.length();
            case LongRope rope -> rope.length();
            default -> 1;
        };
    }

    /** The angles in radians per position of the R/2 pairs, for a sequence of the given length. */
    public double[] frequencies(int length) {
        double theta = base;
        if (dependsOnLength(length) && scaling instanceof Dynamic dynamic) {
            double ratio = dynamic.factor() * length / dynamic.window() - (dynamic.factor() - 1);
            theta = base * Math.pow(ratio, columns / (columns - 2.0));
        }
        double[] frequencies = new double[columns / 2];
        for (int i = 0; i < frequencies.length; i++) {
            double frequency = Math.pow(theta, -2.0 * i / columns);
            frequencies[i] = switch (scaling) {
                case Dynamic dynamic -> frequency;
                case Linear(double factor) -> frequency / factor;
                case Proportional(int pairs, double factor) -> i < pairs ? frequency / factor : 0;
                case Llama3 llama -> llama3(llama, frequency);
                case Yarn yarn -> yarn(yarn, frequency, i);
                case LongRope rope -> frequency / (dependsOnLength(length) ? rope.beyond() : rope.within()).get(i);
            };
        }
        return frequencies;
    }

    private static double llama3(Llama3 llama, double frequency) {
        double turns = llama.window() * frequency / (2 * Math.PI);
        if (turns < llama.lowFrequency()) { return frequency / llama.factor(); }
        if (turns > llama.highFrequency()) { return frequency; }
        double blend = (turns - llama.lowFrequency()) / (llama.highFrequency() - llama.lowFrequency());
        return (1 - blend) * frequency / llama.factor() + blend * frequency;
    }

    private double yarn(Yarn rule, double frequency, int pair) {
        double low = pairTurning(rule.fast(), rule.window());
        double high = pairTurning(rule.slow(), rule.window());
        low = Math.max(0, rule.whole() ? Math.floor(low) : low);
        high = Math.min(columns - 1.0, rule.whole() ? Math.ceil(high) : high);
        double divided = Math.clamp((pair - low) / (high == low ? 0.001 : high - low), 0, 1);
        return frequency * (1 - divided) + frequency / rule.factor() * divided;
    }

    /** The fractional index of the pair that makes the given number of rotations within the window. */
    private double pairTurning(double turns, int window) {
        return columns * Math.log(window / (turns * 2 * Math.PI)) / (2 * Math.log(base));
    }
}
