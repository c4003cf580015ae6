package dev.hone.decision;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Turns the scores of a classifier into calibrated probabilities, labels, and the decision to answer or decline.
 *
 * @param multiLabel whether each label has its own probability
 * @param threshold a text with a lower confidence is declined
 * @param slope turns the {@link #lead} into the log-odds of a right answer; 0 if the softmax gives the confidence
 */
public record DecisionRule(boolean multiLabel, double threshold, double slope) {
    /** The temperature at which the {@link #lead} is measured. */
    private static final double FLATNESS = 4;
    /** The temperature of a text is between this and its inverse. */
    private static final double MOST_TEMPERATURE = 1e3;
    private static final int MOST_STEPS = 100;

    /**
     * The result for a text.
     *
     * @param classes one name for each score
     * @param truncated whether the text has lost its end
     */
    public Prediction predict(List<String> classes, double[] scores, String text, boolean truncated) {
        double[] found = probabilities(scores);
        Map<String, Double> sorted = new LinkedHashMap<>();
        IntStream.range(0, found.length).boxed().sorted(Comparator.comparingDouble(k -> -scores[k]))
                .forEach(k -> sorted.put(classes.get(k), found[k]));
        return new Prediction(classes.get(best(scores)), labels(scores).stream().map(classes::get).toList(),
                confidence(scores), declines(scores, text), truncated, Collections.unmodifiableMap(sorted));
    }

    /**
     * The softmax of the scores. A single score and independent labels get their sigmoid. With a slope, each text has the
     * temperature at which its best class gets the {@link #confidence}.
     */
    public double[] probabilities(double[] scores) {
        if (multiLabel || scores.length == 1) { return Arrays.stream(scores).map(DecisionRule::sigmoid).toArray(); }
        if (slope == 0) { return softmax(scores, 1); }
        return withConfidence(softmax(scores, temperature(scores, slope * lead(scores))), scores);
    }

    /**
     * If two classes almost tie, even the lowest temperature leaves the best one below its confidence. Its share would then
     * depend on the rounding of the scores, so it gets the rest from the other classes. Exact ties stay equal.
     */
    private double[] withConfidence(double[] shares, double[] scores) {
        int best = best(scores);
        double confidence = confidence(scores);
        if (shares[best] >= confidence || Arrays.stream(scores).filter(score -> score == scores[best]).count() > 1) {
            return shares;
        }
        double others = (1 - confidence) / (1 - shares[best]);
        return IntStream.range(0, shares.length).mapToDouble(k -> k == best ? confidence : shares[k] * others)
                .toArray();
    }

    /** Finds the temperature with a lead by Newton's method. The lead is a rising, concave function of its inverse. */
    private static double temperature(double[] scores, double wanted) {
        int best = best(scores);
        double sharpness = 1 / MOST_TEMPERATURE;
        for (int step = 0; step < MOST_STEPS; step++) {
            double others = 0;
            double gaps = 0;
            for (int k = 0; k < scores.length; k++) {
                double weight = k == best ? 0 : Math.exp((scores[k] - scores[best]) * sharpness);
                others += weight;
                gaps += weight * (scores[best] - scores[k]);
            }
            double change = (wanted + Math.log(others / (scores.length - 1))) * others / gaps;
            if (!(change > 1e-10 * sharpness) || sharpness == MOST_TEMPERATURE) { break; }
            sharpness = Math.min(sharpness + change, MOST_TEMPERATURE);
        }
        return 1 / sharpness;
    }

    private static double sigmoid(double score) { return 1 / (1 + Math.exp(-score)); }

    /** softmax(scores / temperature). */
    public static double[] softmax(double[] scores, double temperature) {
        double most = Arrays.stream(scores).max().orElseThrow();
        double[] shares = new double[scores.length];
        Arrays.setAll(shares, k -> Math.exp((scores[k] - most) / temperature));
        double sum = Arrays.stream(shares).sum();
        Arrays.setAll(shares, k -> shares[k] / sum);
        return shares;
    }

    /**
     * The log-odds of the best class in a flat softmax, minus the log-odds of a guess. A sharp softmax compares only the best few
     * classes, and is often sure of an out-of-domain text. A flat one also notices that no class scores far above the rest.
     */
    public static double lead(double[] scores) {
        int best = best(scores);
        double others = 0;
        for (int k = 0; k < scores.length; k++) {
            others += k == best ? 0 : Math.exp((scores[k] - scores[best]) / FLATNESS);
        }
        return -Math.log(others / (scores.length - 1));
    }

    /** The class with the highest score, or all labels with a probability above a half, in the order of the outputs. */
    public List<Integer> labels(double[] scores) {
        return multiLabel
                ? IntStream.range(0, scores.length).filter(k -> scores[k] > 0).boxed().toList()
                : List.of(best(scores));
    }

    /** The index of the highest score. */
    public static int best(double[] scores) {
        return IntStream.range(0, scores.length).reduce((a, b) -> scores[b] > scores[a] ? b : a).orElseThrow();
    }

    /** The probability that the {@link #labels} are exactly right. */
    public double confidence(double[] scores) {
        if (slope > 0) { return sigmoid(slope * lead(scores) - Math.log(scores.length - 1)); }
        DoubleStream shares = Arrays.stream(probabilities(scores));
        return multiLabel
                ? shares.map(share -> Math.max(share, 1 - share)).reduce(1, (a, b) -> a * b)
                : shares.max().orElseThrow();
    }

    /** Whether the classifier gives no answer. One with a threshold also declines a blank text. */
    public boolean declines(double[] scores, String text) {
        return threshold > 0 && (text.isBlank() || confidence(scores) < threshold);
    }
}
