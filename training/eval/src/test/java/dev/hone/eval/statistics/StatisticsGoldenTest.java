package dev.hone.eval.statistics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.eval.judge.PairJudge;
import dev.hone.reward.judge.chat.AnswerPair;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.metric.Bleu;
import dev.hone.reward.metric.Chrf;
import dev.hone.reward.metric.SetMetric;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import dev.hone.train.offline.RankingQuality;
import dev.hone.train.offline.RewardQuality.Interval;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Against scipy, statsmodels, sacreBLEU, FastChat and alpaca_eval. */
class StatisticsGoldenTest {
    private static final Map.Entry<String, String> VERSIONS = Map.entry("\\.versions\\..*",
            "of the reference libraries");

    private UsedJson statistics;
    private UsedJson ratings;
    private UsedJson text;

    @BeforeEach
    void read() {
        Optional<Path> folder = Shared.path("golden/evaluation");
        assumeTrue(folder.isPresent(), "no sample files");
        statistics = UsedJson.read(folder.orElseThrow().resolve("statistics.json"));
        ratings = UsedJson.read(folder.orElseThrow().resolve("ratings.json"));
        text = UsedJson.read(folder.orElseThrow().resolve("text.json"));
    }

    static double[] numbers(UsedJson list) { return list.doubles(); }

    static int[] integers(UsedJson list) { return list.ints(); }

    private static void near(double found, UsedJson expected) {
        double value = expected.doubleValue();
        assertThat(found).isCloseTo(value, within(1e-6 * Math.max(1, Math.abs(value))));
    }

    private static void near(Interval found, UsedJson expected) {
        near(found.low(), expected.get(0));
        near(found.high(), expected.get(1));
    }

    @Test
    void twoModelsOnTheSameQuestions() {
        UsedJson paired = statistics.get("paired_right_or_wrong");
        double[] now = numbers(paired.get("a"));
        double[] before = numbers(paired.get("b"));
        Comparison found = Comparison.of(now, before);
        near(found.difference(), paired.get("difference"));
        near(found.error(), paired.get("standard_error"));
        near(found.p(), paired.get("mcnemar_exact_p"));
        SetMetric mean = SetMetric.mean("", (answer, references) -> 0);
        Resampling sets = new Resampling(mean, counts(now), counts(before));
        double[] drawn = sets.differences(paired.get("draws").valueStream().map(StatisticsGoldenTest::integers));
        near(Sample.middle(drawn), paired.get("bootstrap_interval_95"));
        near(notBetter(drawn), paired.get("bootstrap_share_not_better"));
        UsedJson scores = statistics.get("paired_scores");
        Comparison other = Comparison.of(numbers(scores.get("a")), numbers(scores.get("b")));
        near(other.p(), scores.get("t_test_p"));
        near(other.difference(), scores.get("difference"));
    }

    private static double notBetter(double[] differences) {
        return Arrays.stream(differences).map(difference -> difference <= 0 ? 1 : 0).average().orElseThrow();
    }

    private static List<double[]> counts(double[] values) {
        return Arrays.stream(values).mapToObj(value -> new double[]{value, 1}).toList();
    }

    @Test
    void sharesAndClusters() {
        for (UsedJson each : statistics.get("intervals_95")) {
            int right = each.get("right").intValue();
            int all = each.get("questions").intValue();
            Interval wilson = Interval.wilson((double) right / all, all);
            near(wilson, each.get("wilson"));
            double[] values = IntStream.range(0, all).mapToDouble(i -> i < right ? 1 : 0).toArray();
            Interval found = Sample.interval(values).orElseThrow();
            if (right > 3 && right < all - 3) {
                near(found, each.get("wilson"));
            } else { // extended near 0 and 1
                assertThat(found.low()).isLessThanOrEqualTo(wilson.low() + 1e-12);
                assertThat(found.high()).isGreaterThanOrEqualTo(wilson.high() - 1e-12);
            }
        }
        UsedJson clustered = statistics.get("clustered");
        double[] right = numbers(clustered.get("right"));
        near(Sample.error(right), clustered.get("standard_error"));
    }

