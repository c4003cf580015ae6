package dev.hone.text.data.rating;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.StringNode;

class VoteTest {
    private static Optional<Vote> place(String vote) {
        return Vote.of(StringNode.valueOf(vote), List.of("Response A", "Response B"));
    }

    @ParameterizedTest
    @CsvSource({"A, FIRST", "model_b, SECOND", "Response B, SECOND", "left, FIRST", "A is much better, FIRST",
            "A is much worse, SECOND", "B is a bit better, SECOND", "B slightly worse, FIRST",
            "I prefer the second answer, SECOND",
            "A wins!, FIRST", "tie, NONE", "tie (bothbad), NONE", "Both are bad, NONE", "About the same, NONE"})
    void aWholePhraseDecides(String vote, Vote better) { assertThat(place(vote)).hasValue(better); }

    @ParameterizedTest
    @ValueSource(strings = {"not A", "A is wrong", "A is not better", "a mess", "B lost", "A or B", "C is better",
            "A++", "A?", "-A", "both are bad, but A is better", "tie, A a bit ahead"})
    void aLetterInAnotherPhraseIsNoVote(String vote) { assertThat(place(vote)).isEmpty(); }
}
