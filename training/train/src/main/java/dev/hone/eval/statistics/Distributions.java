package dev.hone.eval.statistics;

import org.hipparchus.special.Beta;

/** Distribution functions of Student's t and of the binomial distribution. */
public final class Distributions {
    /** Normal quantile of 97.5 %. */
    static final double Z = 1.959963984540054;
    /** With so many degrees of freedom, Student's t is normal. */
    static final double NORMAL = 1e6;

    private Distributions() {}

    /** P(T ≤ t) for the given degrees of freedom. */
    static double student(double t, double degrees) {
        double tail = Beta.regularizedBeta(degrees / (degrees + t * t), degrees / 2, 0.5) / 2;
        return t > 0 ? 1 - tail : tail;
    }

    /** The 97.5 % quantile of Student's t. */
    static double studentQuantile(double degrees) {
        double low = 1.9;
        double high = 13; // the quantile is 12.7 for one degree of freedom
        while (high - low > 1e-10) {
            double middle = (low + high) / 2;
            if (student(middle, degrees) < 0.975) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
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