    @Test
    void orders() {
        for (UsedJson each : statistics.get("rank_correlation")) {
            double[] one = numbers(each.get("a"));
            double[] other = numbers(each.get("b"));
            if (each.get("kendall_tau_b").isNull()) {
                assertThat(RankingQuality.kendall(one, other)).isEmpty();
                assertThat(RankingQuality.spearman(one, other)).isEmpty();
                assertThat(each.get("spearman").isNull()).isTrue();
            } else {
                near(RankingQuality.kendall(one, other).orElseThrow(), each.get("kendall_tau_b"));
                near(RankingQuality.spearman(one, other).orElseThrow(), each.get("spearman"));
            }
        }
    }

    @Test
    void passAtK() {
        for (UsedJson each : statistics.get("pass_at_k")) {
            near(PassAtK.of(each.get("samples").intValue(), each.get("correct").intValue(), each.get("k").intValue()),
                    each.get("value"));
        }
    }

    @Test
    void setsDrawnAgain() {
        UsedJson paired = text.get("paired");
        Map.of("bleu", Bleu.defaults(), "chrf", new Chrf(0)).forEach((name, metric) -> {
            UsedJson expected = paired.get(name);
            Resampling sets = new Resampling(metric, counts(metric, "hypothesis"), counts(metric, "other_hypothesis"));
            near(sets.score(), expected.get("hypothesis"));
            near(sets.score() - sets.difference(), expected.get("other_hypothesis"));
            near(sets.difference(), expected.get("difference"));
            double[] drawn = sets
                    .differences(paired.get("draws").valueStream().map(StatisticsGoldenTest::integers));
            for (int i = 0; i < 10; i++) { near(drawn[i], expected.get("bootstrap_differences_first_10").get(i)); }
            near(Sample.middle(drawn), expected.get("bootstrap_interval_95"));
            near(notBetter(drawn), expected.get("bootstrap_share_not_better"));
            near(bootstrapP(sets, drawn), expected.get("bootstrap_p_sacrebleu"));
        });
        paired.requireUsed(Map.of(".*\\.(swaps|randomisation_p).*", "the bootstrap is used"));
    }

    private List<double[]> counts(SetMetric metric, String answers) {
        return text.get("cases").valueStream().map(each -> metric.counts(each.get(answers).stringValue(),
                each.get("references").valueStream().map(UsedJson::stringValue).toList())).toList();
    }

    private static Ratings.Game game(UsedJson each) {
        String winner = each.get(2).stringValue();
        return new Ratings.Game(each.get(0).stringValue(), each.get(1).stringValue(),
                winner.equals("model_a") ? 1 : winner.equals("model_b") ? 0 : 0.5);
    }

    @Test
    void ratingsOfModels() {
        List<Ratings.Game> games = ratings.get("games").valueStream().map(StatisticsGoldenTest::game).toList();
        Ratings found = Ratings.of(games, 1);
        ratings.get("bradley_terry").forEachEntry((name, value) -> assertThat(found.ratings().get(name))
                .isCloseTo(value.doubleValue(), within(0.01)));
        assertThat(found.prior()).isFalse();
        UsedJson bootstrap = ratings.get("bootstrap");
        List<Ratings.Game> kinds = new ArrayList<>();
        List<Integer> sizes = new ArrayList<>();
        for (UsedJson each : bootstrap.get("results")) {
            kinds.add(game(each));
            sizes.add(each.get(3).intValue());
        }
        assertThat(sizes.stream().mapToInt(size -> size).sum()).isEqualTo(games.size());
        List<String> models = List.copyOf(new TreeSet<>(found.ratings().keySet()));
        Ratings drawn = Ratings.of(kinds, models,
                bootstrap.get("counts_drawn").valueStream().map(StatisticsGoldenTest::integers));
        bootstrap.get("interval_95").forEachEntry((name, expected) -> {
            assertThat(drawn.intervals().get(name).low()).isCloseTo(expected.get(0).doubleValue(), within(0.01));
            assertThat(drawn.intervals().get(name).high()).isCloseTo(expected.get(1).doubleValue(), within(0.01));
        });
    }

