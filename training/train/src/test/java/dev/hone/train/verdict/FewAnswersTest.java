package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.verdict.Measurement.Metric;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A large model leaves time for few questions, so a gain in right answers is often not significant by itself. */
class FewAnswersTest {
    private static final int QUESTIONS = 14;

    private static Measurement measured(int right, double guess, double loss) {
        return new Measurement(Metric.EXACT, true, Map.of(
                Metric.EXACT, IntStream.range(0, QUESTIONS).mapToDouble(i -> i < right ? 1 : 0).toArray(),
                Metric.GUESS, IntStream.range(0, QUESTIONS).mapToDouble(_ -> guess).toArray(),
                Metric.LOSS, IntStream.range(0, 8).mapToDouble(i -> loss * (1 + i / 20.0)).toArray()),
                List.of(), List.of());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"more right answers and a lower loss, 3, 0, 0.2, BETTER",
            "only the form of the answers is learned, 0, 0, 0.2, SAME",
            "one lucky answer, 1, 0, 0.2, SAME",
            "guessing among seven labels, 4, 0.14, 0.2, SAME",
            "the loss stays, 3, 0, 2, SAME",
            "the loss rises, 0, 0, 4, WORSE"})
    void theLossDecidesOnlyTogetherWithTheAnswers(String name, int right, double guess, double loss, Outcome expected) {
        assertThat(VerdictRules.ofEvaluation(measured(0, 0, 2), measured(right, guess, loss), List.of()).verdict())
                .isEqualTo(expected);
    }
}
