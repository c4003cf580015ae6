package dev.hone.eval.statistics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.eval.statistics.Comparison.Verdict;
import dev.hone.eval.statistics.Ratings.Game;
import dev.hone.train.offline.RewardQuality.Interval;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ComparisonTest {
    private static final int REPEATED = 1000;

    /** 95 % of intervals have the true difference, give or take three standard errors of 1,000 repetitions. */
    @ParameterizedTest
    @ValueSource(ints = {20, 100, 400})
    void intervalsCoverTheTrueDifference(int questions) {
        SplittableRandom random = new SplittableRandom(questions);
        int right = 0;
        int scores = 0;
        for (int i = 0; i < REPEATED; i++) {
            double[] now = new double[questions];
            double[] before = new double[questions];
            double[] better = new double[questions];
            double[] worse = new double[questions];
            for (int q = 0; q < questions; q++) {
                double draw = random.nextDouble(); // 13 % only the new model, 8 % only the old one
                now[q] = draw < 0.7 ? 1 : 0;
                before[q] = draw < 0.57 || draw >= 0.7 && draw < 0.78 ? 1 : 0;
                double hard = random.nextGaussian();
                better[q] = hard + 0.3 * random.nextGaussian() + 0.05;
                worse[q] = hard + 0.3 * random.nextGaussian();
            }
            right += covers(Comparison.of(now, before).interval(), 0.05) ? 1 : 0;
            scores += covers(Comparison.of(better, worse).interval(), 0.05) ? 1 : 0;
        }
        double chance = 3 * Math.sqrt(0.95 * 0.05 / REPEATED);
        assertThat((double) right / REPEATED).isBetween(0.95 - chance, questions < 100 ? 1 : 0.95 + chance); // cautious with few
        assertThat((double) scores / REPEATED).isCloseTo(0.95, within(chance));
    }

    private static boolean covers(Interval interval, double value) {
        return interval.low() <= value && value <= interval.high();
    }

    @Test
    void fewQuestionsProveNothing() {
        double[] right = {1, 1, 1, 1, 1, 1};
        assertThat(Comparison.of(right, right).verdict()).isEqualTo(Verdict.NO_DIFFERENCE);
        assertThat(Comparison.of(right, right).questionsNeeded()).isEmpty();
        assertThat(Comparison.of(right, new double[]{1, 1, 1, 0, 0, 0}).verdict()).isEqualTo(Verdict.NO_DIFFERENCE);
        assertThatThrownBy(() -> Comparison.of(right, new double[]{1})).hasMessageContaining("6 and 1 questions");
    }

    @Test
    void saysWhichIsBetterAndHowManyQuestionsWouldShowIt() {
        double[] now = new double[100];
        double[] before = new double[100];
        Arrays.fill(now, 0, 80, 1);
        Arrays.fill(before, 10, 70, 1);
        Comparison found = Comparison.of(now, before);
        assertThat(found.verdict()).isEqualTo(Verdict.BETTER).hasToString("better");
        assertThat(Comparison.of(before, now).verdict()).isEqualTo(Verdict.WORSE);
        before[70] = 1;
        Arrays.fill(before, 0, 8, 1);
        Arrays.fill(now, 40, 46, 0);
        Comparison close = Comparison.of(now, before);
        assertThat(close.difference()).isCloseTo(0.05, within(1e-12));
        assertThat(close.verdict()).isEqualTo(Verdict.NO_DIFFERENCE);
        assertThat(close.questionsNeeded().orElseThrow()).isBetween(500L, 600L);
        assertThat(close.visible()).isGreaterThan(0.05);
    }

    @Test
    void aModelThatAlwaysWinsHasAFiniteRating() {
        List<Game> games = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            games.add(new Game("new", "old", 1));
            games.add(new Game("old", "first", i % 2));
        }
        Ratings found = Ratings.of(games, 7);
        assertThat(found.prior()).isTrue();
        assertThat(found.ratings().keySet()).containsExactly("new", "first", "old").doesNotContain("");
        assertThat(found.ratings().values()).allMatch(Double::isFinite);
        assertThat(found.rank("new")).isEqualTo(1);
        assertThat(Ratings.of(List.of(), 1).ratings()).isEmpty();
        assertThatThrownBy(() -> new Game("a", "a", 1)).hasMessageContaining("expected two models");
    }

    @Test
    void longAnswersWinLessAtEqualLength() {
        SplittableRandom random = new SplittableRandom(3);
        int[] lengths = new int[4_000];
        int[] baseline = new int[4_000];
        double[] preferences = new double[4_000];
        for (int i = 0; i < 4_000; i++) {
            lengths[i] = 200 + random.nextInt(400);
            baseline[i] = 100 + random.nextInt(400);
            // a judge that sees nothing but length
            preferences[i] = random.nextDouble() < 1 / (1 + Math.exp(2 * Math.tanh((baseline[i] - lengths[i]) / 163.0)))
                    ? 1
                    : 0;
        }
        assertThat(Sample.mean(preferences)).isGreaterThan(0.6);
        assertThat(LengthControlled.of(preferences, lengths, baseline).winRate()).isBetween(0.45, 0.55);
        Arrays.fill(preferences, 1);
        assertThat(LengthControlled.of(preferences, lengths, baseline).winRate()).isBetween(0.95, 1.0);
        assertThat(LengthControlled.of(new double[]{1}, new int[]{5}, new int[]{5}).winRate()).isFinite();
    }
}
