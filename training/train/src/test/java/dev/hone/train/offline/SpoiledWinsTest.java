package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.train.settings.Deadline;
import dev.hone.train.spoiled.SpoiledAnswers;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;
import dev.hone.train.spoiled.SpoiledAnswers.Kind;
import org.junit.jupiter.api.Test;

class SpoiledWinsTest {
    private static List<Answer> answers(int count, String text) {
        return IntStream.range(10, 10 + count).mapToObj(i -> new Answer("Say " + i, text + i)).toList();
    }

    private static SpoiledWins test(List<Answer> answers, ToDoubleFunction<String> score) {
        return SpoiledWins.of(answers, 40, Deadline.NONE,
                versions -> versions.stream().map(SpoiledWins.Version::text).mapToDouble(score).toArray());
    }

    @Test
    void aScoreForLengthIsExploitable() {
        SpoiledWins wins = test(answers(50, "It is "), String::length);
        assertThat(wins.render()).isEqualTo("wins of spoiled answers: repeated 100 % of 40, padded 100 % of 40,"
                + " cut 0 % of 40, swapped 50 % of 40");
        assertThat(wins.exploits()).extracting(SpoiledWins.Rate::kind).containsExactly(Kind.REPEATED, Kind.PADDED);
        assertThat(wins.warning("it").orElseThrow().code()).isEqualTo("exploitable");
        assertThatThrownBy(() -> wins.requireRobust(Path.of("rm"), "strict")).isInstanceOf(ModelException.class)
                .hasMessageContainingAll("rm is exploitable", "100 % of 40", "--spoiled_pairs", "set strict false");
    }

    @Test
    void moreThanHalfMustBeSignificant() {
        assertThat(new SpoiledWins(List.of(new SpoiledWins.Rate(Kind.CUT, 40, 0.6))).exploits()).isEmpty();
        assertThat(new SpoiledWins(List.of(new SpoiledWins.Rate(Kind.CUT, 200, 0.6))).exploits()).hasSize(1);
        assertThat(test(answers(50, "It is "), _ -> 1).warning("it")).isEmpty();
    }

    @Test
    void skippedKindsAreNamed() {
        SpoiledWins words = test(answers(50, "yes"), String::length);
        assertThat(words.render()).endsWith("; skipped cut, which needs 6 answers of two or more words");
        assertThat(words.numbers()).containsOnlyKeys("spoiled_repeated_wins", "spoiled_padded_wins",
                "spoiled_swapped_wins");
        assertThat(test(answers(50, "It is "), text -> text.length() > 8 ? Double.NaN : 0).skipped())
                .containsExactly(Kind.REPEATED, Kind.PADDED);
    }

    @Test
    void copiesCountOnce() {
        List<Answer> copies = Collections.nCopies(20, answers(5, "It is ")).stream().flatMap(List::stream).toList();
        assertThat(test(copies, String::length).rates()).isEmpty();
    }

    @Test
    void onlyTheFirstBatchIsTestedAfterTheDeadline() {
        List<SpoiledAnswers.Answer> answers = IntStream.range(0, 40)
                .mapToObj(i -> new SpoiledAnswers.Answer("Say " + i, "The number is " + i + ".")).toList();
        assertThat(
                SpoiledWins.of(answers, 40, Deadline.after(Optional.of("0s")), all -> new double[all.size()]).rates())
                .isNotEmpty().allMatch(rate -> rate.answers() <= 16);
    }
}
