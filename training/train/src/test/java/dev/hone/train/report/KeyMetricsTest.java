package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class KeyMetricsTest {
    private static final Duration TIME = Duration.ofSeconds(190);

    private final RunHistory history = new RunHistory();

    private void row(long step, Map<String, Double> values) { history.add(new MetricRow(step, step, values)); }

    private final StepNoise noise = new StepNoise(8);

    private String told(long step) { return KeyMetrics.sentence(history, noise, step, TIME); }

    /** Steps in which these metrics vary a little. */
    private void quiet(String... metrics) {
        for (int step = 1; step <= 20; step++) {
            double value = 0.01 * (step % 2);
            noise.step(step, Arrays.stream(metrics).collect(Collectors.toMap(name -> name, _ -> value)));
        }
    }

    private void run(String metric, int steps, IntToDoubleFunction value) {
        for (int step = 1; step <= steps; step++) {
            Map<String, Double> values = Map.of(metric, value.applyAsDouble(step));
            row(step, values);
            noise.step(step, values);
        }
    }

    @Test
    void noiseIsRarelyCalledAChangeAndAClearTrendAlwaysIs() {
        Random random = new Random(5);
        int claimed = 0;
        for (int trial = 0; trial < 400; trial++) {
            int steps = 2 + random.nextInt(60);
            KeyMetricsTest flat = new KeyMetricsTest();
            flat.run("reward", steps, _ -> random.nextGaussian(0.25, 1.1));
            claimed += flat.told(steps).matches(".* (rose|fell) .*") ? 1 : 0;
            KeyMetricsTest rising = new KeyMetricsTest();
            rising.run("reward", 40, step -> random.nextGaussian(0.2 * step, 1.1));
            assertThat(rising.told(40)).startsWith("Mean reward rose");
        }
        assertThat(claimed).isLessThan(30); // 5 % are 20
    }

    @Test
    void aFewStepsProveNothing() {
        run("reward", 4, step -> 0.22 + 0.02 * step);
        assertThat(told(4)).isEqualTo("Mean reward went from 0.24 to 0.30 in 3 min 10 s");
    }

    @Test
    void stepsOnTheSameCompletionsAreOneDraw() {
        StepNoise once = new StepNoise(8);
        for (int generation = 0; generation < 10; generation++) {
            double reward = generation % 2;
            once.step(generation, Map.of("reward", reward));
            noise.step(2L * generation, Map.of("reward", reward, "time/rollout", 1.0));
            noise.step(2L * generation + 1, Map.of("reward", reward, "time/rollout", 0.0));
        }
        assertThat(noise.ofSteps("reward", 8)).isEqualTo(once.ofSteps("reward", 4));
    }

    @Test
    void aHeldOutRewardHasTheNoiseOfItsAnswers() {
        noise.heldOut(32);
        row(0, Map.of("eval_reward", 0.24));
        row(10, Map.of("reward", 0.0, "eval_reward", 0.30, "reward_std", 3.2));
        row(20, Map.of("reward", 0.0, "eval_reward", 2.30, "reward_std", 3.2));
        assertThat(told(10)).endsWith("went from 0.24 to 0.30 in 3 min 10 s, which is within the noise");
        assertThat(told(20)).isEqualTo("Mean held-out reward rose from 0.24 to 2.30 in 3 min 10 s");
        row(20, Map.of("objective/kl", 0.01));
        assertThat(stagnation(noise, 10, OptionalDouble.of(3e-6)))
                .contains("the held-out reward has hardly moved. First try learning_rate 3e-5 instead of 3e-6.");
        assertThat(stagnation(noise, 10, OptionalDouble.empty()).orElseThrow())
                .endsWith("First try more steps: max_steps 40.");
        assertThat(KeyMetrics.stagnationAdvice(history, noise, 10, OptionalDouble.empty()).orElseThrow()
                .withinBudget(Optional.of("2h")).text()).endsWith("more steps, and raise time_budget: --max_steps 40");
        assertThat(stagnation(noise, 20, OptionalDouble.of(3e-6))).isEmpty();
        assertThat(text(KeyMetrics.remedy(history, 20, OptionalDouble.of(1e-4)))).contains("more steps");
        row(30, Map.of("objective/kl", 2.4));
        assertThat(text(KeyMetrics.remedy(history, 30, OptionalDouble.of(3e-6)))).as("the policy has moved")
                .contains("more steps");
    }

    @Test
    void aShareOfFewRowsIsWithinTheNoise() {
        noise.heldOut(10);
        row(0, Map.of("eval_accuracy", 0.5));
        row(5, Map.of("accuracy", 0.7, "eval_accuracy", 0.7));
        assertThat(told(5)).endsWith("70 % of held-out cases, 50 % before, which is within the noise");
    }

    @Test
    void aLossThatHardlyMovesGetsAdvice() {
        run("loss", 10, step -> 1.868 - 0.0006 * step);
        assertThat(stagnation(noise, 10, OptionalDouble.of(2e-5)).orElseThrow()).contains("learning_rate 2e-4");
        assertThat(stagnation(noise, 10, OptionalDouble.of(1e-3)).orElseThrow()).contains("max_steps 40");
    }

    @Test
    void aScorerWhoseAccuracyRoseClearlyGetsNoAdvice() {
        noise.heldOut(400);
        row(0, Map.of("eval_loss", 0.6, "eval_accuracy", 0.6));
        row(10, Map.of("loss", 0.6, "eval_loss", 0.6, "accuracy", 0.6, "eval_accuracy", 0.61));
        row(20, Map.of("loss", 0.6, "eval_loss", 0.6, "accuracy", 0.8, "eval_accuracy", 0.8));
        assertThat(stagnation(noise, 10, OptionalDouble.of(1e-3))).isPresent();
        assertThat(stagnation(noise, 20, OptionalDouble.of(1e-3))).isEmpty();
    }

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
        quiet("loss");
        row(1, Map.of("loss", 9.0));
        row(10, Map.of("loss", 4.0)); // the mean of steps 2 to 10
        row(50, Map.of("loss", 3.0));
        row(95, Map.of("loss", 2.0, "eval_loss", 7.0));
        row(100, Map.of("loss", 1.0));
        assertThat(told(100)).isEqualTo("Loss fell from 4.50 to 1.50 in 3 min 10 s");
    }

    @Test
    void aRunWithRewardsTellsOfRewardLengthAndDistance() {
        quiet("reward", "completions/mean_length");
        row(1, Map.of("reward", 0.12, "loss", 0.0, "objective/kl", 0.0, "completions/mean_length", 60.0));
        row(9, Map.of("reward", 0.5, "loss", 0.0, "objective/kl", 1.0, "completions/mean_length", 50.0));
        row(10, Map.of("reward", 0.83, "loss", 0.0, "objective/kl", 1.94, "completions/mean_length", 48.2));
        assertThat(told(10))
                .isEqualTo("Mean reward rose from 0.12 to 0.83 in 3 min 10 s; answers are 12 tokens shorter;"
                        + " 1.9 nats from the start");
    }

    @Test
    void preferencesAndScoresAreToldAsShares() {
        quiet("rewards/margins");
        noise.heldOut(200);
        row(0, Map.of("eval_rewards/accuracies", 0.0, "eval_rewards/margins", 0.0));
        row(5, Map.of("rewards/accuracies", 0.7, "rewards/margins", 0.1, "eval_rewards/accuracies", 0.806,
                "eval_rewards/margins", 0.0421));
        assertThat(told(5))
                .isEqualTo("The model favours the better answer in 81 % of held-out pairs, where chance gives"
                        + " 50 %; the margin of good over bad answers rose from 0 to 0.042 in 3 min 10 s");
    }

    @Test
    void aRunWithoutAStepSaysSo() {
        assertThat(told(0)).isEqualTo("Nothing was learned");
        row(1, Map.of("loss", Double.NaN));
        assertThat(told(1)).contains("is unknown", "missing or not finite");
    }

    private Optional<String> stagnation(StepNoise noise, long step, OptionalDouble rate) {
        return KeyMetrics.stagnationAdvice(history, noise, step, rate).map(KeyMetricsTest::text);
    }

    private static String text(Advice advice) { return advice.text((key, value) -> key + " " + value + ".", " "); }
}
