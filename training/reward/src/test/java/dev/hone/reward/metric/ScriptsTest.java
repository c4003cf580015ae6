package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.reward.registry.Rule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptsTest {
    @ParameterizedTest
    @CsvSource({"渡船九点离开港口。, 渡船九点离开码头。, 猫在睡觉", "ふねはくじにでます, ふねはくじにきます, ネコ",
            "เรือออกจากท่าตอนเช้า, เรือออกจากท่าตอนบ่าย, แมว",
            "Паром уходит из гавани утром, паром уходит из гавани ночью, Кот спит"})
    void everyMetricRanksEqualAboveSimilarAboveOther(String reference, String similar, String other) {
        for (String metric : List.of("bleu", "chrf", "rouge_1", "rouge_2", "rouge_l", "rouge_lsum", "rouge_l_max",
                "meteor", "ter", "f1")) {
            String rule = "text_metric(metric=" + metric + ")";
            double equal = Rule.score(rule, reference, reference);
            assertThat(equal).as(metric).isCloseTo(metric.equals("ter") ? 0 : 1, within(0.01));
            assertThat(Rule.score(rule, similar, reference)).as(metric)
                    .isStrictlyBetween(Rule.score(rule, other, reference), equal);
        }
    }

    @Test
    void aCharacterIsAWord() {
        assertThat(Rouge.n(1, "我用Java写。", "我写")).isEqualTo(new Rouge(0.5, 1));
        assertThat(Rule.score("length(target=4, unit=words)", "我用Java写。")).isEqualTo(1);
        assertThat(Rule.score("repetition_penalty(unit=words)", "很好".repeat(5))).isEqualTo(-0.75);
        assertThat(Rule.score("words(present=[港口, Java])", "在港口用Java写")).isEqualTo(1);
        assertThat(Diversity.of(List.of("很好很好。"), false)).containsEntry("distinct-1", 0.5);
        assertThat(AnswerWords.exact("北京。", List.of("北京"))).isEqualTo(1);
    }

    @Test
    void aSetIsSplitOnlyIfItsReferencesNeedIt() {
        List<List<String>> references = List.of(List.of("渡船九点离开"));
        SetMetric bleu = Scripts.metric(_ -> Bleu.defaults(), references);
        assertThat(bleu.score(references.getFirst(), references)).isCloseTo(100, within(1e-9));
        assertThat(bleu.signature(1)).endsWith("unspaced:char");
        assertThat(Scripts.metric(_ -> Bleu.defaults(), List.of(List.of("ferry")))).isSameAs(Bleu.defaults());
    }
}
