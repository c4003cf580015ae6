package dev.hone.eval.statistics;

import module java.base;

/** Distribution functions of Student's t and of the binomial distribution with p = ½. */
final class Distributions {
    /** Normal quantile of 97.5 %. */
    static final double Z = 1.959963984540054;
    private static final double TINY = 1e-300;
    /** With so many degrees of freedom, Student's t is normal. */
    private static final double NORMAL = 1e6;

    private Distributions() {}

    /** P(T ≤ t) for the given degrees of freedom. */
    static double student(double t, double degrees) {
        double tail = beta(degrees / (degrees + t * t), degrees / 2, 0.5) / 2;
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

    /** The two-sided p value for this number of heads in fair coin tosses. */
    static double fairCoin(int heads, int throwsOfIt) {
        double sum = 0;
        double term = -throwsOfIt * Math.log(2);
        for (int k = 0; k <= Math.min(heads, throwsOfIt - heads); k++) {
            sum += Math.exp(term);
            term += Math.log(throwsOfIt - k) - Math.log(k + 1);
        }
        return Math.min(1, 2 * sum);
    }

    /** The regularised incomplete beta function by its continued fraction (Lentz's method). */
    private static double beta(double x, double a, double b) {
        if (x <= 0 || x >= 1) { return x <= 0 ? 0 : 1; }
        if (x > (a + 1) / (a + b + 2)) { return 1 - beta(1 - x, b, a); }
        double front = Math.exp(a * Math.log(x) + b * Math.log(1 - x) - logBeta(a, b)) / a;
        double c = 1;
        double d = 1 / floor(1 - (a + b) * x / (a + 1));
        double fraction = d;
        for (int m = 1; m < 1000; m++) {
            double even = m * (b - m) * x / ((a + 2 * m - 1) * (a + 2 * m));
            d = 1 / floor(1 + even * d);
            c = floor(1 + even / c);
            fraction *= c * d;
            double odd = -(a + m) * (a + b + m) * x / ((a + 2 * m) * (a + 2 * m + 1));
            d = 1 / floor(1 + odd * d);
            c = floor(1 + odd / c);
            fraction *= c * d;
            if (Math.abs(c * d - 1) < 1e-15) { break; }
        }
        return front * fraction;
    }

    private static double floor(double value) { return Math.abs(value) < TINY ? TINY : value; }

    private static double logBeta(double a, double b) { return logGamma(a) + logGamma(b) - logGamma(a + b); }

    /** Stirling's series for x ≥ 10. Smaller arguments are shifted first. */
    private static double logGamma(double given) {
        double x = given;
        double shift = 0;
        while (x < 10) { shift -= Math.log(x++); }
        double square = x * x;
        return shift + (x - 0.5) * Math.log(x) - x + Math.log(2 * Math.PI) / 2 + 1 / (12 * x) - 1 / (360 * x * square)
                + 1 / (1260 * x * square * square) - 1 / (1680 * x * square * square * square);
    }
}
