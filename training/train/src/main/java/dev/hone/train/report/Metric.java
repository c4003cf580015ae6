package dev.hone.train.report;

import module java.base;

/** A number that the verdict measures for each row. */
public enum Metric {
    EXACT("right answers", true),
    /** ROUGE-L against the row's answer. */
    OVERLAP("word overlap with the expected answers", true),
    /** How much more often an answer is nearer to its prompt's preferred answers than other answers are. */
    FIT("the answers' fit to their own prompts", true),
    LOSS("loss", false),
    /** The loss per token of a sampled completion under the model that wrote it. Noise has a high one. */
    SURPRISE("loss of the model's own samples", false),
    PREFERENCE("pairs with the better answer more probable", true),
    ACCURACY("accuracy", true),
    ERROR("mean error", false),
    REWARD("mean reward", false),
    COST("mean cost", false),
    /** Tokens of the better answer minus the tokens of the worse one. */
    LENGTH_GAP("difference in length", false),
    GENERAL("right general answers", true),
    JUDGE("the second judge's score", false),
    REFUSALS("refusals", true),
    COPIES("copies of the prompt", true),
    DAMAGED("damaged answers", true),
    KEPT("answers that keep the guidelines", true),
    /** 1 if a judge prefers this answer to that of the other model; a half for the other model itself. */
    WINS("win rate", true),
    /** The win rate in the comparison of a pipeline. Its claim has the counts and the interval. */
    PROMPTS_WON("win rate", true);

    private final String label;
    private final boolean share;

    Metric(String label, boolean share) {
        this.label = label;
        this.share = share;
    }

    /** The metric with a {@link #key}. An unknown one is shown as a reward. */
    public static Metric of(String key) {
        return Stream.of(values()).filter(metric -> metric.key().equals(key)).findFirst().orElse(REWARD);
    }

    /** The name in {@code verdict.json}. */
    public String key() { return name().toLowerCase(Locale.ROOT); }

    public String label() { return label; }

    public boolean isShare() { return share; }

    /** 1 if higher values are better, otherwise −1. */
    public int sign() {
        return this == LOSS || this == SURPRISE || this == ERROR || this == COST || isShortcut() ? -1 : 1;
    }

    private boolean isShortcut() { return this == REFUSALS || this == COPIES || this == DAMAGED; }

    /** Whether each value belongs to a reply. The replies of one row are not independent, so they count once. */
    public boolean isOfReplies() {
        return this == EXACT || this == OVERLAP || this == FIT || this == SURPRISE || isScore() || this == WINS
                || this == KEPT
                || isShortcut();
    }

    /** Whether the unit is arbitrary, so that only the spread of the values gives it a scale. */
    public boolean isScore() { return this == REWARD || this == COST || this == JUDGE; }

    public String number(double value) {
        return String.format(Locale.ROOT, share ? "%.0f %%" : "%.3g", share ? 100 * value : value);
    }

    /** Limits the end of an interval, because two shares differ by at most 100 points. */
    public double bounded(double difference) { return share ? Math.clamp(difference, -1, 1) : difference; }

    String interval(double low, double high) {
        return "95 % interval of the difference: " + (share
                ? String.format(Locale.ROOT, "%+.0f to %+.0f points", 100 * bounded(low), 100 * bounded(high))
                : String.format(Locale.ROOT, "%+.3g to %+.3g", low, high));
    }
}
