package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.loop.StepReport;
import org.junit.jupiter.api.Test;

class MetricWindowTest {
    private static Map<String, Double> step(int step) {
        Map<String, Double> metrics = new LinkedHashMap<>(
                new StepReport(step, step / 8.0, 1.0 / step, step, 1e-3 * step,
                        Map.of("completions/max_length", 10.0 * (step % 3), "clip_ratio/low_min", -1.0 * step,
                                "sampling/sampling_logp_difference/max", 0.1 * step),
                        100L * step, step).metrics(1000L * step));
        if (step == 2) { metrics.put("rewards/rare/mean", 4.0); }
        metrics.put("reward", step == 3 ? Double.NaN : step);
        return metrics;
    }

    @Test
    void aRowHasTheMeansOverItsSteps() {
        MetricWindow window = new MetricWindow();
        List.of(1, 2, 3, 4).forEach(step -> window.add(step, step(step)));
        Map<String, Double> row = window.close().orElseThrow();
        assertThat(row.get("loss")).isCloseTo((1 + 1 / 2.0 + 1 / 3.0 + 1 / 4.0) / 4, within(1e-12));
        assertThat(row).containsEntry("grad_norm", 2.5).containsEntry("rewards/rare/mean", 4.0)
                .containsEntry("reward", (1 + 2 + 4) / 3.0);
        assertThat(row).as("where the run stands").containsEntry("learning_rate", 4e-3)
                .containsEntry("num_tokens", 4000.0).containsEntry("epoch", 0.5);
        assertThat(row).as("extremes").containsEntry("completions/max_length", 20.0)
                .containsEntry("clip_ratio/low_min", -4.0).containsEntry("sampling/sampling_logp_difference/max", 0.4);
        // 1,000 tokens in 10 seconds: every step has 100 tokens a second, whatever its length
        assertThat(row).containsEntry("tokens_per_second", 100.0).containsEntry("step_seconds", 2.5);
        assertThat(window.close()).isEmpty();
        assertThat(window.step()).isEqualTo(4);
    }

    @Test
    void aRateIsTheWholeAmountInTheWholeTime() {
        MetricWindow window = new MetricWindow();
        window.add(1, Map.of("tokens_per_second", 1000.0, "step_seconds", 1.0));
        window.add(2, Map.of("tokens_per_second", 100.0, "step_seconds", 9.0));
        assertThat(window.close().orElseThrow()).containsEntry("tokens_per_second", 190.0);
    }

    @Test
    void aRowOfOneStepIsThatStep() {
        MetricWindow window = new MetricWindow();
        window.add(7, step(7));
        assertThat(window.close()).contains(step(7));
    }

    @Test
    void aCheckpointKeepsWhatNoRowHasTold() {
        MetricWindow whole = new MetricWindow();
        MetricWindow first = new MetricWindow();
        for (int step = 1; step <= 3; step++) {
            whole.add(step, step(step));
            first.add(step, step(step));
        }
        CheckpointState kept = kept(first);
        MetricWindow second = new MetricWindow();
        second.loadStateDict(kept.dict().part(MetricWindow.KEY));
        assertThat(second.step()).isEqualTo(3);
        whole.add(4, step(4));
        second.add(4, step(4));
        assertThat(second.close()).isEqualTo(whole.close());
        assertThat(rows(kept)).as("the row of step 3 was written early and is made again").containsExactly(true, false,
                true, false);
        assertThat(rows(kept(whole))).containsExactly(true, true, true, false);
        assertThat(rows(new CheckpointState(3, 0, 0, OptionalDouble.empty(), OptionalDouble.empty(), Map.of())))
                .containsExactly(true, true, true, false);
    }

    private static CheckpointState kept(MetricWindow window) {
        return new CheckpointState(3, 0, 0, OptionalDouble.empty(), OptionalDouble.empty(),
                StateDict.NONE.with(MetricWindow.KEY, window.stateDict()).values());
    }

    /** Whether a row of step 2, one of step 3, an evaluation of step 3 and a row of step 4 stay in the file. */
    private static List<Boolean> rows(CheckpointState state) {
        return List.of(new MetricRow(2, 0, Map.of("loss", 1.0)), new MetricRow(3, 0, Map.of("loss", 1.0)),
                new MetricRow(3, 0, Map.of("eval_loss", 1.0)), new MetricRow(4, 0, Map.of("loss", 1.0))).stream()
                .map(row -> MetricWindow.staying(state).test(row)).toList();
    }
}
