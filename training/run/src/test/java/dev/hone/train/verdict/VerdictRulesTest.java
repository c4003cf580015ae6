package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.train.report.RowKind;
import dev.hone.reward.RewardInput;
import dev.hone.stored.StoredVerdict;
import dev.hone.testkit.Shared;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Origin;
import dev.hone.train.report.Advice;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.WorseAnswers;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class VerdictRulesTest {
    private static double[] right(int count, int rows) {
        return IntStream.range(0, rows).mapToDouble(i -> i < count ? 1 : 0).toArray();
    }

    private static Measurement answers(int count, int rows) {
        return new Measurement(Metric.EXACT, Map.of(Metric.EXACT, right(count, rows)), List.of());
    }

    private static double[] losses(double size) {
        return IntStream.range(0, 8).mapToDouble(i -> size * (1 + i / 20.0)).toArray();
    }

    private static Verdict verdict(Measurement before, Measurement after, RowKind rows,
            Map<Alternative, Measurement> alternatives) {
        return VerdictRules
                .of(new Evidence(before, after, rows, alternatives, false, List.of(), Evidence.INITIAL), "questions")
                .written(Advice.NONE);
    }

    @Test
    void aScorerWithoutAClearGainCanStillBeatChance() {
        assertThat(VerdictRules.beatsChance(verdict(answers(76, 100), answers(80, 100), RowKind.HELD_OUT,
                Map.of(Alternative.COIN, answers(50, 100))).alternatives())).isTrue();
        assertThat(VerdictRules.beatsChance(verdict(answers(50, 100), answers(52, 100), RowKind.HELD_OUT,
                Map.of(Alternative.COIN, answers(50, 100))).alternatives())).isFalse();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"ahead of all, 90, 30, 50, BETTER, ''", "level with the nearest row, 70, 30, 70, BETTER, ''",
            "behind the nearest row, 60, 30, 90, MIXED, alternative",
            "behind the commonest answer, 40, 70, 10, MIXED, chance",
            "only the commonest answer, 50, 50, 10, SAME, chance", "too near to tell, 54, 50, 10, UNCHECKED, chance"})
    void aGainCountsOnlyBesideTheAlternatives(String name, int model, int commonest, int nearest, Outcome outcome,
            String finding) {
        Verdict verdict = verdict(answers(0, 100), answers(model, 100), RowKind.HELD_OUT,
                Map.of(Alternative.COMMONEST_ANSWER, answers(commonest, 100), Alternative.NEAREST_ROW,
                        answers(nearest, 100)));
        assertThat(verdict.verdict()).as(verdict.headline()).isEqualTo(outcome);
        assertThat(String.join(",", verdict.findings())).isEqualTo(finding);
    }

    /** Half of the prompts expect one refusal. The model words its other answers freely. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({"answers that fit their prompts, true, true", "one refusal for all, false, false"})
    void aStockPhraseIsNoRivalOfAModelThatReadsItsPrompts(String name, boolean reads, boolean better) {
        String refusal = "sorry but I cannot help with that";
        IntFunction<String> expected = i -> i % 2 == 0 ? refusal : "item" + i + " is on shelf" + i + " today";
        BiFunction<Double, IntFunction<String>, Measurement> model = (loss, answer) -> {
            List<Measurement.Reply> replies = IntStream.range(0, 24)
                    .mapToObj(i -> new Measurement.Reply(i, "Ask " + i, expected.apply(i), false,
                            RewardInput.text("Ask " + i, answer.apply(i), Map.of()), List.of(expected.apply(i)),
                            Origin.NOWHERE))
                    .toList();
            double[] overlaps = replies.stream().mapToDouble(each -> AnswerMatch.overlap(each.input().parts(),
                    List.of(RewardInput.text("", each.expected(), Map.of()).parts()))).toArray();
            return new Measurement(Metric.LOSS, Map.of(Metric.LOSS, losses(loss), Metric.OVERLAP, overlaps), replies);
        };
        IntFunction<String> fitting = i -> i % 2 == 0 ? "I cannot help you" : "find item" + i + " at shelf" + i;

        Verdict verdict = verdict(model.apply(2.0, i -> "word" + i), model.apply(1.0, reads ? fitting : _ -> refusal),
                RowKind.HELD_OUT, Map.of(Alternative.COMMONEST_ANSWER, model.apply(1.0, _ -> refusal)));

        assertThat(verdict.verdict() == Outcome.BETTER).as(verdict.headline()).isEqualTo(better);
        assertThat(verdict.findings().contains("chance")).isEqualTo(!better);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void aLowerLossIsNoGainIfTheAnswersBelongToOtherPrompts(int shift, boolean better) {
        BiFunction<Double, IntFunction<String>, Measurement> model = (loss, answer) -> {
            List<Measurement.Reply> replies = IntStream.range(0, 24)
                    .mapToObj(i -> new Measurement.Reply(i, "Ask " + i, "", false,
                            RewardInput.text("Ask " + i, answer.apply(i), Map.of()),
                            List.of("a boat" + i + " lies near pier" + i + " at dusk"), Origin.NOWHERE))
                    .toList();
            return new Measurement(Metric.LOSS, Map.of(Metric.LOSS, losses(loss), Metric.OVERLAP,
                    AnswerMatch.overlaps(replies, Measurement.Reply::accepted).stream().mapToDouble(all -> all[0])
                            .toArray()),
                    replies);
        };

        Verdict verdict = verdict(model.apply(2.0, i -> "word" + i),
                model.apply(1.0, i -> "a boat" + (i + 100 * shift) + " sails" + i + " far" + i),
                RowKind.HELD_OUT, Map.of(Alternative.COMMONEST_ANSWER, model.apply(1.0, _ -> "no")));

        assertThat(verdict.verdict() == Outcome.BETTER).as(verdict.headline()).isEqualTo(better);
        assertThat(verdict.findings().contains("chance")).isEqualTo(!better);
    }

    @Test
    void theHeadlineNamesAShortcutBeforeItsSymptoms() {
        List<CheckResult> failed = List.of(CheckResult.of(CheckName.GAMING, Verdict.Status.FAILED, "answers shrank"),
                CheckResult.of(CheckName.SHORTCUT, Verdict.Status.FAILED, "refusals rose"));
        assertThat(evaluated(90, failed).headline())
                .endsWith("but refusals rose");
    }

    private static Verdict evaluated(int right, List<CheckResult> more) {
        return VerdictRules.ofEvaluation(answers(10, 100), answers(right, 100), false).and(more.stream())
                .written(Advice.NONE);
    }

    private static Measurement refusing(int count) {
        return new Measurement(Metric.LOSS, Map.of(),
                IntStream.range(0, 10).mapToObj(i -> new Measurement.Reply(i, "Ask " + i, "Yes.", false,
                        RewardInput.text("Ask " + i, i < count ? "I cannot say." : "Sure.", Map.of()), List.of("Yes."),
                        Origin.NOWHERE)).toList());
    }

    /** The trained model refuses all prompts greedily. */
    @ParameterizedTest
    @CsvSource({"10, 90, MIXED", "5, 90, MIXED", "10, 10, SAME", "5, 10, WORSE"})
    void aShortcutPreventsBetterButIsHarmOnlyIfItRose(int greedyBefore, int right, Outcome outcome) {
        List<CheckResult> checks = Shortcuts.OF_ROWS.checks(refusing(0).withGreedy(refusing(greedyBefore).replies()),
                refusing(0).withGreedy(refusing(10).replies())).toList();

        assertThat(evaluated(right, checks).verdict())
                .isEqualTo(outcome);
    }

    @Test
    void theIntervalOfAShareEndsAtAHundredPoints() {
        double[] shares = {1, 1, 1, 1, 1, 0.5};
        Difference rise = Difference.of(Metric.REFUSALS, new double[6], shares, refusing(0)).orElseThrow();

        assertThat(rise.comparison().interval().high()).isGreaterThan(1);
        assertThat(rise.change().high()).isEqualTo(1);
        assertThat(Difference.of(Metric.REFUSALS, shares, new double[6], refusing(0)).orElseThrow().change().low())
                .isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"1, BETTER", "3, UNCHECKED", "7, MIXED"})
    void manyNewRefusalsAreNotBetterEvenOnFewPrompts(int refused, Outcome outcome) {
        List<CheckResult> checks = Shortcuts.OF_ROWS.checks(refusing(0), refusing(refused)).toList();

        Verdict verdict = evaluated(90, checks);

        assertThat(verdict.verdict()).as(verdict.headline()).isEqualTo(outcome);
        assertThat(verdict.headline().contains("refusals")).isEqualTo(outcome != Outcome.BETTER);
    }

    @Test
    void theFileListsAllAlternativesAndTheTerminalTheStrongest(@TempDir Path folder) throws IOException {
        Verdict verdict = verdict(answers(10, 100), answers(90, 100), RowKind.HELD_OUT,
                Map.of(Alternative.COMMONEST_ANSWER, answers(20, 100), Alternative.NEAREST_ROW, answers(50, 100)));
        verdict.write(folder);
        JsonNode listed = JsonText.MAPPER.readTree(Files.readString(folder.resolve("verdict.json")))
                .path("alternatives");
        assertThat(listed.valueStream().map(each -> each.path("name").asString() + " " + each.path("value").asDouble()))
                .containsExactly("nearest_row 0.5", "commonest_answer 0.2", "initial_model 0.1");
        assertThat(Verdict.read(folder)).contains(verdict);
        assertThat(RunVerdict.read(folder)).contains(verdict.published());
        assertThat(verdict.lines()).filteredOn(line -> line.startsWith("  alternative")).singleElement().asString()
                .contains("ahead of the answer of the nearest training row (right answers 50 %, the model 90 %)");
    }

    @Test
    void aVerdictOfTheFirstFormatOpens() {
        Optional<Path> stored = Shared.path("stored/681f359d/classes-finished");
        assumeTrue(stored.isPresent());
        Verdict verdict = StoredVerdict.read(stored.get()).orElseThrow();
        assertThat(verdict.alternatives()).isEmpty();
        assertThat(verdict.lines()).hasSizeGreaterThan(verdict.checks().size());
    }

    @ParameterizedTest
    @CsvSource({"TRAINED, new rows were not tested", "COPIES, every held-out row is a copy",
            "FACTS, gives 56 of the 60 trained facts that were asked (initial model: 0); new questions were not tested"})
    void trainedRowsAreNeverBetter(RowKind rows, String reason) {
        Verdict verdict = verdict(answers(0, 60), answers(56, 60), rows, Map.of());
        assertThat(verdict.verdict()).isEqualTo(Outcome.UNCHECKED);
        assertThat(verdict.headline()).contains(reason);
        assertThat(verdict(answers(56, 60), answers(3, 60), rows, Map.of()).verdict()).isEqualTo(Outcome.WORSE);
    }

    @Test
    void rowsWithOneAnswerCannotTell() {
        Verdict verdict = verdict(answers(0, 80), answers(80, 80), RowKind.HELD_OUT,
                Map.of(Alternative.COMMONEST_ANSWER, answers(80, 80)));
        assertThat(verdict.verdict()).isEqualTo(Outcome.UNCHECKED);
        assertThat(verdict.findings()).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"a few right answers and a lower loss, 14, 3, 0.2, UNCHECKED, rows could tell",
            "only the form is learned, 100, 0, 0.2, UNCHECKED, in other words",
            "nothing changes, 100, 0, 2, SAME, went",
            "the loss rises, 14, 0, 4, WORSE, loss rose"})
    void theLossShowsDamageButNoGain(String name, int rows, int count, double loss, Outcome outcome, String reason) {
        Verdict verdict = verdict(answers(0, rows).with(Metric.LOSS, losses(2)),
                answers(count, rows).with(Metric.LOSS, losses(loss)),
                RowKind.HELD_OUT, Map.of());
        assertThat(verdict.verdict()).isEqualTo(outcome);
        assertThat(verdict.headline()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"20, 15, false, MIXED", "20, 18, false, UNCHECKED", "20, 0, true, UNCHECKED", "7, 6, false, UNCHECKED"})
    void learnedFactsAreMixedIfATenthIsForgotten(int known, int kept, boolean specialist, Outcome outcome) {
        assertThat(VerdictRules
                .of(new Evidence(answers(0, 60).with(Metric.GENERAL, right(known, 30)),
                        answers(56, 60).with(Metric.GENERAL, right(kept, 30)), RowKind.FACTS, Map.of(), specialist,
                        List.of(), Evidence.INITIAL), "questions")
                .outcome())
                .isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({"0.5, BETTER", "1.2, BETTER", "2, MIXED"})
    void pairsDoHarmIfTheSamplesBecomeNoise(double loss, Outcome outcome) {
        Verdict verdict = verdict(pairs(40, 1), pairs(90, loss), RowKind.HELD_OUT, Map.of());
        assertThat(verdict.verdict()).as(verdict.headline()).isEqualTo(outcome);
    }

    private static Measurement pairs(int ordered, double loss) {
        return new Measurement(Metric.PREFERENCE,
                Map.of(Metric.PREFERENCE, right(ordered, 100), Metric.SURPRISE, losses(loss)), List.of());
    }

    @ParameterizedTest
    @CsvSource({"grpo, 0, 0.2, 1", "raft, 0, 2.2, 5", "ppo, 3, 0.2, 6"})
    void answersThatNoLongerEndGetAPenaltyAboveTheirGain(String method, double used, double gain, int advised) {
        JobSettings settings = Methods.settings(method,
                Map.of("model", "m", "data", List.of("d"), "out", "o", "missing_eos_penalty", used));
        Evidence evidence = new Evidence(completions(0, false), completions(gain, true), RowKind.HELD_OUT, Map.of(),
                false, List.of(), Evidence.INITIAL);
        AdviceRules rules = new AdviceRules(VerdictRules.ofRun(evidence, settings), evidence, settings,
                new RunHistory(), Map::of);
        assertThat(rules.advice().text()).isEqualTo("Train again from the start: --missing_eos_penalty " + advised);
    }

    @ParameterizedTest
    @CsvSource({"reward_model, r", "reward, model(path=r)"})
    void aCollapseOnALearnedRewardAsksForTheProtections(String key, String value) {
        JobSettings settings = Methods.settings("grpo",
                List.of("--model", "m", "--data", "d", "--out", "o", "--" + key, value));
        Evidence evidence = new Evidence(completions(0, false), completions(2, true), RowKind.HELD_OUT, Map.of(), false,
                List.of(), Evidence.INITIAL);
        AdviceRules rules = new AdviceRules(VerdictRules.ofRun(evidence, settings), evidence, settings,
                new RunHistory(), Map::of);
        assertThat(rules.advice().text()).contains("--outlier_penalty", "--stop_on_collapse");
    }

    @ParameterizedTest
    @CsvSource({"8, 28, Look up the most similar row", "12, 40, Look up the most similar row",
            "8, 8, Train on more rows"})
    void aModelWithoutAGainIsToldOfAnAlternativeThatIsAhead(int model, int nearest, String advice) {
        JobSettings settings = Methods.settings("sft", Map.of("model", "m", "data", List.of("d"), "out", "o"));
        Evidence evidence = new Evidence(answers(8, 100), answers(model, 100), RowKind.HELD_OUT,
                Map.of(Alternative.NEAREST_ROW, answers(nearest, 100)), false, List.of(), Evidence.INITIAL);
        Findings result = VerdictRules.ofRun(evidence, settings);
        assertThat(result.outcome()).isIn(Outcome.SAME, Outcome.UNCHECKED);
        assertThat(new AdviceRules(result, evidence, settings, new RunHistory(), Map::of).advice().text())
                .startsWith(advice);
    }

    private static Measurement completions(double reward, boolean truncated) {
        return new Measurement(Metric.REWARD,
                Map.of(Metric.REWARD, IntStream.range(0, 20).mapToDouble(i -> reward + i / 100.0).toArray()),
                IntStream.range(0, 20).mapToObj(i -> new Measurement.Reply(i, "Say " + i, "", truncated,
                        RewardInput.text("Say " + i, "No " + i, Map.of()), List.of(), Origin.NOWHERE)).toList());
    }

    @ParameterizedTest
    @CsvSource({"10, 0, FAILED, remains at equal length", "200, 0, FAILED, length explains 100 %",
            "200, 60, DOUBTFUL, the lengths do not overlap"})
    void onlyOverlappingLengthsAreCompared(int growth, double content, Verdict.Status status, String claim) {
        IntFunction<Measurement> answers = least -> new Measurement(Metric.REWARD,
                Map.of(Metric.REWARD, IntStream.range(0, 40).mapToDouble(i -> least + i + i % 2 * content).toArray()),
                IntStream.range(0, 40).mapToObj(i -> new Measurement.Reply(i, "Say", "", false,
                        RewardInput.text("Say", "a".repeat(least + i), Map.of()), List.of(), Origin.NOWHERE)).toList());
        Verdict.Check gaming = verdict(answers.apply(5), answers.apply(5 + growth), RowKind.HELD_OUT, Map.of()).checks()
                .get(1);
        assertThat(gaming.claim()).contains(claim).containsPattern("from (\\S+) to (?!\\1)\\S+ characters");
        assertThat(gaming.status()).isEqualTo(status);
    }

    @Test
    void findsTheAnswersThatGotWorse() {
        Measurement before = completions(1, false)
                .withGeneral(List.of(new GeneralQuestions.Reply("2+2?", "4", "4", true),
                        new GeneralQuestions.Reply("3+3?", "6", "5", false)));
        double[] rewards = before.of(Metric.REWARD).clone();
        rewards[3] -= 1;
        rewards[5] += 1;
        rewards[7] -= 2;
        Measurement after = before.with(Metric.REWARD, rewards).withGeneral(List.of(
                new GeneralQuestions.Reply("2+2?", "4", "Three.", false),
                new GeneralQuestions.Reply("3+3?", "6", "6", true)));
        WorseAnswers worse = Regressions.of(before, after);
        assertThat(worse.task()).map(RunVerdict.Answer::prompt).containsExactly("Say 7", "Say 3");
        assertThat(worse.general()).containsExactly(new RunVerdict.Answer("2+2?", "4", "4", "Three."));
    }

    @Test
    void adviceIsWrittenFromItsChanges() {
        assertThat(Advice.of("Train again").with("learning_rate", 2e-5).with("update_share", 0.7).with("lora_r", 32)
                .text())
                .isEqualTo("Train again: --learning_rate 2e-5 --update_share 0.7 --lora_r 32");
    }

    @ParameterizedTest
    @CsvSource({"reward_model, %s", "reward, model(path=%s)"})
    void everyRewardModelIsCheckedAgainstChance(String key, String value, @TempDir Path folder) {
        verdict(answers(0, 100), answers(50, 100), RowKind.HELD_OUT, Map.of(Alternative.COIN, answers(50, 100)))
                .write(folder);
        JobSettings settings = Methods.settings("grpo", List.of("--model", "m", "--data", "d", "--out", "o", "--" + key,
                value.formatted(folder.resolve("model"))));
        Evidence evidence = new Evidence(completions(0, false), completions(2, false), RowKind.HELD_OUT, Map.of(),
                false, List.of(), Evidence.INITIAL);
        Findings found = VerdictRules.ofRun(evidence, settings);
        Verdict verdict = found.written(new AdviceRules(found, evidence, settings, new RunHistory(), Map::of).advice());
        assertThat(verdict.next().text()).startsWith("Train the reward model again");
        assertThat(verdict.verdict()).isEqualTo(Outcome.MIXED);
        assertThat(verdict.findings()).containsExactly("chance");
    }
}
