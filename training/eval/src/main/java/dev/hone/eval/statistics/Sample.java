package dev.hone.eval.statistics;

import module java.base;
import dev.hone.train.offline.RewardQuality.Interval;

/** Estimates from a sample of questions: mean, standard error and intervals. */
public final class Sample {
    /** By number of events, up to 3. */
    private static final double[] FEWEST = {0, 0.05129329438755058, 0.35536150730937534, 0.8176914476132367};

    private Sample() {}

    public static double mean(double[] values) { return Arrays.stream(values).average().orElse(Double.NaN); }

    /** The standard deviation, with n − 1 in the divisor. */
    public static double deviation(double[] values) {
        double mean = mean(values);
        return Math.sqrt(Arrays.stream(values).map(value -> (value - mean) * (value - mean)).sum()
                / (values.length - 1));
    }

    /** The standard error of the mean. */
    public static double error(double[] values) { return deviation(values) / Math.sqrt(values.length); }

    /**
     * The 95 % interval of the mean. It is Wilson's, scaled to the range and the variance of the values, so that it is also
     * valid if nearly all questions have the same score; there, {@code mean ± t · error} would be far too narrow. Empty if
     * all values are equal and not 0 or 1, because nothing is known about the range then.
     */
    public static Optional<Interval> interval(double[] values) {
        if (values.length == 0) { return Optional.empty(); }
        boolean share = rightOrWrong(values);
        double least = share ? 0 : Arrays.stream(values).min().orElseThrow();
        double range = share ? 1 : Arrays.stream(values).max().orElseThrow() - least;
        if (!(range > 0 && Double.isFinite(range))) { return Optional.empty(); }
        double place = (mean(values) - least) / range;
        if (share) { return Optional.of(share(place, values.length)); }
        // a share with the same variance would come from this number of questions
        double variance = Arrays.stream(values).map(value -> (value - least) / range - place).map(each -> each * each)
                .average().orElseThrow();
        Interval scaled = share(place, values.length * place * (1 - place) / variance,
                Distributions.studentQuantile(values.length - 1));
        return Optional.of(new Interval(least + range * scaled.low(), least + range * scaled.high()));
    }

    /** The 95 % interval of a share; ties may count half. */
    public static Interval share(double share, int count) { return share(share, count, Distributions.Z); }

    /**
     * Wilson's interval, extended for shares near 0 and 1 as Brown, Cai and DasGupta (2001) propose: with up to three hits
     * or misses it would otherwise miss some shares in 14 of 100 samples.
     */
    private static Interval share(double share, double count, double quantile) {
        Interval wilson = Interval.wilson(share, count, quantile);
        return new Interval(Math.clamp(Math.min(wilson.low(), fewest(share * count) / count), 0, 1),
                Math.clamp(Math.max(wilson.high(), 1 - fewest((1 - share) * count) / count), 0, 1));
    }

    /** The lowest mean of a Poisson distribution that gives this number of events or more in 5 % of samples. */
    private static double fewest(double events) {
        int below = (int) events;
        return below >= FEWEST.length - 1
                ? events > FEWEST.length - 1 ? Double.POSITIVE_INFINITY : FEWEST[FEWEST.length - 1]
                : FEWEST[below] + (events - below) * (FEWEST[below + 1] - FEWEST[below]);
    }

    public static boolean rightOrWrong(double[] values) {
        return Arrays.stream(values).allMatch(value -> value == 0 || value == 1);
    }

    static Interval around(double centre, double half) { return new Interval(centre - half, centre + half); }

    /** The value at a quantile of sorted values, with linear interpolation. */
    static double percentile(double[] sorted, double share) {
        double place = share * (sorted.length - 1);
        int below = (int) place;
        double above = sorted[Math.min(below + 1, sorted.length - 1)];
        return sorted[below] + (place - below) * (above - sorted[below]);
    }

    /** The interval from 2.5 to 97.5 % of the values. */
    static Interval middle(double[] values) { return middle(values, 0.025); }

    /** @param tail share of the values on each side that are outside of the interval */
    static Interval middle(double[] values, double tail) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return new Interval(percentile(sorted, tail), percentile(sorted, 1 - tail));
    }
}
