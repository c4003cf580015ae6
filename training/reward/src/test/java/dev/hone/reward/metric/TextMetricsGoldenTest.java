package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** BLEU, chrF, TER against sacreBLEU, METEOR against NLTK, ROUGE: 50 pairs. */
class TextMetricsGoldenTest {
    private static final double TOLERANCE = 1e-6;
    private static final JsonNode GOLDEN = Golden.json(Golden.path("metrics", "metrics.json"));

    private static List<String> references(JsonNode pair) {
        List<String> references = new ArrayList<>();
        pair.get("references").forEach(each -> references.add(each.stringValue()));
        return references;
    }

    private static void compare(String family, Map<String, BiFunction<String, List<String>, Double>> metrics) {
        int seen = 0;
        for (JsonNode pair : GOLDEN.get("pairs")) {
            assertThat(pair.get(family).propertyNames()).containsAll(metrics.keySet());
            for (Map.Entry<String, BiFunction<String, List<String>, Double>> metric : metrics.entrySet()) {
                String text = pair.get("hypothesis").stringValue();
                assertThat(metric.getValue().apply(text, references(pair))).as("%s of %s", metric.getKey(), pair)
                        .isCloseTo(pair.get(family).get(metric.getKey()).doubleValue(), within(TOLERANCE));
                seen++;
            }
        }
        assertThat(seen).isEqualTo(50 * metrics.size());
    }

    @Test
    void bleuOfSentences() { compare("bleu", Map.of("default", Bleu.defaults()::score)); }

    @Test
    void chrfWithAndWithoutWords() {
        compare("chrf", Map.of("chrf", new Chrf(0)::score, "chrf++", new Chrf(2)::score));
    }

    @Test
    void terWithItsMoves() { compare("ter", Map.of("ter", Ter::score)); }

    @Test
    void rougeAndMeteorOnTheFirstReference() {
        for (JsonNode pair : GOLDEN.get("pairs")) {
            String text = pair.get("hypothesis").stringValue();
            String reference = references(pair).getFirst();
            JsonNode expected = pair.get("rouge_first_reference");
            rouge(Rouge.n(1, latin(text), latin(reference)), expected.get("rouge1"));
            rouge(Rouge.n(2, latin(text), latin(reference)), expected.get("rouge2"));
            rouge(Rouge.l(latin(text), latin(reference)), expected.get("rougeL"));
            assertThat(Meteor.score(text, reference)).as("%s", pair)
                    .isCloseTo(pair.get("meteor_no_wordnet_first_reference").doubleValue(), within(TOLERANCE));
        }
    }

    private static void rouge(Rouge found, JsonNode expected) {
        assertThat(found.precision()).isCloseTo(expected.get("precision").doubleValue(), within(TOLERANCE));
        assertThat(found.recall()).isCloseTo(expected.get("recall").doubleValue(), within(TOLERANCE));
        assertThat(found.f()).isCloseTo(expected.get("f").doubleValue(), within(TOLERANCE));
    }

    /** rouge-score drops Chinese characters, and Hone counts them. */
    static String latin(String text) {
        return text.replaceAll("\\p{IsHan}", " ");
    }
}
