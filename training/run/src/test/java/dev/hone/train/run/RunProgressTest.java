package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.RunHistory;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run keeps its steps, its place in the data and its best weights. */
@Tag("slow")
class RunProgressTest {
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    @TempDir
    Path folder;

    /** 20 rows of different lengths with a common beginning. */
    private Path rows() throws IOException {
        return Files.write(folder.resolve("rows.jsonl"), IntStream.range(0, 20).mapToObj(
                i -> "{\"prompt\": \"Be brief and kind. Say %d:\", \"completion\": \"%s\"}".formatted(i,
                        " a".repeat(i + 1)))
                .toList());
    }

    private RunSummary run(String out, String flags, Evaluator... evaluators) throws IOException {
        return run(Collective.ALONE, rows(), out, flags, evaluators);
    }

    private RunSummary run(Collective ranks, Path rows, String out, String flags, Evaluator... evaluators) {
        List<String> words = new ArrayList<>(
                List.of("--model", RecipeRuns.POLICY.toString(), "--data", rows.toString(),
                        "--out", folder.resolve(out).toString()));
        words.addAll(List.of(("--dtype fp32 --samples 0 --tensorboard false --logging_steps 1 " + flags).split(" ")));
        var context = new TrainingJob.RunContext(words, new PrintStream(log, true), () -> false, ranks);
        for (Evaluator evaluator : evaluators) { context = context.with(evaluator); }
        return Recipes.job(Methods.settings("sft", words), context).run();
    }

    private double[] curve(String out, String metric) {
        return RunHistory.read(folder.resolve(out).resolve("metrics.jsonl")).curve(metric).ys();
    }

    /** Gives these losses in turn, and then fails. */
    private static Evaluator losses(double... values) {
        PrimitiveIterator.OfDouble next = DoubleStream.of(values).iterator();
        return (policy, reading) -> () -> {
            double loss = next.nextDouble();
            return new ModelEvaluation.Result(loss, Map.of("eval_loss", loss, "eval_perplexity", Math.exp(loss)));
        };
    }

    @Test
    void sharedBeginningsGiveTheLossAndGradientOfSingleRows() throws IOException {
        String flags = "--max_steps 2 --eval_split 0.2 --train_mode lora --lora_dropout 0";
        run("shared", flags);
        run("single", flags + " --microbatch_tokens 1");
        for (String metric : List.of("loss", "grad_norm", "eval_loss", "num_tokens")) {
            assertThat(curve("shared", metric)).isNotEmpty().containsExactly(curve("single", metric), within(1e-5));
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 3, 7, 8", "8, 1, 5, 8", "8, 4, 5, 7"})
    void anotherBatchSizeReadsEachRowOnceInAnEpoch(int before, int stop, int after, int steps) throws IOException {
        String flags = "--num_train_epochs 2 --per_device_train_batch_size ";
        run("whole", flags + 20);
        run("run", flags + before + " --stop_at " + stop);
        run("run", flags + after + " --resume --resume_anyway --stop_at " + (stop + 1));
        run("run", flags + after + " --resume");
        assertThat(curve("run", "num_tokens")).hasSize(steps).contains(curve("whole", "num_tokens"))
                .endsWith(curve("whole", "num_tokens")[1]);
    }

    @Test
    void theThresholdCountsOnlyTowardsThePatience() throws IOException {
        run("run", "--max_steps 9 --eval_steps 1 --early_stopping_patience 2 --early_stopping_threshold 1",
                losses(9, 5, 4.5, 4.8));
        assertThat(folder.resolve("run/best")).hasContent("checkpoint-2");
        assertThat(log.toString()).contains("stops early after step 3 of 9");
    }

    @Test
    void aRunThatHasStoppedEarlyContinuesOnlyWithMorePatience() throws IOException {
        String flags = "--max_steps 5 --eval_steps 1 --early_stopping_patience ";
        assertThat(run("run", flags + 2, losses(9, 5, 6, 7)).end()).isEqualTo(RunLoop.End.EARLY_STOPPED);
        assertThat(run("run", flags + "2 --resume", losses()).end()).isEqualTo(RunLoop.End.EARLY_STOPPED);
        assertThat(curve("run", "loss")).hasSize(3);
        assertThat(run("run", flags + "3 --resume", losses(4, 3)).end()).isEqualTo(RunLoop.End.FINISHED);
    }

    @Test
    void aBestValueOfAnotherMetricIsNotCompared() throws IOException {
        run("run", "--max_steps 3 --eval_steps 1 --stop_at 1", losses(9, 5));
        run("run", "--max_steps 3 --eval_steps 1 --resume --metric_for_best_model eval_perplexity", losses(5, 3, 4));
        assertThat(folder.resolve("run/best")).hasContent("checkpoint-2");
        assertThat(log.toString()).contains("from the lowest loss to the lowest perplexity");
    }

    @Test
    void aFailedEvaluationSavesFirstAndIsRepeated() throws IOException {
        String flags = "--max_steps 4 --eval_steps 2";
        assertThatThrownBy(() -> run("run", flags, losses(9, 5))).isInstanceOf(NoSuchElementException.class);
        assertThat(log.toString()).contains("The progress of 4 steps is saved: continue with --resume");
        run("run", flags + " --resume", losses(4));
        run("whole", flags, losses(9, 5, 4));
        assertThat(SftJobTest.weights(folder.resolve("run"))).isEqualTo(SftJobTest.weights(folder.resolve("whole")));
    }

    @Test
    void theFirstRankSavesIfItFailsAlone() throws IOException {
        Path rows = rows();
        assertThatThrownBy(
                () -> RankThreads.run(2, ranks -> run(ranks, rows, "run", "--max_steps 4 --eval_steps 2", losses(9))))
                .hasRootCauseInstanceOf(NoSuchElementException.class);
        assertThat(folder.resolve("run/checkpoint-2")).isDirectory();
    }

    @Test
    void aTrialWithAWarmupSavesItsModelAndNamesWhatHadNoEffect() throws IOException {
        run("run", "--max_steps 1 --warmup_ratio 0.1 --early_stopping_patience 3");
        assertThat(folder.resolve("run/model/model.safetensors")).exists();
        assertThat(log.toString()).contains("warning: no weight has changed in 1 step",
                "early_stopping_patience has no effect");
    }

    @Test
    void missingMetricsAreNotTakenForNoChange() throws IOException {
        run("run", "--max_steps 3");
        Path metrics = folder.resolve("run/metrics.jsonl");
        Files.write(metrics, Files.readAllLines(metrics).subList(0, 1));
        run("run", "--max_steps 3 --resume");
        assertThat(log.toString()).contains("The change up to step 3 is unknown").doesNotContain("Nothing was learned");
    }
}
