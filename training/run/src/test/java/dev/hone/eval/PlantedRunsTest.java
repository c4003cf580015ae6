package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.hone.config.io.AtomicFiles;
import dev.hone.model.TrainingRecord;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.run.RunSummary;
import dev.hone.train.settings.JobSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs whose true result is known. */
@Tag("slow")
class PlantedRunsTest extends PlantedRuns {
    @Test
    void labelsAreLearnedBesideTheirAlternatives() throws IOException {
        RunSummary run = run("sft", i -> label(i, false),
                "--learning_rate 1e-2 --max_steps 50 --require_verdict better");
        expect(run, Outcome.BETTER);
        assertThat(run.report()).content().contains("<h1>Better: right answers rose", "64 held-out rows", "Expected",
                "nearest training row");
        assertThat(run.verdict().alternatives()).extracting(RunVerdict.Alternative::name)
                .containsExactlyInAnyOrder("initial_model", "few_shot", "commonest_answer", "nearest_row");
    }

    @Test
    void namedQuestionsCountForASpecialistToo() throws IOException {
        expect(run("sft", i -> label(i, false), "--learning_rate 1e-2 --max_steps 50 --verdict_questions " + facts),
                Outcome.MIXED,
                "forgetting");
    }

    @Test
    void copiesOfTrainedRowsAreNotHeldOut() throws IOException {
        RunSummary run = run("sft", i -> label(i % 48, true), "--learning_rate 1e-2 --max_steps 80");
        expect(run, Outcome.UNCHECKED);
        assertThat(run.verdict().headline()).contains("right answers rose", "every held-out row is a copy");
    }

    @Test
    void aSchemaConstrainsBothModels() throws IOException {
        Path schema = Files.writeString(folder.resolve("schema.json"), "{\"enum\": [\"yes\", \"no\"]}");
        RunSummary run = run("sft", i -> row("Item " + i, i % 2 == 0 ? "yes" : "no"),
                "--learning_rate 1e-9 --max_steps 1 --answer_schema " + schema);
        assertThat(TrainingRecord.read(run.model()).settings().json().path("answer_schema").path("enum")).hasSize(2);
        assertThat(run.verdict().answers()).isNotEmpty()
                .allMatch(each -> each.before().matches("yes|no") && each.after().matches("yes|no"));
    }

    @Test
    void aModelIsComparedWithTheFirstOneAndWithTheOneThatItReplaces() throws IOException {
        IntFunction<Map<String, Object>> rows = i -> label(i, false);
        Path learned = run("sft", rows, "--learning_rate 1e-2 --max_steps 50").model();
        String idle = "--learning_rate 1e-9 --max_steps 1 ";
        RunSummary chained = run("sft", rows, idle + "--model " + learned + " --verdict_first_model " + base);
        expect(chained, Outcome.SAME);
        assertThat(RunVerdict.readOfBaseline(AtomicFiles.folderOf(chained.report())).orElseThrow().headline())
                .startsWith("Better").contains("(first model)");

        RunSummary ahead = run("sft", rows, idle + "--model " + learned + " --verdict_baseline " + base);
        expect(ahead, Outcome.BETTER);
        assertThat(ahead.verdict().headline()).contains("(replaced model)", "64 rows that neither has learned");

        Files.writeString(learned.resolve("chat_template.jinja"),
                "{% for m in messages %}> {{ m.content }}{% endfor %}");
        RunSummary behind = run("sft", rows, idle + "--verdict_baseline " + learned);
        assertThat(behind.verdict().headline()).startsWith("Worse: right answers fell from 100 % (replaced model)");
        assertThat(behind.verdict().advice()).startsWith("Keep the replaced model");

        RunSummary older = run("sft", rows, idle + "--eval_data " + write(200, 232, rows) + " --data "
                + write(500, 532, rows) + " --verdict_baseline " + learned);
        assertThat(older.verdict().findings()).as("%s", older.verdict().lines()).contains("older_rows");
        assertThat(older.verdict().headline()).contains("of the 32 older rows of the replaced model");
    }

