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
    void spareTimeGoesToLaterStagesAndAResumedStageKeepsItsShare() throws IOException {
        TinyRlhf job = TinyRlhf.in(folder);
        Path out = folder.resolve("run");
        String flags = "--time_budget 30d --reward.time_budget 10d --verdict false --resume";
        assertThat(job.run(out, flags + " --grpo.stop_at 2").code()).isEqualTo(1);
        assertThat(share("sft").toDays()).isBetween(5L, 9L);
        assertThat(share("reward")).hasDays(10);
        assertThat(share("grpo").toDays()).isBetween(15L, 30L);
        Path manifest = out.resolve("grpo").resolve(StoredManifest.FILE);
        Files.writeString(manifest, Files.readString(manifest).replace(Deadline.text(share("grpo").toSeconds()), "7d"));
        assertThat(job.finish(out, flags)).contains("sft: already done", "resuming after step 2");
        assertThat(share("grpo")).hasDays(7);
    }

    @Test
    void aBudgetThatCannotHoldIsReported() throws IOException {
        assertThat(TinyRlhf.in(folder).finish(folder.resolve("run"), "--time_budget 0.001s --max_steps 100000"))
                .contains("the pipeline will take about", "the pipeline took", "although its time_budget is 0.001s");
        assertThat(TinyRlhf.TRAININGS).map(this::share).containsOnly(Duration.ofSeconds(1));
        assertThat(StoredManifest.read(folder.resolve("run/sft")).number("verdict_time")).isEqualTo(1);
    }
}
