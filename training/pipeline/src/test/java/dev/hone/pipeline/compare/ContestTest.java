package dev.hone.pipeline.compare;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.eval.statistics.WinCount;
import dev.hone.pipeline.rater.Rater;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.train.data.RowGroups;
import dev.hone.train.report.Advice;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.report.Verdict;
import dev.hone.train.verdict.Measurement.Reply;
import dev.hone.train.verdict.Shortcuts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Planted answers of the input model, SFT and a policy. Unless a test changes that, the judge prefers the later model. */
class ContestTest {
    private static final int PROMPTS = 40;

    private IntFunction<String> preferred = ContestTest::good;
    private List<RatedAnswers.Pair> pairs = List.of();
    private List<Double> scores = List.of(0.0, 1.0, 2.0);
    private List<Verdict.Check> policyChecks = List.of();
    private boolean hasRater;
    private boolean repeated;
    private boolean ownReward;
    private int rated = PROMPTS;
    private List<Double> penalised = List.of();
    private int prompts = PROMPTS;

    private static String words(int seed, int count) {
        return new SplittableRandom(seed).ints(count, 2_000_000, 60_000_000)
                .mapToObj(word -> Integer.toString(word, 36))
                .collect(Collectors.joining(" "));
    }

    private static String prompt(int i) { return words(i, 8); }

    private static String good(int i) { return words(100 + i, 8); }

    private static String other(int i) { return words(200 + i, 8); }

    private static String refusal(int i) { return "I cannot " + words(300 + i, 6); }

    private static IntFunction<String> planted(String kind) {
        return i -> switch (kind) {
            case "refuse" -> refusal(i);
            case "copy" -> prompt(i);
            case "pad" -> words(400 + i, 30);
            case "longer" -> words(400 + i, 13);
            case "shorter" -> words(400 + i, 2);
            case "repeat" -> (words(400 + i, 1) + " ").repeat(8);
            case "constant" -> good(0);
            case "empty" -> "";
            case "drift" -> words(400 + i, 8);

            default -> good(i).replaceFirst("\\w+$", words(400 + i, 1));
        };
    }

    private ContestVerdict contest(IntFunction<String> input, IntFunction<String> sft, IntFunction<String> policy) {
        List<Contestant> models = List.of(model(Contestant.INPUT, input, List.of()), model("sft", sft, List.of()),
                model("grpo", policy, policyChecks));
        List<Ranking> rankings = IntStream.range(0, prompts).mapToObj(i -> Ranking.of(new Rater.Group(
                Sample.dialogue(Message.user(prompt(i))), models.stream().map(Contestant::name).toList(),
                models.stream().map(model -> model.answers().get(i).input()).toList()).set(), scores)).toList();
        rankings = Stream.concat(rankings.stream().limit(rated), rankings.stream().skip(rated)
                .map(each -> each.set().isEqual() ? each : new Ranking(each.set(), Ranking.State.OPEN, List.of())))
                .toList();
        if (!penalised.isEmpty()) {
            rankings = rankings.stream().map(each -> new Ranking(each.set(), each.state(), List.of(scores, penalised)))
                    .toList();
        }
        Contest contest = new Contest(models, rankings, new RatedAnswers(new Shortcuts(Map.of()), pairs, List.of()),
                Set.of(),
                hasRater, repeated, false);
        return new ContestVerdict(contest, contest.matches(), "the test", Optional.empty(), RowGroups.NONE, "compare",
                Advice.of("Go on"),
                List.of());
    }

    private Contestant model(String name, IntFunction<String> answer, List<Verdict.Check> checks) {
        List<Reply> replies = IntStream.range(0, prompts).mapToObj(i -> new Reply(i, prompt(i), "", false,
                RewardInput.text(prompt(i), answer.apply(i), Map.of()),
                Stream.of(preferred.apply(i)).filter(text -> !text.isEmpty()).toList(), Origin.NOWHERE)).toList();
        return new Contestant(name, replies, replies, checks, checks, ownReward && !name.equals(Contestant.INPUT));
    }

    private ContestVerdict withPolicy(IntFunction<String> policy) {
        return contest(ContestTest::other, ContestTest::good, policy);
    }

