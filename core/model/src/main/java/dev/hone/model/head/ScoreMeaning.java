package dev.hone.model.head;

import module java.base;

/**
 * Describes how to interpret the outputs of a score head. It is saved in {@code config.json}.
 *
 * @param stepSeparator text at the end of each step of an answer, for models that score steps; else empty
 * @param lowest score of the first bin
 * @param width distance between the scores of adjacent bins
 * @param classes the names of the labels of a classifier; else empty
 */
public record ScoreMeaning(Kind kind, String stepSeparator, double lowest, double width, List<String> classes) {
    /** One score, or an independent score for each label. */
    public static final ScoreMeaning LABELS = new ScoreMeaning(Kind.LABELS, "", 0, 1, List.of());
    /** Label k is the logit of the score k. */
    public static final ScoreMeaning BINS = bins(0, 1);

    public ScoreMeaning { classes = List.copyOf(classes); }

    /** Label k is the logit of the class with the k-th name. */
    public static ScoreMeaning classes(List<String> names) {
        return new ScoreMeaning(Kind.LABELS, "", 0, 1, names);
    }

    /** The type of the outputs. */
    public enum Kind {
        LABELS, BINS, STEPS
    }

    /** Two logits at the last token of each step: wrong and correct. */
    public static ScoreMeaning steps(String separator) {
        return new ScoreMeaning(Kind.STEPS, separator, 0, 1, List.of());
    }

    /** Label k is the logit of the score lowest + k·width. */
    public static ScoreMeaning bins(double lowest, double width) {
        return new ScoreMeaning(Kind.BINS, "", lowest, width, List.of());
    }

    /** A single score for comparing answers: the expected score of bins, else the first label's score. */
    public double number(double[] scores) { return kind == Kind.BINS ? mean(scores) : scores[0]; }

    /** A short description for messages, such as "5 labels". */
    public String describe(int labels) {
        return kind == Kind.BINS
                ? String.format(Locale.ROOT, "%d bins from %.4g to %.4g", labels, lowest - width / 2,
                        lowest + (labels - 0.5) * width)
                : labels + " " + kind.name().toLowerCase(Locale.ROOT);
    }

    /** The expected score of bins. */
    public double mean(double[] scores) { return lowest + width * expected(scores); }

    /** Σ_k k·softmax(z)_k; for two labels, this is the probability of the second. */
    public static double expected(double[] scores) {
        double most = Arrays.stream(scores).max().orElseThrow();
        double sum = 0;
        double weighted = 0;
        for (int k = 0; k < scores.length; k++) {
            double share = Math.exp(scores[k] - most);
            sum += share;
            weighted += k * share;
        }
        return weighted / sum;
    }
}
