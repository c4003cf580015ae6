package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.StringNode;

class TwoAnswersTest {
    private static OptionalInt place(String vote) {
        return TwoAnswers.place(StringNode.valueOf(vote), List.of("Response A", "Response B"));
    }

    @ParameterizedTest
    @CsvSource({"A, 0", "model_b, 1", "Response B, 1", "left, 0", "A is much better, 0", "A is much worse, 1",
            "B is a bit better, 1", "B slightly worse, 0", "I prefer the second answer, 1", "A wins!, 0", "tie, -1"})
    void aWholePhraseDecides(String vote, int better) { assertThat(place(vote)).hasValue(better); }

    @ParameterizedTest
    @ValueSource(strings = {"not A", "A is wrong", "A is not better", "a mess", "B lost", "A or B", "C is better"})
    void aLetterInAnotherPhraseIsNoVote(String vote) { assertThat(place(vote)).isEmpty(); }
}
