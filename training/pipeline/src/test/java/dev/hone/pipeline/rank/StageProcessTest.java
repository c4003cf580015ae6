package dev.hone.pipeline.rank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.ModelException;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.Score;
import dev.hone.train.report.MessageStream;
import dev.hone.train.run.TrainingJob;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StageProcessTest {
    @TempDir
    Path folder;
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public record Probe() implements Stage {
        @SettingGroup("Probe")
        record Settings(@Setting(value = "false", doc = "Whether the stage fails.")
        boolean fails) {}

        @Override public String name() { return "probe"; }

        @Override public List<Class<? extends Record>> settings() { return List.of(Settings.class); }

        @Override public void requireData(Config config) {}

        @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
            if (config.get(Settings.class).fails()) { throw new ModelException("too weak"); }
            context.out().println("passed");
            return new Outcome(true, Map.of("pid", (double) ProcessHandle.current().pid(), "none", Double.NaN));
        }
    }

    private Stage.Outcome perform(boolean fails) throws IOException {
        return StageProcess.perform(new Probe(), Files.writeString(folder.resolve("probe.yaml"), "fails: " + fails),
                new TrainingJob.RunContext(List.of(), new MessageStream(lines::add), () -> false));
    }

    @Test
    void numbersMessagesAndRefusalsComeBackFromAnotherProcess() throws IOException {
        assertThat(perform(false).numbers()).as("%s", lines).containsKeys("pid", "none")
                .doesNotContainValue((double) ProcessHandle.current().pid());
        assertThat(lines).contains("passed");
        assertThatThrownBy(() -> perform(true)).isInstanceOf(ModelException.class).hasMessage("too weak");
    }

    @Test
    void aStageWithAFunctionStaysInItsProgram() {
        assertThat(List.of(new Gate(), new RatingStage(), new CompareStage())).allMatch(StageProcess::supports);
        assertThat(StageProcess.supports(new RatingStage(Optional.of(_ -> Score.of(1))))).isFalse();
    }
}
