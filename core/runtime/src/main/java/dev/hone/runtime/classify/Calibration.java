package dev.hone.runtime.classify;

import module java.base;
import dev.hone.model.head.ClassifierSpec;

/** Measures and corrects the confidence of a classifier (arXiv 1706.04599). */
public final class Calibration {
    private static final int BINS = 15;
    private static final double LIMIT = 20;

    private Calibration() {}

    /** softmax(scores / temperature). */
    public static double[] probabilities(double[] scores, double temperature) {
        return ClassifierSpec.softmax(scores, temperature);
    }

    /** The index of the highest score. */
    public static int best(double[] scores) {
        return IntStream.range(0, scores.length).reduce((a, b) -> scores[b] > scores[a] ? b : a).orElseThrow();
    }

    /**
     * The temperature with the lowest cross-entropy. As in Platt scaling, 1 / (rows + 2) of each target is uniform, so that
     * rows without a mistake do not lead to certainty.
     */
    public static double temperature(List<double[]> scores, int[] classes) {
        double smoothing = 1.0 / (classes.length + 2);
        double low = 1 / LIMIT;
        double high = LIMIT;
        while (high / low > 1.0001) { // the loss is convex in 1 / temperature
            double middle = Math.sqrt(low * high);
            double slope = 0;
            for (int row = 0; row < classes.length; row++) {
                double[] logits = scores.get(row);
                double[] shares = probabilities(logits, middle);
                slope -= (1 - smoothing) * logits[classes[row]];
                for (int k = 0; k < logits.length; k++) {
                    slope += (shares[k] - smoothing / logits.length) * logits[k];
                }
            }
            if (slope > 0) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The expected calibration error: the mean gap between confidence and accuracy, in 15 bins of confidence. */
    public static double error(List<double[]> probabilities, int[] classes) {
        double[] gaps = new double[BINS];
        for (int row = 0; row < classes.length; row++) {
            int best = best(probabilities.get(row));
            double confidence = probabilities.get(row)[best];
            gaps[Math.min(BINS - 1, (int) (confidence * BINS))] += confidence - (best == classes[row] ? 1 : 0);
        }
        return Arrays.stream(gaps).map(Math::abs).sum() / classes.length;
    }
}
