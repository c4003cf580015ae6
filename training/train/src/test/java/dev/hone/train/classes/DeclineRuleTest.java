package dev.hone.train.classes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.head.ClassifierSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The threshold on simulated scores, for which the accuracy above each threshold is known. */
@Tag("slow")
class DeclineRuleTest {
    private static final int TRIALS = 400;

    /** Confidences are uniform from 0.5 to 1. A row is right with the probability that the function gives for its confidence. */
    private static ClassResults simulated(int rows, DoubleUnaryOperator right, Random random) {
        double[] confidences = random.doubles(rows, 0.5, 1).toArray();
        return new ClassResults(ClassifierSpec.NONE,
                DoubleStream.of(confidences).mapToObj(p -> new double[]{Math.log(p / (1 - p)), 0}).toList(),
                DoubleStream.of(confidences)
                        .mapToObj(p -> List.of(random.nextDouble() < right.applyAsDouble(p) ? 0 : 1)).toList());
    }

    /** The chance of a right answer is linear in the confidence, from {@code low} to {@code high}. In the first two cases, the rule must answer a quarter of what the true threshold answers. */
    @ParameterizedTest
    @CsvSource({"1000, 0.5, 1, 0.9, 0.95, 0.1", "300, 0.8, 1, 0.95, 0.8, 0.125", "1000, 0.945, 0.945, 0.95, 0.95, 0",
            "100, 0.88, 0.88, 0.9, 0.8, 0",
            "1000, 0.99, 0.99, 0.95, 0.95, 0.99"})
    void thePromiseHoldsAsOftenAsItsConfidenceSays(int rows, double low, double high, double accuracy,
            double confidence, double leastAnswered) {
        DoubleUnaryOperator right = p -> low + (high - low) * (2 * p - 1);
        Random random = new Random(1);
        int broken = 0;
        double answered = 0;
        for (int trial = 0; trial < TRIALS; trial++) {
            OptionalDouble threshold = DeclineRule.threshold(simulated(rows, right, random),
                    new ClassifierSpec.Promise(accuracy, confidence));
            if (threshold.isEmpty()) { continue; }
            broken += right.applyAsDouble((threshold.getAsDouble() + 1) / 2) < accuracy ? 1 : 0;
            answered += 2 * (1 - threshold.getAsDouble()) / TRIALS;
        }
        assertThat(broken / (double) TRIALS).isLessThanOrEqualTo(1 - confidence);
        assertThat(answered).isGreaterThanOrEqualTo(leastAnswered);
    }

    @Test
    void tooFewRowsSupportNoPromise() {
        ClassifierSpec.Promise promise = new ClassifierSpec.Promise(0.95, 0.95);
        assertThat(DeclineRule.rowsNeeded(promise)).isEqualTo(59);
        assertThat(DeclineRule.threshold(simulated(58, _ -> 1, new Random(1)), promise)).isEmpty();
        assertThat(DeclineRule.threshold(simulated(59, _ -> 1, new Random(1)), promise)).isPresent();
    }

    @Test
    void rowsOfEqualConfidenceAreAnsweredTogether() {
        ClassResults results = new ClassResults(ClassifierSpec.NONE, Collections.nCopies(200, new double[]{3, 0}),
                IntStream.range(0, 200).mapToObj(row -> List.of(row / 100)).toList());
        assertThat(DeclineRule.threshold(results, new ClassifierSpec.Promise(0.9, 0.95))).isEmpty();
    }

    @Test
    void roundingDoesNotChangeTheProbabilitiesOfANearTie() {
        ClassifierSpec spec = ClassifierSpec.NONE.withSlope(3);
        double[] scores = new double[100];
        scores[0] = 20.0002;
        scores[1] = 20;
        double[] first = spec.probabilities(scores);
        scores[0] += 1e-5;

        assertThat(spec.probabilities(scores)).containsExactly(first, within(1e-5));
        assertThat(first[0]).isCloseTo(spec.confidence(scores), within(1e-5));
        assertThat(Arrays.stream(first).sum()).isCloseTo(1, within(1e-9));
    }

    @Test
    void aTextThatResemblesNoClassIsUnsureAlthoughOneClassLeads() {
        double[] known = new double[100];
        double[] outOfDomain = new double[100];
        known[0] = 16;
        known[1] = 15;
        outOfDomain[0] = 6;
        assertThat(ClassifierSpec.NONE.confidence(outOfDomain)).isGreaterThan(ClassifierSpec.NONE.confidence(known));
        ClassifierSpec spec = ClassifierSpec.NONE.withSlope(1.5);
        assertThat(spec.confidence(outOfDomain)).isLessThan(spec.confidence(known) / 2);
        assertThat(spec.probabilities(outOfDomain)[0]).isCloseTo(spec.confidence(outOfDomain), within(1e-6));
        assertThat(Arrays.stream(spec.probabilities(outOfDomain)).sum()).isCloseTo(1, within(1e-9));
    }

    @Test
    void theSlopeCalibratesTheConfidence() {
        ClassResults overconfident = simulated(4000, p -> p, new Random(1)).scaled(0.25);
        assertThat(overconfident.calibrationError()).isGreaterThan(0.1);
        assertThat(overconfident.with(ClassifierSpec.NONE.withSlope(overconfident.slope())).calibrationError())
                .isLessThan(0.03);
    }
}
