package dev.hone.model.head;

import module java.base;
import dev.hone.tensor.RunningMeanStd;

/**
 * The mean and standard deviation of each label's scores. Normalising makes the scores of different reward models or
 * checkpoints comparable.
 *
 * @param deviations one per label, with count - 1 in the divisor; 0 for fewer than two rows
 */
public record ScoreNormaliser(long count, List<Double> means, List<Double> deviations) {
    private static final double LEAST_DEVIATION = 1e-8;

    public ScoreNormaliser {
        means = List.copyOf(means);
        deviations = List.copyOf(deviations);
        boolean sound = means.size() == deviations.size() && !means.isEmpty() && count >= 0
                && means.stream().allMatch(Double::isFinite)
                && deviations.stream().allMatch(d -> Double.isFinite(d) && d >= 0);
        if (!sound) {
            throw new IllegalArgumentException("a score normaliser of " + count + " rows with means " + means
                    + " and deviations " + deviations + ": expected one finite mean and one deviation of at least 0 for"
                    + " each label");
        }
    }

    /** A normaliser without data, which leaves scores unchanged. */
    public static ScoreNormaliser empty(int labels) {
        return new ScoreNormaliser(0, Collections.nCopies(labels, 0.0), Collections.nCopies(labels, 0.0));
    }

    public int labels() { return means.size(); }

    /**
     * Computes the statistics of scores.
     *
     * @param scores [rows][labels], at least one row
     */
    public static ScoreNormaliser of(List<double[]> scores) {
        List<RunningMeanStd> labels = IntStream.range(0, scores.getFirst().length)
                .mapToObj(label -> RunningMeanStd.NONE.plus(scores.stream().mapToDouble(row -> row[label]).toArray()))
                .toList();
        return new ScoreNormaliser(scores.size(), labels.stream().map(RunningMeanStd::mean).toList(),
                labels.stream().map(RunningMeanStd::standardDeviation).toList());
    }

    /** (score - mean) / deviation for each label. If the deviation is 0, only subtracts the mean. */
    public double[] apply(double[] scores) {
        double[] normalised = new double[scores.length];
        for (int label = 0; label < scores.length; label++) {
            double deviation = deviations.get(label);
            normalised[label] = (scores[label] - means.get(label)) / (deviation < LEAST_DEVIATION ? 1 : deviation);
        }
        return normalised;
    }
}
