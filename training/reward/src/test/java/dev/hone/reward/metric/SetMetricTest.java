package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.RewardInput;
import dev.hone.reward.registry.Rule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetMetricTest {
    private static final double EXACT = 1e-9;
    private static final List<String> SENTENCE = List.of("a gull slept on the pier");

    private static List<SetMetric> all() {
        return List.of(Bleu.defaults(), new Chrf(0), new Chrf(2), Ter.metric(), Rouge.metric(Rouge.Kind.LSUM, true),
                new Meteor(Meteor.Words.TREEBANK, Optional.empty()).metric(),
                Cider.of(List.of(SENTENCE, List.of("no boat left"))).metric());
    }

    @Test
    void equalTextsHaveTheBestScore() {
        List<Double> best = List.of(100.0, 100.0, 100.0, 0.0, 1.0, 1 - 0.5 / 216, 10.0);
        List<Double> found = all().stream()
                .map(metric -> metric.score(List.of(SENTENCE.getFirst()), List.of(SENTENCE))).toList();
        for (int i = 0; i < found.size(); i++) { assertThat(found.get(i)).isCloseTo(best.get(i), within(EXACT)); }
    }

    @Test
    void anEmptyAnswerStaysInTheSet() {
        for (SetMetric metric : all()) {
            double full = metric.score(SENTENCE, List.of(SENTENCE));
            double half = metric.score(List.of(SENTENCE.getFirst(), ""), List.of(SENTENCE, SENTENCE));
            assertThat(half).as(metric.signature(1)).isFinite().isNotCloseTo(full, within(0.01));
            assertThat(metric.score("", List.of(""))).isFinite();
            assertThat(metric.score("", List.of())).isFinite();
        }
    }

    /** Twice the same row has the same precision, but the sum of a long and a short row is no mean. */
    @Test
    void bleuOfASetIsNoMean() {
        List<String> answers = List.of("a gull slept on the pier", "no");
        List<List<String>> references = List.of(SENTENCE, List.of("yes"));
        double matches = 6.0 / 7 * 1 * 1 * 1;
        assertThat(Bleu.defaults().score(answers, references)).isCloseTo(100 * Math.pow(matches, 0.25), within(EXACT));
        assertThatThrownBy(() -> Bleu.defaults().score(answers, List.of()))
                .hasMessageContaining("2 answers and references for 0 rows");
    }

    @Test
    void signaturesNameTheSettings() {
        assertThat(new Bleu(BleuTokens.INTL, Bleu.Smoothing.NONE).signature(0))
                .startsWith("nrefs:var|case:mixed|eff:no|tok:intl|smooth:none|version:hone-");
    }

    @Test
    void linesCountInSummaries() {
        String text = "one two three\nfour five six";
        List<String> reversed = List.of("four five six\none two three");
        assertThat(Rouge.best(Rouge.Kind.LSUM, text, reversed, false).f()).isEqualTo(1);
        assertThat(Rouge.best(Rouge.Kind.L, text, reversed, false).f()).isEqualTo(0.5);
    }

    @Test
    void variedAnswersHaveMoreDistinctWords() {
        Map<String, Double> found = Diversity.of(List.of("the boat, the boat", "the pier"), false);
        assertThat(found).containsEntry("distinct-1", 0.5).containsEntry("distinct-2", 3 / 4.0)
                .containsEntry("unique-1", 1.0).doesNotContainKey("msttr-100");
        assertThat(found.get("entropy-1")).isCloseTo(-(0.5 * Math.log(0.5) + 1 / 3.0 * Math.log(1 / 3.0)
                + 1 / 6.0 * Math.log(1 / 6.0)) / Math.log(2), within(EXACT));
        assertThat(Diversity.of(List.of(), true)).isEmpty();
        assertThat(Diversity.of(List.of("", ""), true)).containsEntry("total_length", 0.0)
                .doesNotContainKey("distinct-1");
    }

    @Test
    void sentencesEndAtMarks() {
        assertThat(EnglishText.sentences("Dr. Ito left at 5 p.m. yesterday. He didn't say why! \"Really?\" she asked…\n"
                + "J. Ruiz knows... maybe. See No. 5. The end"))
                .containsExactly("Dr. Ito left at 5 p.m. yesterday.", "He didn't say why!", "\"Really?\"",
                        "she asked…\nJ. Ruiz knows... maybe.", "See No. 5.", "The end");
        assertThat(EnglishText.words("You can't, gonna \"go\".")).containsExactly("You", "ca", "n't", ",", "gon", "na",
                "``", "go", "''", ".");
        assertThat(EnglishText.words(" ")).isEmpty();
    }

    @Test
    void aRewardTakesItsWeightsFromAFile(@TempDir Path folder) throws IOException {
        Path data = folder.resolve("captions.jsonl");
        Files.writeString(data, "{\"answer\": \"a gull slept on the pier\"}\n{\"answer\": [\"no boat left today\"]}\n");
        String rule = "cider(data='" + data + "')";
        assertThat(Rule.score(rule, "a gull slept on the pier", "a gull slept on the pier")).isCloseTo(10,
                within(EXACT));
        assertThat(Rule.of(rule).score(RewardInput.text("", "a gull", Map.of())).usable()).isFalse();
        Files.writeString(data, "{\"answer\": \"one row\"}\n");
        assertThatThrownBy(() -> Rule.of(rule)).isInstanceOf(ConfigException.class).hasMessageContaining("two rows");
    }

    @Test
    void parentNeedsATable() {
        assertThat(Rule.of("parent").score(RewardInput.text("", "x", Map.of())).toString())
                .contains("the row has no list table");
    }
}