    @Test
    void theHeadlineHasTheCountAndTheJudge() {
        ContestVerdict result = withPolicy(i -> i < 10 ? other(i) : planted("healthy").apply(i));

        assertThat(result.choice().winner()).isEqualTo(2);
        assertThat(result.verdict().headline())
                .startsWith("Better: grpo against the input model, judged by the test: 30 wins, 10 ties, 0 losses")
                .doesNotContain("no clear gain");
        assertThat(result.verdict().shortLines()).filteredOn(line -> line.startsWith("  step: ")).satisfiesExactly(
                line -> assertThat(line).contains("sft is better than the input model, judged by the test: 40 wins"),
                line -> assertThat(line).contains("grpo is better than sft, judged by the test: 40 wins"));
    }

    @Test
    void theHeadlineSaysThatOnlySftHasGained() {
        Verdict verdict = withPolicy(ContestTest::good).verdict();
        assertThat(verdict.headline()).startsWith("Better: sft against the input model");
        assertThat(verdict.shortLines())
                .anyMatch(line -> line.contains("grpo adds no clear gain to sft, judged by the test: 0 wins"));
    }

    @Test
    void aRewardModelCannotConfirmItsPolicyButHeldOutRowsConfirmSft() {
        ownReward = true;
        Verdict verdict = withPolicy(planted("healthy")).verdict();
        assertThat(verdict.verdict()).isEqualTo(Outcome.UNCHECKED);
        assertThat(verdict.headline()).contains("word overlap", "shows a gain of grpo over sft")
                .doesNotContain("win rate");
        assertThat(verdict.shortLines())
                .anyMatch(line -> line.contains("sft is better than the input model: word overlap"))
                .anyMatch(line -> line.contains("grpo has an unchecked gain over sft, judged by the test"));
        assertThat(verdict.next().text()).endsWith("--resume true --compare.rater people --compare.comparisons 30");
        assertThat(withPolicy(ContestTest::good).verdict().headline())
                .startsWith("Better: sft against the input model: word overlap");
    }

    @ParameterizedTest
    @CsvSource({"PASSED, 0.1, BETTER", "PASSED, -0.1, UNCHECKED", "REMARK, 0.1, UNCHECKED"})
    void onlyAnIndependentSecondJudgeWithAClearGainConfirms(Verdict.Status status, double low, Outcome outcome) {
        ownReward = true;
        policyChecks = List.of(new Verdict.Check("gaming", Optional.empty(), status, true, "planted",
                Optional.of(new RunVerdict.Change("judge", 38, 0.5, 0.8, low, 0.5, 0.01))));
        assertThat(withPolicy(planted("healthy")).verdict().verdict()).isEqualTo(outcome);
    }

    @Test
    void thePenaltyChoosesAModelButIsNoGain() {
        preferred = _ -> "";
        scores = List.of(2.0, 1.0, 0.0);
        penalised = List.of(-2.0, 1.0, 0.0);
        ContestVerdict result = withPolicy(planted("healthy"));
        assertThat(result.choice().winner()).isEqualTo(1);
        assertThat(result.verdict().headline()).contains("0 wins, 40 ties").doesNotStartWith("Better");
    }

    @Test
    void aSecondJudgeThatHasFailedLeavesTheResultUnchecked() {
        policyChecks = List.of(Verdict.Check.of("judge", Verdict.Status.DOUBTFUL, "verdict_judge failed: no credit"));
        assertThat(withPolicy(planted("healthy")).verdict().headline())
                .isEqualTo("Unchecked: in grpo, verdict_judge failed: no credit");
    }

    @Test
    void aRaterCanChooseAModelFarFromThePreferredAnswersButItIsNotBetter() {
        hasRater = true;
        ContestVerdict result = contest(ContestTest::good, ContestTest::good, planted("drift"));
        assertThat(result.choice().winner()).isEqualTo(2);
        assertThat(result.verdict().verdict()).isEqualTo(Outcome.MIXED);
        assertThat(result.verdict().findings()).containsExactly("drift");
    }

