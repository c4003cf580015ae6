package dev.hone.eval.statistics;

import org.hipparchus.distribution.continuous.TDistribution;
import org.hipparchus.special.Beta;

/** Distribution functions of Student's t and of the binomial distribution. */
public final class Distributions {
    /** Normal quantile of 97.5 %. */
    static final double Z = 1.959963984540054;
    /** With so many degrees of freedom, Student's t is normal. */
    static final double NORMAL = 1e6;

    private Distributions() {}

    /** P(T ≤ t) for the given degrees of freedom. */
    static double student(double t, double degrees) { return new TDistribution(degrees).cumulativeProbability(t); }

    /** The 97.5 % quantile of Student's t. */
    static double studentQuantile(double degrees) {
        return new TDistribution(degrees, 1e-11).inverseCumulativeProbability(0.975);
    }

    /**
     * The share of bootstrap draws below a 95 % interval: 2.5 % for many rows, less for few, because draws have a smaller
     * variance than samples and no tails of Student's t.
     */
    static double tail(int rows) {
        return student(-Math.sqrt(rows / (rows - 1.0)) * studentQuantile(rows - 1.0), NORMAL);
    }

    /** The probability of at least this number of successes in independent trials. */
    public static double atLeast(int successes, int trials, double chance) {
        return successes == 0 ? 1 : Beta.regularizedBeta(chance, successes, trials - successes + 1.0);
    }

    /** The two-sided p value for this number of heads in fair coin tosses. */
    static double fairCoin(int heads, int tosses) {
        return Math.min(1, 2 * atLeast(Math.max(heads, tosses - heads), tosses, 0.5));
    }
}
