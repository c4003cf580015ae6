package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Config;
import dev.hone.eval.judge.JudgeSettings;
import dev.hone.objective.registry.Objectives;
import dev.hone.testkit.Clone;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The configurations in {@code examples/rl4lms} are valid. */
@Tag("slow")
class ExampleSettingsTest {
    private static final Path FOLDER = Clone.path("examples/rl4lms");

    private static List<String> words(Path file) {
        return List.of(file.toString(), "--model", "model", "--data", "rows.jsonl", "--out", "out");
    }

    @ParameterizedTest
    @ValueSource(strings = {"common_gen", "dialog", "imdb", "iwslt2017", "narrative_qa", "summarization", "totto"})
    void tasksOfRl4lms(String task) {
        Config read = Methods.reader(List.of(ModelSettings.class, DataSettings.class, RewardSettings.class,
                ComparisonSettings.class, EvaluationSettings.class, JudgeSettings.class))
                .parse(words(FOLDER.resolve(task + ".yaml")));
        new Evaluation(read.get(ModelSettings.class), read.get(DataSettings.class), read.get(RewardSettings.class),
                read.get(ComparisonSettings.class), read.get(EvaluationSettings.class), read.get(JudgeSettings.class),
                List.of());
        for (String method : List.of("ppo", "nlpo")) {
            assertThat(training(method, task).own(RewardSettings.class).chosen()).hasSize(1);
        }
    }

    @Test
    void supervisedTrainingReadsTheFirstReference(@TempDir Path folder) throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"),
                "{\"prompt\": \"Who rows?\", \"references\": [\"the crew\", \"we\"]}");
        assertThat(DatasetReader.read(List.of(rows.toString()), training("sft", "supervised").data().readOptions())
                .samples())
                .containsExactly(Sample.dialogue(Message.user("Who rows?"), Message.assistant("the crew")));
    }

    private static JobSettings training(String method, String task) {
        Objectives.Entry entry = Objectives.find(method).orElseThrow();
        JobSettings training = JobSettings.of(
                Methods.reader(entry).parse(words(FOLDER.resolve("training").resolve(task + ".yaml"))),
                Methods.settings(entry));
        Recipes.require(training);
        return training;
    }
}