    @Test
    void judgesAreAskedInBothOrders() {
        UsedJson judge = statistics.get("judge");
        double[] first = numbers(judge.get("new_model_first"));
        double[] second = numbers(judge.get("new_model_second_verdict_for_first_shown"));
        List<ChatReply> replies = IntStream.range(0, first.length)
                .mapToObj(i -> Stream.of(first[i], second[i])).flatMap(both -> both)
                .map(verdict -> reply(verdict == 1 ? "[[A]]" : verdict == 0 ? "[[B]]" : "[[C]]")).toList();
        PairJudge.Result found = PairJudge.compare(prompts -> replies,
                Collections.nCopies(first.length, new AnswerPair("q", "one", "other", Optional.empty())), "");
        near(found.firstPlace(), judge.get("first_place_wins"));
        double[] wins = numbers(judge.get("wins_per_prompt"));
        near(Sample.mean(wins), judge.get("win_rate"));
        near(Sample.error(wins), judge.get("standard_error"));
    }

    @Test
    void winRatesAtEqualLength() {
        UsedJson given = ratings.get("length_controlled");
        int[] baseline = given.get("lengths_baseline_model").valueStream().mapToInt(each -> each.get(0).intValue())
                .toArray();
        int[] model = given.get("lengths_baseline_model").valueStream().mapToInt(each -> each.get(1).intValue())
                .toArray();
        double[] preferences = Arrays.stream(numbers(given.get("preferences"))).map(each -> each - 1).toArray();
        near(100 * Sample.mean(preferences), given.get("raw").get("win_rate"));
        near(100 * Sample.error(preferences), given.get("raw").get("standard_error"));
        UsedJson expected = given.get("without_penalty");
        LengthControlled minimal = LengthControlled.of(preferences, model, baseline);
        near(100 * minimal.winRate(), expected.get("minimal").get("winrate"));
        for (int i = 0; i < 2; i++) { near(minimal.weights().get(i), expected.get("minimal").get("weights").get(i)); }
    }

    /** Runs the other tests, which read the values. */
    @Test
    void everyValueIsTested() {
        twoModelsOnTheSameQuestions();
        sharesAndClusters();
        orders();
        passAtK();
        judgesAreAskedInBothOrders();
        ratingsOfModels();
        winRatesAtEqualLength();
        statistics.requireUsed(Map.ofEntries(VERSIONS,
                Map.entry("\\.rank_correlation\\[]\\.(kendall_p.*|kendall_tau_c|spearman_p.*)", "not offered"),
                Map.entry("\\.pass_at_k\\[]\\.biased.*", "a wrong formula, to compare with"),
                Map.entry("\\.intervals_95\\[]\\.(clopper_pearson|jeffreys|normal)\\[]", "Wilson's is used"),
                Map.entry("\\.paired_right_or_wrong\\.(only_.*|standard_error_if_unpaired|mcnemar_chi2_p)",
                        "the exact test of paired answers is used"),
                Map.entry("\\.paired_scores\\.(permutation|wilcoxon).*", "the t test is used"),
                Map.entry("\\.(questions_needed|ranked_lists|clustered\\.(group|clustered)).*", "not offered"),
                Map.entry("\\.paired_right_or_wrong\\.(equivalence_p|interval_95_normal).*", "not offered"),
                Map.entry("\\.summac_zs.*", "read by SummaCTest in module reward")));
        ratings.requireUsed(Map.of(VERSIONS.getKey(), VERSIONS.getValue(), "\\.(verdicts|grades|two_orders).*",
                "read by PairJudgeTest", "\\.elo\\..*", "the order of games must not matter",
                "\\.bootstrap\\.median\\..*", "only intervals are reported",
                "\\.length_controlled\\.raw\\..*", "counts behind the raw win rate",
                ".*\\.(with_)?difficulty.*", "the difficulty of questions is not used",
                "\\.length_controlled\\.results\\..*", "with a cross-validated penalty, only to look at"));
    }

    /** The p value of the paired bootstrap as in sacreBLEU, from the differences of the samples. */
    private static double bootstrapP(Resampling sets, double[] differences) {
        double real = Math.abs(sets.difference());
        double mean = Math.abs(Sample.mean(differences));
        long larger = Arrays.stream(differences).filter(each -> Math.abs(each) - mean > real).count();
        return (larger + 1.0) / (differences.length + 1);
    }

    private static ChatReply reply(String text) { return new ChatReply(Optional.of(text), "", Map.of()); }
}
