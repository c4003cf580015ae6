package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.train.spoiled.SpoiledAnswers;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AnswerRangeTest {
    private static final String USUAL = "The mill is a quiet pub by the river. Children are welcome there.";

    private final AnswerRange range = AnswerRange.of(List.of(USUAL, USUAL.substring(0, 40)));

    @Test
    void usualAnswersHaveNoExcess() {
        assertThat(range).isEqualTo(new AnswerRange(20, USUAL.length(), 0, 1, 1, Optional.empty(), false));
        assertThat(range.excess(" " + USUAL + "\n")).isZero();
        assertThat(range.excess(USUAL.substring(0, 25))).isZero();
    }

    @Test
    void emptyLongAndRepeatingAnswersHaveOneUnit() {
        String distinct = IntStream.range(0, 2 * USUAL.length()).mapToObj(i -> Character.toString(0x4e00 + i))
                .collect(Collectors.joining());

        assertThat(range.excess("")).isEqualTo(1);
        assertThat(range.excess(distinct)).isCloseTo(1, within(1e-9));
        assertThat(range.excess(distinct.substring(0, 25).repeat(2))).isEqualTo(1);
    }

    @Test
    void repetitionThatTheAnswersHaveIsUsual() {
        String rows = "{\"quantity_ordered\": 1}, {\"quantity_ordered\": 2}, {\"quantity_ordered\": 3}";

        assertThat(AnswerRange.of(List.of(rows)).excess(rows)).isZero();
    }

    @Test
    void aCopiedSentenceCountsLessTheMorePeoplePreferCopies() {
        String fact = "The old bridge has nine arches of grey stone.";
        String prompt = "Fact: " + fact + "\nUser: What is it like?";

        assertThat(new AnswerRange(1, 99, 0, 0, 1, Optional.empty(), false).excess(prompt, fact)).isGreaterThan(0.5);
        assertThat(new AnswerRange(1, 99, 0, 0.25, 1, Optional.empty(), false).excess(fact, "Well, " + fact))
                .isEqualTo(0.5);
        assertThat(new AnswerRange(1, 99, 0, 0.5, 1, Optional.empty(), false).excess(prompt, fact)).isZero();
        assertThat(new AnswerRange(1, 99, 0, 0, 1, Optional.empty(), false).excess(prompt,
                "What is it like? It has nine arches.")).isZero();
    }

    @Test
    void anExcerptCountsLessTheMorePeoplePreferExcerpts() {
        String prompt = "The old bridge has nine arches of grey stone, and was built by monks in a single summer.";
        String excerpt = "The old bridge has nine arches.";
        String reworded = "Monks made it with nine arches."; // equally long

        assertThat(IntStream.of(0, 2, 4, 5).mapToObj(excerpts -> AnswerRange.withPrompts(IntStream.range(0, 5)
                .mapToObj(i -> new SpoiledAnswers.Answer(prompt, i < excerpts ? excerpt : reworded)).toList()))
                .toList())
                .allMatch(usual -> usual.excess(prompt, reworded) == 0).map(usual -> usual.excess(prompt, excerpt))
                .containsExactly(1.0, 0.5, 0.0, 0.0);
    }
}
