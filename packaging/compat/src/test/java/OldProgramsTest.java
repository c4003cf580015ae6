import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Golden;
import dev.hone.train.AdapterSettings;
import dev.hone.train.DataSettings;
import dev.hone.train.LearningSettings;
import dev.hone.train.Lessons;
import dev.hone.train.ModelSettings;
import dev.hone.train.RunSettings;
import dev.hone.train.RunSummary;
import dev.hone.train.SftJob;
import dev.hone.train.TrainingJob;
import dev.hone.train.TrainingSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs beside this test were written for the first version. They compile unchanged, and their calls work. */
@SuppressWarnings("deprecation")
@Tag("slow")
class OldProgramsTest {
    private static final String MODEL = Golden.path("runs", "init").toString();
    private static final String DATA = Clone.path("examples/capitals.jsonl").toString();

    @TempDir
    Path out;

    @Test
    void trainsFromRecordsOfSettings() {
        SftJob.Settings settings = new SftJob.Settings(
                ConfigReader.record(ModelSettings.class, Map.of("model", MODEL, "dtype", "fp32")),
                ConfigReader.record(DataSettings.class, Map.of("data", List.of(DATA), "chat_template", "chatml")),
                ConfigReader.record(TrainingSettings.class, Map.of("max_steps", 2)),
                ConfigReader.record(LearningSettings.class, Map.of("learning_rate", 5e-3)),
                ConfigReader.record(AdapterSettings.class, Map.of()),
                ConfigReader.record(dev.hone.objective.Sft.class, Map.of()),
                ConfigReader.record(RunSettings.class, Map.of("out", out.toString(), "samples", 1)));
        RunSummary summary = new SftJob(settings, TrainingJob.Surroundings.program()).run();
        assertThat(summary.steps()).isEqualTo(2);
        assertThat(summary.samples()).hasSize(1);
        assertThat(summary.model().resolve("config.json")).isNotEmptyFile();
    }

    @Test
    void trainsFromKeysWithARewardOfTheProgram() {
        RunSummary summary = Lessons.job(Lessons.settings("grpo", Map.of("model", MODEL, "data", List.of(DATA), "out",
                out.toString(), "chat_template", "chatml", "max_steps", 1, "max_completion_length", 4, "samples", 0)),
                TrainingJob.Surroundings.program(),
                List.of(dev.hone.reward.NamedReward.of("odd",
                        input -> dev.hone.reward.Score.of(input.sample() % 2))))
                .run();
        assertThat(summary.metrics()).containsEntry("reward", 0.5);
    }

    @Test
    void learnsByHand() {
        PrintStream before = System.out;
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        System.setOut(new PrintStream(told, true, StandardCharsets.UTF_8));
        try {
            PpoLoop.main(new String[]{MODEL});
        } finally {
            System.setOut(before);
        }
        assertThat(told.toString(StandardCharsets.UTF_8)).contains("step 20: reward 0.");
    }
}
