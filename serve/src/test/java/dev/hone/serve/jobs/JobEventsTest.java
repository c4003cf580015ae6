package dev.hone.serve.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.train.report.MetricRow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobEventsTest {
    @Test
    void aStepShowsItsRewardOrElseItsLoss(@TempDir Path folder) {
        JobEvents events = new JobEvents(folder, InstantSource.system(), _ -> {});
        """
                {"step": 1, "time": 1, "loss": 0.5}
                {"step": 2, "time": 2, "loss": -0.01, "reward": 0.25}
                {"step": 2, "time": 3, "eval_loss": 0.0, "eval_reward": 0.75}""".lines()
                .forEach(line -> events.metrics(MetricRow.parse(line).orElseThrow(), 2));
        assertThat(events.all()).extracting(event -> event.path("message").stringValue()).containsExactly(
                "Step 1/2: training loss=0.5", "Step 2/2: training mean reward=0.25",
                "Step 2/2: full validation mean reward=0.75");
    }
}
