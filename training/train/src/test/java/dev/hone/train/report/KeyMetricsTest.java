package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class KeyMetricsTest {
    private static final Duration TIME = Duration.ofSeconds(190);

    private final RunHistory history = new RunHistory();

    private void row(long step, Map<String, Double> values) { history.add(new MetricRow(step, step, values)); }

    private String told(long step) { return KeyMetrics.sentence(history, step, TIME); }

    @Test
    void whatMattersFollowsFromWhatIsMeasured() {
        assertThat(KeyMetrics.of(List.of("loss", "grad_norm", "entropy", "mean_token_accuracy")).names())
                .containsExactly("loss", "mean_token_accuracy", "entropy");
        assertThat(KeyMetrics.of(List.of("loss", "rewards/margins", "rewards/accuracies", "logps/chosen")).names())
                .containsExactly("rewards/accuracies", "rewards/margins", "loss");
        assertThat(
                KeyMetrics.of(List.of("loss", "objective/kl", "reward", "completions/mean_length", "rewards/margins"))
                        .names())
                .containsExactly("reward", "completions/mean_length", "objective/kl");
        assertThat(KeyMetrics.of(List.of("loss", "accuracy", "margin")).names()).containsExactly("accuracy", "margin",
                "loss");
        assertThat(KeyMetrics.of(List.of("grad_norm")).names()).isEmpty();
    }

    @Test
    void theHeldOutLossIsThatOfTheWeightsThatWereKept() {
        row(0, Map.of("eval_loss", 2.314));
        row(10, Map.of("loss", 1.0, "eval_loss", 1.42));
        row(20, Map.of("loss", 0.5, "eval_loss", 1.9));
        assertThat(told(10)).isEqualTo("Held-out loss fell from 2.31 to 1.42 in 3 min 10 s");
        assertThat(told(20)).isEqualTo("Held-out loss fell from 2.31 to 1.90 in 3 min 10 s");
    }

    @Test
    void withoutHeldOutRowsTheFirstAndTheLastTenthOfTheStepsAreCompared() {
        row(1, Map.of("loss", 9.0));
        row(10, Map.of("loss", 4.0)); // the mean of steps 2 to 10
        row(50, Map.of("loss", 3.0));
        row(95, Map.of("loss", 2.0, "eval_loss", 7.0));
        row(100, Map.of("loss", 1.0));
        assertThat(told(100)).isEqualTo("Loss fell from 4.50 to 1.50 in 3 min 10 s");
    }

    @Test
    void aRunWithRewardsTellsOfRewardLengthAndDistance() {
        row(1, Map.of("reward", 0.12, "loss", 0.0, "objective/kl", 0.0, "completions/mean_length", 60.0));
        row(9, Map.of("reward", 0.5, "loss", 0.0, "objective/kl", 1.0, "completions/mean_length", 50.0));
        row(10, Map.of("reward", 0.83, "loss", 0.0, "objective/kl", 1.94, "completions/mean_length", 48.2));
        assertThat(told(10))
                .isEqualTo("Mean reward rose from 0.12 to 0.83 in 3 min 10 s; answers are 12 tokens shorter;"
                        + " 1.9 nats from the start");
    }

    @Test
    void preferencesAndScoresAreToldAsShares() {
        row(0, Map.of("eval_rewards/accuracies", 0.0, "eval_rewards/margins", 0.0));
        row(5, Map.of("rewards/accuracies", 0.7, "rewards/margins", 0.1, "eval_rewards/accuracies", 0.806,
                "eval_rewards/margins", 0.0421));
        assertThat(told(5)).isEqualTo("The model favours the better answer in 81 % of held-out pairs, up from 0 %;"
                + " the margin of good over bad answers rose from 0 to 0.042 in 3 min 10 s");
    }

    @Test
    void aRunWithoutAStepSaysSo() {
        assertThat(told(0)).isEqualTo("Nothing was learned");
        row(1, Map.of("loss", Double.NaN));
        assertThat(told(1)).isEqualTo("Nothing was learned");
    }
}
