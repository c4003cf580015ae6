package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnswerWordsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            7           | -7        | 0
            3.5 kg      | 35 kg     | 0
            1.25        | 12.5      | 0
            The -7.     | -7        | 1
            1,000       | 1000      | 1
            COVID-19    | covid19   | 1""")
    void signsAndDecimalPointsCount(String answer, String reference, double expected) {
        assertThat(AnswerWords.exactWithNumbers(answer, List.of("other", reference))).isEqualTo(expected);
        assertThat(AnswerWords.exact(answer, List.of(reference))).as("as in SQuAD").isEqualTo(1);
    }
}