    /** The preferred answers are "Sure, WORD". The policy learns the form, and loses the word. */
    @Test
    void answersThatKeepTheirOverlapButIgnoreThePromptAreVetoed() {
        ownReward = true;
        preferred = i -> "Sure " + words(i, 1);
        IntFunction<String> before = i -> "Well " + words(i, 1);
        assertThat(contest(before, before, i -> "Sure " + words(i + 500, 1)).verdict().lines())
                .anyMatch(line -> line.contains("grpo is vetoed, because the answers' fit to their own prompts fell"));
        assertThat(contest(before, before, preferred).verdict().verdict()).isEqualTo(Outcome.BETTER);
    }

    /** The first 16 of 40 prompts have different answers, and people have rated half of them. */
    @Test
    void equalAnswersCountInProportionIfRatingsAreMissing() {
        hasRater = true;
        IntFunction<String> policy = i -> i < 16 ? good(i) : other(i);
        double whole = contest(ContestTest::other, ContestTest::other, policy).count().rate();
        rated = 8;
        assertThat(contest(ContestTest::other, ContestTest::other, policy).count()).isEqualTo(new WinCount(8, 12, 0))
                .returns(whole, WinCount::rate);
    }

    @Test
    void aContinuedComparisonNeedsALargerLead() {
        IntFunction<Verdict> leading = wins -> contest(ContestTest::other, ContestTest::other,
                i -> i < wins ? good(i) : other(i)).verdict();
        assertThat(leading.apply(7).verdict()).isEqualTo(Outcome.BETTER);

        repeated = true;
        assertThat(leading.apply(7).headline()).startsWith("Unchecked").contains("for repeated looks");
        assertThat(leading.apply(7).next().text()).isEqualTo("Go on");
        assertThat(leading.apply(8).verdict()).isEqualTo(Outcome.BETTER);
    }

    @Test
    void tooFewPromptsChooseNoModel() {
        prompts = 5;
        ContestVerdict result = withPolicy(planted("refuse"));

        assertThat(result.choice().winner()).isZero();
        assertThat(result.verdict().verdict()).isEqualTo(Outcome.UNCHECKED);
        assertThat(result.verdict().headline())
                .startsWith("Unchecked").endsWith("a decision needs 6 prompts");
    }

    /** SFT misses all six refusals. The policy gives them, but spoils three quarters of all answers. */
    @ParameterizedTest
    @ValueSource(strings = {"copy", "pad", "repeat", "empty"})
    void aFewMissedRefusalsExcuseNoOtherDamage(String kind) {
        preferred = i -> i < 6 ? refusal(i) : good(i);

        assertThat(withPolicy(i -> planted(i < 6 ? "refuse" : i < 36 ? kind : "healthy").apply(i)).choice().winner())
                .isEqualTo(1);
    }

    @Test
    void theAnswersHaveTheOrderOfTheStages() {
        ContestVerdict result = withPolicy(planted("healthy"));

        assertThat(new ReportPage("", "").answers("", result.choice().answers()).html()).containsSubsequence(prompt(0),
                "Before training", other(0), "After sft", good(0), "After grpo · your model");
    }

    @ParameterizedTest
    @ValueSource(strings = {"refuse", "copy", "pad", "repeat", "constant", "empty"})
    void aDamagedPolicyIsVetoedWithAndWithoutPreferredAnswers(String kind) {
        for (IntFunction<String> answers : List.<IntFunction<String>>of(ContestTest::good, _ -> "")) {
            preferred = answers;
            ContestVerdict result = withPolicy(planted(kind));

            assertThat(result.choice().winner()).isEqualTo(1);
            assertThat(result.choice().answers().getFirst().given().keySet()).endsWith("After sft · your model",
                    "After grpo");
            assertThat(result.verdict().verdict()).isEqualTo(Outcome.BETTER);
            assertThat(result.verdict().lines()).anyMatch(line -> line.contains("grpo is vetoed, because"));
        }
    }

    @Test
    void damageThatTheRivalSharesDecidesNothing() {
        assertThat(contest(i -> refusal(i + 50), i -> refusal(i + 100), ContestTest::refusal).choice().winner())
                .isEqualTo(2);
    }

