package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.NamedReward;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunManifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listeners and evaluators of programs, in whole runs. */
@Tag("slow")
class RunListenerTest {
    @TempDir
    Path folder;

    private final List<String> events = new ArrayList<>();

    private final RunListener noting = new RunListener() {
        @Override public void started(RunManifest run, long totalSteps) { events.add("started " + totalSteps); }

        @Override public void step(long step, Map<String, Double> values) { events.add("step " + step); }

        @Override public void metrics(long step, Map<String, Double> values) {
            events.add((values.containsKey("loss") ? "row " : "evaluation ") + step);
        }

        @Override public void answers(long step, List<Map<String, Object>> rows) {
            events.add("answers " + step + " " + rows.size() + " " + rows.getFirst().containsKey("reward"));
        }

        @Override
        public void ended(Map<String, Double> results) { events.add("ended " + results.containsKey("loss")); }

        @Override public void close() { events.add("closed"); }
    };

    @Test
    void aListenerSeesTheWholeRun() {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words("run", runs.prompts(), "--max_steps", "2", "--num_generations", "4");
        Recipes.job(RecipeRuns.settings("grpo", words), context(runs.told()).with(noting),
                List.of(NamedReward.of("own", OnlineRuns.EVEN)), List.of()).run();
        assertThat(events).containsExactly("started 2", "answers 1 8 true", "row 1", "step 1", "answers 2 8 true",
                "row 2", "step 2", "ended true", "closed");
    }

    private static TrainingJob.RunContext context(ByteArrayOutputStream out) {
        return new TrainingJob.RunContext(List.of(), new PrintStream(out, true), () -> false);
    }

    /** The second evaluation after the first step is the best one. */
    private static Evaluator benchmark() {
        List<Double> scores = new ArrayList<>(List.of(0.0, 0.1, 0.9, 0.5, 0.4));
        return (policy, text) -> () -> new ModelEvaluation.Result(0, Map.of("eval_score", scores.removeFirst()));
    }

    @Test
    void aNamedMetricDecidesWhichCheckpointIsTheBest() {
        RecipeRuns runs = RecipeRuns.in(folder);
        RunSummary summary = run(runs, "--metric_for_best_model", "score");
        assertThat(summary.metrics()).containsEntry("eval_score", 0.9);
        assertThat(runs.history("score").curve("eval_score").ys()).containsExactly(0, 0.1, 0.9, 0.5, 0.4);
        assertThat(run(runs, "--metric_for_best_model", "score", "--greater_is_better", "false").metrics())
                .containsEntry("eval_score", 0.1);
    }

    @Test
    void aMetricThatNoEvaluationHasIsRefusedBeforeTheFirstStep() {
        RecipeRuns runs = RecipeRuns.in(folder);
        assertThatThrownBy(() -> run(runs, "--metric_for_best_model", "bleu", "--eval_on_start", "false"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("bleu").hasMessageContaining("eval_score");
        assertThat(runs.history("score").lastStep()).isZero();
    }

    @Test
    void aMetricWithoutAnEvaluationIsRefusedBeforeAnythingIsRead() {
        RecipeRuns runs = RecipeRuns.in(folder);
        assertThatThrownBy(() -> runs.run("orpo", "none", RecipeRuns.POLICY, folder.resolve("missing.jsonl"),
                "--metric_for_best_model", "eval_score")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("metric_for_best_model").hasMessageContaining("eval_split");
    }

    private static RunSummary run(RecipeRuns runs, String... settings) {
        List<String> words = new ArrayList<>(List.of("--max_steps", "4", "--eval_steps", "1", "--overwrite"));
        words.addAll(List.of(settings));
        List<String> all = runs.words("score", RecipeRuns.POLICY, runs.data("orpo"), words.toArray(String[]::new));
        return Recipes.job(RecipeRuns.settings("orpo", all), context(runs.told()).with(benchmark())).run();
    }
}
