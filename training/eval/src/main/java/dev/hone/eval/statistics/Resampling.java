package dev.hone.eval.statistics;

import module java.base;
import dev.hone.reward.metric.CountScore;
import dev.hone.train.offline.RewardQuality.Interval;

/**
 * Bootstrap and randomisation tests for metrics such as BLEU, whose value for a set is not the mean of its rows. The
 * score is recomputed for many random selections of rows, with the same rows for both models.
 *
 * @param scoring computes a score from the sums of its counts
 * @param now counts of each row of the new model
 * @param before counts of each row of the other model
 */
public record Resampling(CountScore scoring, List<double[]> now, List<double[]> before) {
    private static final int DRAWS = 1000;

    public Resampling {
        if (now.size() != before.size() || now.isEmpty()) {
            throw new IllegalArgumentException("counts of " + now.size() + " and " + before.size()
                    + " rows: expected the same rows, at least one");
        }
    }

    /** The 95 % interval of the difference, from 1,000 selections. */
    public Interval interval(long seed) { return widened(differences(draws(seed))); }

    /** The 95 % interval of the score of one set, from 1,000 selections. */
    public static Interval interval(CountScore metric, List<double[]> counts, long seed) {
        Resampling alone = new Resampling(metric, counts, counts);
        return alone.widened(alone.draws(seed).mapToDouble(rows -> alone.score(counts, rows)).toArray());
    }

    /**
     * The middle 95 % of the drawn values, or a little more for few rows (Hesterberg 2015): draws vary less than real
     * samples do.
     */
    private Interval widened(double[] drawn) {
        return now.size() < 2 ? Sample.middle(drawn) : Sample.middle(drawn, Distributions.tail(now.size()));
    }

    /** The score of the new model on all rows. */
    public double score() { return score(now, IntStream.range(0, now.size()).toArray()); }

    /** The difference between the scores on all rows. */
    public double difference() { return difference(IntStream.range(0, now.size()).toArray()); }

    private Stream<int[]> draws(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return Stream.generate(() -> IntStream.generate(() -> random.nextInt(now.size())).limit(now.size()).toArray())
                .limit(DRAWS);
    }

    double[] differences(Stream<int[]> draws) { return draws.mapToDouble(this::difference).toArray(); }

    private double difference(int[] rows) { return score(now, rows) - score(before, rows); }

    private double score(List<double[]> counts, int[] rows) {
        double[] sums = new double[counts.getFirst().length];
        for (int row : rows) { add(sums, counts.get(row)); }
        return scoring.score(sums);
    }

    private static void add(double[] sums, double[] counts) {
        for (int k = 0; k < sums.length; k++) { sums[k] += counts[k]; }
    }
}