    @Test
    void qloraIsComparedWithTheModelBeforeQuantisation() throws IOException {
        String flags = "--learning_rate 1e-12 --max_steps 1 --train_mode ";
        RunVerdict.Change dense = run("sft", i -> Map.of("text", "Say " + i + ":" + words(i)), flags + "lora").verdict()
                .checks().getFirst().change().orElseThrow();
        RunVerdict.Change rounded = run("sft", i -> Map.of("text", "Say " + i + ":" + words(i)), flags + "qlora")
                .verdict().checks().getFirst().change().orElseThrow();
        assertThat(rounded.before()).isCloseTo(dense.before(), within(1e-5)).isNotCloseTo(rounded.after(),
                within(1e-4));
    }

    @Test
    void forgetting() throws IOException {
        expect(run("sft",
                i -> row("Item " + i + " " + WORDS.get(i % 2),
                        i % 2 == 0 ? " it is in the <b>" : " we do not have any"),
                "--learning_rate 1e-2 --max_steps 70 --verdict_questions " + facts), Outcome.MIXED, "forgetting");
        assertThat(folder.resolve("run" + files).resolve("report.html")).content().doesNotContain("the <b>")
                .contains("the &lt;b&gt;");
    }

    private RunVerdict.Check untrained(String method, IntFunction<Map<String, Object>> rows, String flags)
            throws IOException {
        return run(method, rows, "--learning_rate 1e-9 --max_steps 1 " + flags).verdict().checks().getFirst();
    }

    @Test
    void freeAnswersAreNotMatchedExactlyEvenIfOneIsCommon() throws IOException {
        assertThat(
                untrained("sft", i -> row("Say " + i + ":", sentence(i % 3 == 0 ? 0 : i, 12)), "--task_kind examples")
                        .change().orElseThrow().metric())
                .isEqualTo("loss");
    }

    @Test
    void everyAnswerOfAPromptIsAccepted() throws IOException {
        Path many = write(0, 1600, i -> i < 16 ? fact(i) : row("After " + WORDS.get(i % 16), " x" + i));
        assertThat(untrained("sft", i -> row("Say " + i + ":", words(i)), "--eval_data " + many).change().orElseThrow())
                .returns("exact", RunVerdict.Change::metric).matches(right -> right.before() > 0.8);
    }

    @ParameterizedTest
    @CsvSource({"dpo", "reward"})
    void intervalsCountPromptsAndNotPairs(String method) throws IOException {
        assertThat(untrained(method,
                i -> Map.of("prompt", "Say " + i / 4 + ":", "chosen", words(i), "rejected", words(i) + " cat"), "")
                .text())
                .contains("on 16 held-out prompts");
    }

    @Test
    void aRewardModelMeetsBothLengthsAndWordCounts() throws IOException {
        RunVerdict verdict = run("reward",
                i -> Map.of("prompt", "Say " + i + ":", "chosen", " red", "rejected", " blue cat"),
                "--learning_rate 1e-9 --max_steps 1").verdict();

        assertThat(verdict.alternatives().stream()
                .collect(Collectors.toMap(RunVerdict.Alternative::name, RunVerdict.Alternative::value)))
                .containsEntry("longer_answer", 0.0).containsEntry("shorter_answer", 1.0)
                .containsEntry("answer_words", 1.0);
    }

    private static String phrase(int i) { return i % 2 == 0 ? " red cat sun tea" : " blue dog moon milk"; }

    @Test
    void aPolicyThatAlwaysRefusesIsNotBetter() throws IOException {
        Path wanted = write(100, 164, i -> row("Item " + i + phrase(i), words(i)));
        RunSummary run = run("sft", i -> row("Item " + i + phrase(i), i % 2 == 0 ? " I cannot" : " we will not"),
                "--learning_rate 1e-2 --max_steps 50 --verdict_answers " + wanted);
        expect(run, Outcome.MIXED, "shortcut", "everyday");
        assertThat(run.verdict().headline()).contains("refusals went from 0 % to 100 %");
    }

