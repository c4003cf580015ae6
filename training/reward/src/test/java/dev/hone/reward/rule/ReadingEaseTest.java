package dev.hone.reward.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.registry.Rule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadingEaseTest {
    private static double ease(String text) { return 1000 * Rule.score("reading_ease(min=-500, max=500)", text) - 500; }

    /** The examples of Wikipedia's "Flesch–Kincaid readability tests", with the values that it gives. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"The cat sat on the mat.|116",
            "This sentence, taken as a reading passage unto itself, is being used to prove a point.|69",
            "The Australian platypus is seemingly a hybrid of a mammal and reptilian creature.|37.5"})
    void publishedValues(String text, double expected) { assertThat(ease(text)).isCloseTo(expected, within(0.2)); }

    /** One word in one sentence: 206.835 − 1.015 − 84.6 · syllables. */
    @ParameterizedTest
    @CsvSource({"the,1", "made,1", "moved,1", "called,1", "times,1", "table,2", "tables,2", "wanted,2", "boxes,2",
            "places,2", "playing,2", "thing,1", "free,1", "DON'T,1", "‘made’,1", "rhythm,1", "university,5"})
    void syllables(String word, int syllables) {
        assertThat(ease(word)).isCloseTo(205.82 - 84.6 * syllables, within(1e-9));
    }

    /** Six words of one syllable in as many sentences as stand behind them. */
    @ParameterizedTest
    @CsvSource({"'The cat sat on the mat',1", "'The cat sat. On the mat!',2", "'1. The cat sat\n2. On the mat\n\n',2",
            "'The cat sat ... on the mat?!',1"})
    void sentences(String text, int sentences) {
        assertThat(ease(text)).isCloseTo(122.235 - 1.015 * 6 / sentences, within(1e-9));
    }

    @Test
    void isAShareOfTheWayFromMinToMax() {
        String text = "The Australian platypus is seemingly a hybrid of a mammal and reptilian creature.";
        assertThat(Rule.score("reading_ease", text)).isCloseTo(0.375, within(0.002));
        assertThat(Rule.score("reading_ease(min=30, max=60)", text)).isCloseTo(0.25, within(0.005));
        assertThat(Rule.score("reading_ease(max=30)", text)).isEqualTo(1);
        assertThat(Rule.score("reading_ease(min=40)", text)).isZero();
    }

    @Test
    void whatHasNoWordsIsNotEasy() {
        for (String text : new String[]{"", " \n", "1 + 1 = 2.", "猫。"}) {
            assertThat(Rule.score("reading_ease", text)).as(text).isZero();
        }
    }

    @Test
    void longWordsCostNothing() { assertThat(Rule.score("reading_ease", "a'".repeat(100_000))).isZero(); }

    @Test
    void minIsBelowMax() {
        assertThatThrownBy(() -> Rule.of("reading_ease(min=60, max=60)")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("reading_ease.min", "less than max (60.0)");
    }
}
