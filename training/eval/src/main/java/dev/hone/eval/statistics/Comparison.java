package dev.hone.eval.statistics;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.train.offline.RewardQuality.Interval;

/**
 * A paired comparison of two models on the same questions. Pairing reduces the error, since most questions are easy or
 * hard for both models.
 *
 * @param questions number of compared questions
 * @param difference mean value of the new model minus the other's
 * @param interval of the difference, 95 %
 * @param p probability of a difference of at least this size if the models are equally good
 * @param error standard error of the difference
 */
public record Comparison(int questions, double difference, Interval interval, double p, double error) {
    /** The smallest detectable difference in standard errors, for a significance level of 5 % and 80 % power. */
    private static final double VISIBLE = Distributions.Z + 0.8416212335729143;
    /** Scores with a smaller difference are equal; rounding causes it. */
    private static final double EQUAL = 1e-9;

    /** The conclusion from the interval. */
    public enum Verdict {
        BETTER("better"), WORSE("worse"), NO_DIFFERENCE("no difference found");

        private final String words;

        Verdict(String words) { this.words = words; }

        @Override public String toString() { return words; }
    }

    /**
     * Compares the values of at least two questions. Values of 0 and 1 use the exact McNemar test and the interval of
     * Bonett and Price (2012), which are also valid for few questions; other values use Student's t, with the same
     * correction if many questions have equal scores.
     *
     * @throws IllegalArgumentException if the numbers of values differ or there are fewer than two
     */
    public static Comparison of(double[] now, double[] before) {
        if (now.length != before.length || now.length < 2) {
            throw new IllegalArgumentException("values of " + now.length + " and " + before.length
                    + " questions: expected the same two or more questions");
        }
        double[] differences = IntStream.range(0, now.length).mapToDouble(i -> now[i] - before[i]).toArray();
        double difference = Sample.mean(differences);
        double error = Sample.error(differences);
        if (Sample.rightOrWrong(now) && Sample.rightOrWrong(before)) {
            int gained = (int) Arrays.stream(differences).filter(each -> each > 0).count();
            int lost = (int) Arrays.stream(differences).filter(each -> each < 0).count();
            return new Comparison(now.length, difference, interval(gained, lost, now.length),
                    Distributions.fairCoin(gained, gained + lost), error);
        }
        if (error <= EQUAL * Math.abs(difference) && Math.abs(difference) > EQUAL) { // no variance: only the signs are evidence
            Interval gains = interval(now.length, 0, now.length);
            double nearest = difference * gains.low();
            return new Comparison(now.length, difference,
                    new Interval(Math.min(nearest, difference), Math.max(nearest, difference)),
                    Distributions.fairCoin(0, now.length), error);
        }
        return new Comparison(now.length, difference, interval(differences, range(now, before)),
                error == 0
                        ? difference == 0 ? 1 : 0
                        : 2 * Distributions.student(-Math.abs(difference) / error, now.length - 1.0),
                error);
    }

    private static double range(double[] now, double[] before) {
        DoubleSummaryStatistics all = DoubleStream.concat(Arrays.stream(now), Arrays.stream(before))
                .summaryStatistics();
        return all.getMax() - all.getMin();
    }

    /**
     * The interval for scores: Student's t. If many questions have equal scores, the few others decide the mean, and a sample
     * can have none of them. So a question of their usual size is added to each side, weighted by the share of equal ones.
     *
     * @param range of the scores, the possible difference if none was seen
     */
    private static Interval interval(double[] differences, double range) {
        int count = differences.length;
        long changed = Arrays.stream(differences).filter(each -> Math.abs(each) > EQUAL).count();
        double squares = Arrays.stream(differences).map(each -> each * each).sum();
        double size = changed == 0 ? range * range : squares / changed;
        double added = (double) (count - changed) / count;
        double all = count + 2 * added;
        double mean = Arrays.stream(differences).sum() / all;
        double variance = Arrays.stream(differences).map(each -> (each - mean) * (each - mean)).sum()
                + 2 * added * (size + mean * mean);
        return Sample.around(mean, Distributions.studentQuantile(count - 1.0) * Math.sqrt(variance / all / (all - 1)));
    }

    /** Adds one question to each side, since the interval would be too narrow for few questions. */
    private static Interval interval(int gained, int lost, int questions) {
        double up = (gained + 1.0) / (questions + 2);
        double down = (lost + 1.0) / (questions + 2);
        double half = Distributions.Z * Math.sqrt((up + down - (up - down) * (up - down)) / (questions + 2));
        return new Interval(Math.max(-1, up - down - half), Math.min(1, up - down + half));
    }

    public Verdict verdict() { return verdict(interval); }

    /** The conclusion from the interval of a difference. */
    @Internal
    public static Verdict verdict(Interval interval) {
        return interval.low() > 0 ? Verdict.BETTER : interval.high() < 0 ? Verdict.WORSE : Verdict.NO_DIFFERENCE;
    }

    /** Whether a 95 % interval still excludes 0 as one of several comparisons, with Bonferroni's correction. */
    @Internal
    public static boolean holdsAmong(Interval interval, int comparisons) {
        double errors = Distributions.Z * Math.abs(interval.high() + interval.low())
                / (interval.high() - interval.low());
        return 2 * Distributions.student(-errors, Distributions.NORMAL) * comparisons < 0.05;
    }

    /** The smallest difference that this number of questions detects with 80 % power. */
    public double visible() { return VISIBLE * error; }

    /**
     * The number of questions that would detect this difference with 80 % power, assuming the same variance; empty if
     * the difference is 0.
     */
    public OptionalLong questionsNeeded() {
        double deviation = error * Math.sqrt(questions);
        return difference == 0
                ? OptionalLong.empty()
                : OptionalLong.of((long) Math.ceil(Math.pow(VISIBLE * deviation / difference, 2)));
    }
}