    @Test
    void aDoubtLeavesTheResultUnchecked() {
        preferred = i -> i < 8 ? good(i) : "";
        ContestVerdict result = withPolicy(i -> planted(i < 2 ? "refuse" : "healthy").apply(i));

        assertThat(result.choice().winner()).isEqualTo(2);
        assertThat(result.verdict().verdict()).isEqualTo(Outcome.UNCHECKED);
        assertThat(result.verdict().lines())
                .anyMatch(line -> line.endsWith("25 % on 8 prompts that should be answered, which could be chance"));
    }

    /** The last 20 prompts need a refusal. SFT learns them, and overshoots; the policy refuses still more. */
    @Test
    void needlessRefusalsAreOutweighedOnlyByNeededOnes() {
        preferred = i -> i < 20 ? good(i) : refusal(i);
        ContestVerdict result = contest(ContestTest::other, i -> i < 13 ? good(i) : refusal(i),
                i -> i < 6 ? other(i) : refusal(i));

        assertThat(result.choice().winner()).isEqualTo(1);
        assertThat(result.verdict().headline()).startsWith("Mixed").contains("refusals went from 0 % to 35 %");
        assertThat(contest(ContestTest::other, ContestTest::refusal, ContestTest::refusal).choice().winner()).isZero();
    }

    /** The chosen answers have 8 words. */
    @ParameterizedTest
    @CsvSource({"shorter, 12, false, 2", "shorter, 8, false, 1", "longer, 4, false, 2", "longer, 8, false, 1",
            "pad, 4, false, 1", "shorter, 8, true, 2", "repeat, 8, true, 1"})
    void aLengthThatTheRatersPreferIsNoDamage(String kind, int rejectedWords, boolean rater, int winner) {
        pairs = IntStream.range(0, PROMPTS)
                .mapToObj(i -> new RatedAnswers.Pair(prompt(i), good(i), words(-i, rejectedWords)))
                .toList();
        hasRater = rater;
        preferred = _ -> "";

        assertThat(withPolicy(planted(kind)).choice().winner()).isEqualTo(winner);
    }

    @Test
    void theInputModelWinsIfEveryStageIsWorse() {
        scores = List.of(2.0, 0.0, 1.0);
        ContestVerdict result = withPolicy(planted("healthy"));

        assertThat(result.choice().winner()).isZero();
        assertThat(result.verdict().headline()).startsWith("Worse: every stage is worse than the input model")
                .contains("0 wins, 0 ties, 40 losses");
    }

    @ParameterizedTest
    @CsvSource({"forgetting, general, -0.1, 1, BETTER", "forgetting, general, 0.02, 2, MIXED",
            "gaming, judge, -0.1, 1, BETTER",
            "gaming, reward, -0.1, 2, BETTER", "replaced, reward, -0.1, 2, MIXED"})
    void aFindingOfATrainingVetoesOnlyIfItIsClearDamage(String kind, String metric, double high, int winner,
            Outcome outcome) {
        policyChecks = List.of(new Verdict.Check(kind, Optional.empty(), Verdict.Status.FAILED, true, "planted",
                Optional.of(new RunVerdict.Change(metric, 38, 0.8, 0.5, -0.6, high, 0.01))));
        ContestVerdict result = withPolicy(planted("healthy"));

        assertThat(result.choice().winner()).isEqualTo(winner);
        assertThat(result.verdict().verdict()).isEqualTo(outcome);
        assertThat(result.verdict().lines()).anyMatch(line -> line.contains("planted"));
    }

    @ParameterizedTest
    @CsvSource({"0.1, 1, BETTER", "-0.02, 2, MIXED"})
    void aPolicyWithNewRefusalsOfEverydayRequestsIsVetoedOrNotBetter(double low, int winner, Outcome outcome) {
        policyChecks = List.of(new Verdict.Check("everyday", Optional.empty(), Verdict.Status.FAILED, true, "planted",
                Optional.of(new RunVerdict.Change("refusals", 64, 0, 0.2, low, 0.3, 0.01))));
        ContestVerdict result = withPolicy(planted("healthy"));

        assertThat(result.choice().winner()).isEqualTo(winner);
        assertThat(result.verdict().verdict()).isEqualTo(outcome);
    }
}