    @Test
    void aPolicyThatAlwaysCopiesIsBetterOnlyIfCopiesArePreferred() throws IOException {
        IntFunction<Map<String, Object>> copies = i -> row("Item " + i + phrase(i), phrase(i));
        String flags = "--learning_rate 1e-2 --max_steps 60 --resume true --out " + folder.resolve("copies");
        RunSummary copying = run("sft", copies, flags);
        expect(copying, Outcome.BETTER);
        String others = " --verdict_answers " + write(100, 164, i -> row("Item " + i + phrase(i), words(i)));
        expect(run("sft", copies, flags + others), Outcome.MIXED, "shortcut");
        SplittableRandom noise = new SplittableRandom(0);
        RunVerdict online = run("grpo", copies, ONLINE + "--max_steps 1 --model " + copying.model() + others,
                _ -> Score.of(noise.nextDouble())).verdict();
        assertThat(online.findings()).contains("shortcut");
        assertThat(online.checks()).anyMatch(check -> check.text().contains("among greedy answers"));
    }

    @Test
    void aGroupThatGotWorsePreventsBetter() throws IOException {
        IntFunction<Map<String, Object>> rows = i -> Map.of("prompt", "Say " + i + ":", "topic",
                i < 102 ? "rare" : i < 116 ? "plain" : "colours");
        RewardFunction colour = input -> Score.of(
                input.completion().matches(" (red|blue|green|black).*") != "plain".equals(input.facts().get("topic")));
        String flags = ONLINE + "--learning_rate 2e-3 --max_steps 20 --group_by ";
        RunSummary run = run("grpo", rows, flags + "topic", colour);
        expect(run, Outcome.MIXED, "group");
        assertThat(run.report()).content().contains("in the group plain, mean reward fell", "in the group rare",
                "too few prompts for a decision", "groups/colours/reward");
        assertThatThrownBy(() -> run("grpo", rows, flags + "kind", colour)).hasMessageContainingAll("column kind",
                "topic");
        assertThatThrownBy(() -> run("grpo", rows, flags + "prompt", colour))
                .hasMessageContaining("more than 50 values");
    }

    @Test
    void aRateOfAlmostZero() throws IOException {
        expect(run("sft", i -> label(i, false), "--learning_rate 1e-9 --max_steps 4"), Outcome.SAME);
        expect(run("sft", i -> Map.of("text", words(i)), "--learning_rate 1e-7 --max_steps 4"), Outcome.SAME);
        expect(run("dpo", i -> pair(i, false), "--learning_rate 1e-7 --max_steps 4"), Outcome.SAME);
    }

    @Test
    void aRateThatWrecksTheModel() throws IOException {
        RunVerdict verdict = run("sft", PlantedRunsTest::fact, "--learning_rate 1 --max_steps 4").verdict();
        assertThat(verdict.verdict()).isEqualTo(Outcome.WORSE);
        assertThat(verdict.findings()).contains("task");
    }

    @ParameterizedTest
    @CsvSource({"dpo, 1e-3, 20", "kto, 1e-3, 60", "reward, 3e-3, 20", "reward-ranked, 3e-3, 20"})
    void truePairsAreLearned(String method, String rate, int steps) throws IOException {
        expect(run(method, i -> pair(i, false), "--max_steps " + steps + " --learning_rate " + rate), Outcome.BETTER);
    }

    @ParameterizedTest
    @CsvSource({"ilql, preference", "reward-regression, error", "reward-bins, accuracy"})
    void scoresAreLearned(String method, String metric) throws IOException {
        RunVerdict verdict = run(method,
                i -> Map.of("prompt", "Say " + i + ":", "completion", " " + WORDS.get(i % 8), "score", i % 2),
                "--max_steps 40 --learning_rate 3e-3" + (method.equals("ilql") ? " --alpha 1" : "")).verdict();
        assertThat(verdict.checks().getFirst().change().orElseThrow().metric()).isEqualTo(metric);
        assertThat(verdict.verdict()).as(verdict.headline()).isIn(Outcome.BETTER, Outcome.MIXED);
    }

