package dev.hone.eval.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.eval.statistics.Ratings.Game;
import dev.hone.reward.metric.SetMetric;
import dev.hone.train.offline.RewardQuality.Interval;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repeated samples of two models with a known small difference: each kind of interval must have the true value in 95 % of
 * them, less three standard errors of the number of samples.
 */
@Tag("slow")
class IntervalCoverageTest {
    private static final double SHARE = 0.95;
    private static final int SAMPLES = 400;
    /** Probabilities of the scores 1 to 5. */
    private static final double[] MIXED = {0.1, 0.2, 0.3, 0.25, 0.15};
    private static final double[] NEARLY_ALL_GOOD = {0, 0.02, 0.05, 0.13, 0.8};
    private static final double[] ONE_BAD_IN_A_HUNDRED = {0.01, 0, 0, 0, 0.99};

    private final SplittableRandom random = new SplittableRandom(1);

    /** Draws samples and counts the intervals with the true value. Samples without an interval do not count. */
    private static void requireCover(String name, int samples, double truth, Supplier<Optional<Interval>> draw) {
        int covered = 0;
        int given = 0;
        for (int i = 0; i < samples; i++) {
            Optional<Interval> interval = draw.get();
            given += interval.isPresent() ? 1 : 0;
            covered += interval.filter(each -> each.low() <= truth + 1e-9 && truth - 1e-9 <= each.high()).isPresent()
                    ? 1
                    : 0;
        }
        double least = SHARE - 3 * Math.sqrt(SHARE * (1 - SHARE) / given);
        assertThat((double) covered / given).as(name).isGreaterThan(least);
    }

    private double[] sample(int questions, DoubleSupplier score) {
        return IntStream.range(0, questions).mapToDouble(_ -> score.getAsDouble()).toArray();
    }

    private double graded(double[] shares) {
        double place = random.nextDouble();
        int grade = 0;
        while (grade < shares.length - 1 && place >= shares[grade]) { place -= shares[grade++]; }
        return grade + 1;
    }

    private static double mean(double[] shares) {
        return IntStream.range(0, shares.length).mapToDouble(grade -> (grade + 1) * shares[grade]).sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 200, 500})
    void oneModel(int questions) {
        for (double share : new double[]{0.003, 0.01, 0.02, 0.3, 0.5, 0.9, 0.98, 0.997}) {
            requireCover("right answers, " + share, SAMPLES, share, () -> Sample.interval(
                    sample(questions, () -> random.nextDouble() < share ? 1 : 0)));
        }
        for (double[] grades : List.of(MIXED, NEARLY_ALL_GOOD, ONE_BAD_IN_A_HUNDRED)) {
            requireCover("grades " + Arrays.toString(grades), SAMPLES, mean(grades), () -> Sample.interval(
                    sample(questions, () -> graded(grades))));
        }
        requireCover("scores", SAMPLES, 0.4, () -> Sample.interval(
                sample(questions, () -> 0.4 + 0.1 * random.nextGaussian())));
    }

    /**
     * @param gained share of the questions that only the new model answers correctly
     * @param lost share that only the old one does
     */
    private void requirePaired(int questions, double gained, double lost, double least, double greatest) {
        requireCover(gained + " gained, " + lost + " lost, " + least + " to " + greatest, 1000,
                (gained - lost) * (greatest - least), () -> {
                    double[] now = new double[questions];
                    double[] before = new double[questions];
                    for (int i = 0; i < questions; i++) {
                        double place = random.nextDouble();
                        double same = random.nextBoolean() ? least : greatest;
                        now[i] = place < gained ? greatest : place < gained + lost ? least : same;
                        before[i] = place < gained ? least : place < gained + lost ? greatest : same;
                    }
                    return Optional.of(Comparison.of(now, before).interval());
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 200, 500})
    void twoModels(int questions) {
        for (double[] changed : new double[][]{{0.02, 0}, {0.02, 0.01}, {0.05, 0.02}, {0.3, 0.25}}) {
            requirePaired(questions, changed[0], changed[1], 0, 1);
            requirePaired(questions, changed[0], changed[1], 1, 5);
        }
        requireCover("right answers, independent", SAMPLES, 0.02, () -> Optional.of(Comparison.of(
                sample(questions, () -> random.nextDouble() < 0.98 ? 1 : 0),
                sample(questions, () -> random.nextDouble() < 0.96 ? 1 : 0)).interval()));
        requireCover("grades, independent", SAMPLES, mean(NEARLY_ALL_GOOD) - mean(MIXED),
                () -> Optional.of(Comparison.of(
                        sample(questions, () -> graded(NEARLY_ALL_GOOD)), sample(questions, () -> graded(MIXED)))
                        .interval()));
    }

    @Test
    void metricsOfASetAndRatings() {
        int questions = 50;
        SetMetric ratio = SetMetric.mean("", (answer, references) -> 0);
        Supplier<List<double[]>> rows = () -> Stream.generate(() -> {
            double length = 5 + random.nextInt(20);
            return new double[]{length * (0.4 + 0.2 * random.nextGaussian()), length};
        }).limit(questions).toList();
        requireCover("metric of a set", 100, 0.4, () -> Optional.of(
                Resampling.interval(ratio, rows.get(), random.nextLong())));
        requireCover("difference of a metric", 100, 0, () -> Optional.of(
                new Resampling(ratio, rows.get(), rows.get()).interval(random.nextLong())));
        double strength = Math.log(0.6 / 0.4) * 200 / Math.log(10); // half of the distance, from the mean of 1000
        requireCover("rating", 100, 1000 + strength, () -> {
            List<Game> games = Stream.generate(() -> new Game("new", "old", random.nextDouble() < 0.6 ? 1 : 0))
                    .limit(questions).toList();
            return Optional.ofNullable(Ratings.of(games, random.nextLong()).intervals().get("new"));
        });
    }
}
