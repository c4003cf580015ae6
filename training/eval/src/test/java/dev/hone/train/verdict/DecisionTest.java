package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.train.report.Metric;
import dev.hone.train.verdict.Difference.Decision;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates the decision on models whose true quality is known. */
@Tag("slow")
class DecisionTest {
    private static final int RUNS = 2000;

    /** The share of runs with a decision, if the model gains and loses a row with these probabilities. */
    private static double share(Decision decision, int rows, double gained, double lost) {
        SplittableRandom random = new SplittableRandom(rows);
        int found = 0;
        for (int run = 0; run < RUNS; run++) {
            double[] before = new double[rows];
            double[] after = new double[rows];
            for (int i = 0; i < rows; i++) {
                double draw = random.nextDouble();
                double both = random.nextBoolean() ? 1 : 0;
                before[i] = draw < gained ? 0 : draw < gained + lost ? 1 : both;
                after[i] = draw < gained + lost ? 1 - before[i] : both;
            }
            found += decision(Metric.EXACT, before, after) == decision ? 1 : 0;
        }
        return (double) found / RUNS;
    }

    private static Decision decision(Metric metric, double[] before, double[] after) {
        return Difference.of(metric, before, after, new Measurement(metric, Map.of(), List.of()))
                .map(Difference::decision).orElse(Decision.UNDECIDED);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6, 8, 12, 16, 25, 50, 100, 400})
    void equalModelsAreRarelyBetter(int rows) {
        for (double changed : new double[]{0.05, 0.15, 0.25}) {
            assertThat(share(Decision.BETTER, rows, changed, changed)).isLessThanOrEqualTo(0.03);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 25, 100})
    void equalRewardsAreRarelyBetter(int rows) {
        Random random = new Random(rows);
        long better = IntStream.range(0, RUNS).filter(_ -> decision(Metric.REWARD,
                DoubleStream.generate(random::nextGaussian).limit(rows).toArray(),
                DoubleStream.generate(random::nextGaussian).limit(rows).toArray()) == Decision.BETTER).count();
        assertThat((double) better / RUNS).isLessThanOrEqualTo(0.03);
    }

    /** The hardest usual case: 50 % and 70 % right, independently of each other. */
    @Test
    void aGainOfTwentyPointsIsFoundOnAHundredRows() {
        assertThat(share(Decision.BETTER, 100, 0.35, 0.15)).isGreaterThanOrEqualTo(0.8);
    }

    @Test
    void aGainThatFewRowsCannotShowIsNeverTheSame() {
        assertThat(share(Decision.SAME, 20, 0.35, 0.15)).isZero();
        assertThat(share(Decision.UNDECIDED, 20, 0.35, 0.15)).isGreaterThan(0.7);
        assertThat(share(Decision.SAME, 400, 0.02, 0.02)).isGreaterThan(0.9);
    }
}