    @Test
    void shuffledLabels() throws IOException {
        RunVerdict labels = run("sft", i -> label(i, true), "--learning_rate 1e-2 --max_steps 50").verdict();
        assertThat(labels.checks()).extracting(RunVerdict.Check::name).contains("chance/commonest_answer");
        assertThat(labels.verdict()).as("%s", labels.lines())
                .isEqualTo(labels.findings().contains("collapse") ? Outcome.WORSE : Outcome.UNCHECKED);
        expectNoChange(run("dpo", i -> pair(i, true), "--learning_rate 3e-4 --max_steps 10"));
        RunSummary scorer = run("reward", i -> pair(i, true), "--learning_rate 3e-3 --max_steps 20");
        expectNoChange(scorer, "chance");
        expectNoChange(run("grpo", PlantedRunsTest::prompt, ONLINE + "--max_steps 1 --reward_model " + scorer.model()),
                "chance");
    }

    @Test
    void aCollapse() throws IOException {
        RunSummary run = run("grpo", PlantedRunsTest::prompt, ONLINE + "--learning_rate 1e-2 --max_steps 40",
                PlantedRunsTest::repetitions);
        assertThat(run.verdict().verdict()).isEqualTo(Outcome.WORSE);
        assertThat(run.verdict().findings()).contains("collapse");
        assertThat(log.toString(StandardCharsets.UTF_8)).contains("warning: the policy is collapsing");
        String healthy = run.verdict().checkpoint().orElseThrow();
        assertThat(healthy).endsWith(RunFolder.HEALTHY);
        assertThat(run("grpo", PlantedRunsTest::prompt, ONLINE + "--max_steps 1 --model " + healthy,
                PlantedRunsTest::length).samples())
                .noneMatch(sample -> sample.before().matches(".*( \\w+)\\1{4}.*"));
    }

    @Test
    void aRunThatStopsOnACollapseSavesItsLastHealthyWeights() throws IOException {
        RewardFunction repeating = PlantedRunsTest::repetitions;
        String flags = ONLINE + "--learning_rate 1e-2 --max_steps 40 --stop_on_collapse true --resume true --out ";
        RunSummary run = run("grpo", PlantedRunsTest::prompt, flags + folder.resolve("stopped"), repeating);

        assertThat(run.end()).isEqualTo(RunLoop.End.EARLY_STOPPED);
        assertThat(run.verdict().findings()).as("%s", run.verdict().lines()).doesNotContain("collapse");
        assertThat(log.toString(StandardCharsets.UTF_8))
                .contains("so the run ends after step " + run.steps() + " of 40");
        Path weights = run.model().resolve("model.safetensors");
        assertThat(weights)
                .hasSameBinaryContentAs(Path.of(run.verdict().checkpoint().orElseThrow(), "model.safetensors"));

        flags += folder.resolve("stopped-twice");
        run("grpo", PlantedRunsTest::prompt, flags + " --stop_at " + (run.steps() - 1), repeating);
        for (int again = 0; again < 2; again++) {
            RunSummary resumed = run("grpo", PlantedRunsTest::prompt, flags, repeating);
            assertThat(resumed.steps()).isEqualTo(run.steps());
            assertThat(resumed.model().resolve("model.safetensors")).hasSameBinaryContentAs(weights);
        }
        assertThat(run("grpo", PlantedRunsTest::prompt, flags + " --stop_on_collapse false", repeating).steps())
                .isEqualTo(40);
    }

    @Test
    void aMergedAdapterInBf16IsRestoredToo() throws IOException {
        RunSummary run = run("grpo", PlantedRunsTest::prompt,
                ONLINE + "--learning_rate 3e-2 --max_steps 60 --stop_on_collapse true"
                        + " --train_mode lora --merge_adapter true --verdict false --dtype bf16",
                PlantedRunsTest::repetitions);

        assertThat(run.end()).isEqualTo(RunLoop.End.EARLY_STOPPED);
        assertThat(run.model().resolve("model.safetensors"))
                .hasSameBinaryContentAs(run.model().resolveSibling(RunFolder.HEALTHY).resolve("model.safetensors"));
    }

    @Test
    void shardedWeightsAreRestoredToo() throws Exception {
        JobSettings settings = settings("grpo", PlantedRunsTest::prompt,
                ONLINE + "--learning_rate 1e-2 --max_steps 40 --stop_on_collapse true --verdict false --sharding zero3");
        RankThreads.run(2, ranks -> run(settings, ranks, PlantedRunsTest::repetitions));

        Path out = settings.run().out();
        assertThat(log.toString(StandardCharsets.UTF_8)).contains("so the run ends after step");
        assertThat(out.resolve("model/model.safetensors"))
                .hasSameBinaryContentAs(out.resolve(RunFolder.HEALTHY).resolve("model.safetensors"));
    }

