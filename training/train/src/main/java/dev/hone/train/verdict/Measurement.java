package dev.hone.train.verdict;

import dev.hone.reward.RewardInput;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * What a model achieves on the rows of a check.
 *
 * @param task the metric that decides
 * @param values of each row; NaN if a row has none
 * @param replies completions; for {@link Metric#EXACT} and {@link Metric#REWARD} one for each row
 * @param scored texts with their scores, if the model generates no text
 */
public record Measurement(Metric task, boolean heldOut, Map<Metric, double[]> values, List<Reply> replies,
        List<Map.Entry<String, String>> scored) {
    /** A number for each row. */
    public enum Metric {
        EXACT("right answers", true),
        LOSS("loss", false),
        PREFERENCE("pairs with the better answer more probable", true),
        ACCURACY("accuracy", true),
        ERROR("mean error", false),
        REWARD("mean reward", false),
        COST("mean cost", false),
        /** The task's value for a guess that ignores the input. */
        GUESS("guessing", true),
        /** Tokens of the better answer minus those of the worse one. */
        LENGTH_GAP("difference in length", false),
        GENERAL("right general answers", true),
        JUDGE("the second judge's score", false),
        /** 1 if a judge prefers this answer to that of the other model; a half for the other model itself. */
        WINS("win rate", true);

        private final String label;
        private final boolean share;

        Metric(String label, boolean share) {
            this.label = label;
            this.share = share;
        }

        public String label() { return label; }

        public boolean isShare() { return share; }

        /** 1 if higher values are better, otherwise −1. */
        public int sign() { return this == LOSS || this == ERROR || this == COST ? -1 : 1; }
    }

    /**
     * A completion.
     *
     * @param row equal for completions of the same prompt
     * @param expected empty if the row has no answer
     * @param truncated whether it reached a limit that leaves room for a good answer
     * @param input for a second judge
     */
    public record Reply(int row, String prompt, String expected, boolean truncated, RewardInput input) {
        public String text() { return input.completion().strip(); }
    }

    /** Empty if the metric was not measured. */
    public double[] of(Metric metric) { return values.getOrDefault(metric, new double[0]); }

    public Measurement with(Metric metric, double[] rows) {
        Map<Metric, double[]> all = new HashMap<>(values);
        all.put(metric, rows);
        return new Measurement(task, heldOut, all, replies, scored);
    }

    /** The mean of the task's metric, negated if lower is better. */
    public OptionalDouble score() {
        return Arrays.stream(of(task)).filter(Double::isFinite).map(value -> task.sign() * value).average();
    }
}
