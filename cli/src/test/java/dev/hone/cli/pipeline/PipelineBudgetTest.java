package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.StoredManifest;
import dev.hone.train.settings.Deadline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PipelineBudgetTest {
    @TempDir
    Path folder;

    private Duration share(String stage) {
        return Deadline.duration(StoredManifest.read(folder.resolve("run/" + stage)).text("time_budget"));
    }

    @Test
    void aBudgetThatCannotHoldIsReported() throws IOException {
        assertThat(TinyRlhf.in(folder).finish(folder.resolve("run"), "--time_budget 0.001s --max_steps 100000"))
                .contains("the pipeline will take about", "the pipeline took", "although its time_budget is 0.001s");
        assertThat(TinyRlhf.TRAININGS).map(this::share).containsOnly(Duration.ofSeconds(1));
        assertThat(StoredManifest.read(folder.resolve("run/sft")).number("verdict_time")).isEqualTo(1);
    }
}