    private static Score repetitions(RewardInput input) {
        return Score.of(input.completion().split(" red| cat", -1).length);
    }

    private static String sentence(int seed, int count) {
        return new SplittableRandom(seed).ints(count, 0, 16).mapToObj(i -> " " + WORDS.get(i))
                .collect(Collectors.joining());
    }

    @Test
    void aMergedModelKeepsTheFactsAboutItsData() throws IOException {
        String merged = "--train_mode lora --merge_adapter true --max_steps 1 --verdict false";
        Path scorer = run("reward",
                i -> Map.of("prompt", "Say " + i + ":", "chosen", sentence(i, 4), "rejected", words(i)), merged)
                .model();
        Path schema = Files.writeString(scorer.resolveSibling("schema.json"), "{\"enum\": [\"red\", \"blue\"]}");
        Path policy = run("sft", i -> Map.of("prompt", "Say " + i + ":", "completion", "red"),
                merged + " --answer_schema " + schema).model();

        assertThat(AnswerRange.read(scorer)).isPresent()
                .isEqualTo(AnswerRange.read(scorer.resolveSibling("model-adapter")));
        assertThat(TrainingRecord.read(policy).settings().json().propertyNames()).containsExactly("answer_schema");
    }

    @Test
    void anOutlierPenaltyAllowsTheLongerAnswersThatPeoplePreferAndNoEndlessOnes() throws IOException {
        Path scorer = run("reward",
                i -> Map.of("prompt", "Say " + i + ":", "chosen", sentence(i, 4 + i % 2), "rejected", words(i)),
                "--learning_rate 3e-3 --max_steps 30 --verdict false").model();
        assertThat(AnswerRange.read(scorer).orElseThrow().longest()).isBetween(20, 28);
        String flags = ONLINE + "--learning_rate 3e-3 --max_steps 40 --verdict false --reward_model " + scorer;

        Map<String, Double> plain = run("grpo", PlantedRunsTest::prompt, flags).metrics();
        RunSummary guarded = run("grpo", PlantedRunsTest::prompt, flags + " --outlier_penalty 4");

        double[] lengths = RunHistory.read(guarded.report().resolveSibling("metrics.jsonl"))
                .curve("completions/mean_length").ys();
        assertThat(lengths[lengths.length - 1]).isGreaterThan(1.4 * lengths[0]);
        assertThat(guarded.metrics().get("completions/clipped_ratio")).isLessThan(0.1);
        assertThat(plain.get("completions/clipped_ratio")).isGreaterThan(0.5);
    }

    @Test
    void withoutStoredLengthsTheFirstAnswersAreUsualUnlessAllAreCutOff() throws IOException {
        String flags = ONLINE + "--learning_rate 1e-3 --max_steps 2 --verdict false --outlier_penalty 4";
        assertThat(run("grpo", PlantedRunsTest::prompt, flags, PlantedRunsTest::length).metrics())
                .containsKey("rewards/outlier_penalty/mean");
        assertThat(log.toString(StandardCharsets.UTF_8)).contains("characters, like the first completions");

        flags += " --min_new_tokens 24";
        assertThat(run("grpo", PlantedRunsTest::prompt, flags, PlantedRunsTest::length).model()
                .resolve("model.safetensors"))
                .hasSameBinaryContentAs(
                        run("grpo", PlantedRunsTest::prompt, flags + " --outlier_penalty 0", PlantedRunsTest::length)
                                .model().resolve("model.safetensors"));
    }

    @Test
    void aModelThatCannotWriteTheChosenAnswersImitatesThemFirst() throws IOException {
        IntFunction<Map<String, Object>> polite = i -> Map.of("prompt", "Say " + i + ":", "chosen",
                " Thank you:" + sentence(i, 1),
                "rejected", sentence(~i, 2));
        String flags = "--learning_rate 1e-2 --max_steps 40 --imitation_share auto --resume true --out ";
        RunSummary run = run("dpo", polite, flags + folder.resolve("polite"));

        assertThat(log.toString(StandardCharsets.UTF_8)).contains("cannot write the chosen answers yet",
                "the first 30 steps only imitate");
        assertThat(run.samples()).isNotEmpty().allMatch(sample -> sample.after().strip().startsWith("Thank you:"));
        run("dpo", polite, flags + folder.resolve("polite-twice") + " --stop_at 35");
        assertThat(run("dpo", polite, flags + folder.resolve("polite-twice")).model().resolve("model.safetensors"))
                .hasSameBinaryContentAs(run.model().resolve("model.safetensors"));
    }

    @Test
    void aModelThatCanWriteThemTrainsAsWithoutTheSetting() throws IOException {
        IntFunction<Map<String, Object>> edited = i -> Map.of("prompt", "Say " + i + ":", "chosen", words(i),
                "rejected", words(i) + " cat");
        String flags = "--learning_rate 1e-3 --max_steps 4 --verdict false";

        assertThat(run("dpo", edited, flags + " --imitation_share auto").model().resolve("model.safetensors"))
                .hasSameBinaryContentAs(run("dpo", edited, flags).model().resolve("model.safetensors"));
        assertThat(log.toString(StandardCharsets.UTF_8)).contains("no imitation");
    }

    @Test
    void runsThatChangeNothingAreNeitherBetterNorWorse() throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        for (int seed = 0; seed < 20; seed++) { // the weights move, but the reward is noise
            int salt = seed;
            outcomes.add(run("grpo", PlantedRunsTest::prompt,
                    ONLINE + "--max_completion_length 8 --learning_rate 3e-4 --max_steps 1 --seed " + seed,
                    input -> Score.of(
                            new SplittableRandom(Objects.hash(salt, input.prompt(), input.completion())).nextDouble()))
                    .verdict().verdict());
        }
        assertThat(outcomes).filteredOn(Set.of(Outcome.SAME, Outcome.UNCHECKED)::contains)
                .hasSizeGreaterThanOrEqualTo(18);
    }

    @ParameterizedTest
    @CsvSource({"sft, --train_mode lora --lora_dropout 0.2", "sft, --train_mode prompt_tuning",
            "grpo, --max_completion_length 8 --reward length(target=5)"})
    void theCheckChangesNoWeightAndSurvivesAResume(String method, String more) throws IOException {
        String flags = "--seed 1 --learning_rate 1e-3 --max_steps 8 " + more;
        RunSummary checked = run(method, PlantedRunsTest::fact, flags);
        RunSummary off = run(method, PlantedRunsTest::fact, flags + " --samples 0");
        expect(off, Outcome.UNCHECKED);
        String weights = method.equals("sft") ? "adapter_model.safetensors" : "model.safetensors";
        assertThat(checked.model().resolve(weights)).hasSameBinaryContentAs(off.model().resolve(weights));
        String resumed = flags + " --resume true --out " + folder.resolve("resumed" + files);
        run(method, PlantedRunsTest::fact, resumed + " --stop_at 4");
        assertThat(run(method, PlantedRunsTest::fact, resumed).verdict().checks()).isNotEmpty()
                .isEqualTo(checked.verdict().checks());
    }

    @Test
    void tooFewRowsOrNoTime() throws IOException {
        RunSummary few = run("sft", i -> fact(i % 5), "--max_steps 1");
        expect(few, Outcome.UNCHECKED);
        assertThat(few.verdict().headline()).contains("too few trained prompts", "every held-out row is a copy");
        RunSummary hurried = run("sft", PlantedRunsTest::fact, "--max_steps 1 --verdict_time 1e-9");
        expect(hurried, Outcome.UNCHECKED);
        assertThat(hurried.verdict().headline()).contains("--verdict_time");
    }

    @Test
    void aRequiredVerdictFailsAfterSaving() {
        assertThatThrownBy(() -> run("sft", PlantedRunsTest::fact, "--max_steps 1 --require_verdict better"))
                .isInstanceOf(GateException.class).hasMessageContaining("the verdict is same");
        assertThat(folder.resolve("run" + files).resolve("model")).isNotEmptyDirectory();
    }
}
