package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.RewardInput;
import dev.hone.reward.registry.Rule;
import dev.hone.testkit.Golden;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SummaCTest {
    @TempDir
    Path encoder;

    private void labels(String first, String second) throws IOException {
        for (String file : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("models", "bert_seqcls", file), encoder.resolve(file),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Path config = encoder.resolve("config.json");
        Files.writeString(config, Files.readString(config).replaceFirst("(?s)\"id2label\": \\{.*?}",
                "\"id2label\": {\"0\": \"" + first + "\", \"1\": \"" + second + "\", \"2\": \"neutral\"}"));
    }

    @BeforeEach
    void words() throws IOException {
        labels("Contradiction", "ENTAILMENT");
        Files.write(encoder.resolve("vocab.txt"),
                List.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "a", "boat", "no", "harbour", "here", "."));
    }

    @Test
    void scoresOfGivenProbabilities() {
        Optional<Path> file = Shared.path("golden/evaluation/statistics.json");
        assumeTrue(file.isPresent(), "no sample files");
        UsedJson golden = UsedJson.read(file.orElseThrow()).get("summac_zs");
        for (UsedJson each : golden) {
            double[][] entailment = each.get("entailment").valueStream().map(UsedJson::doubles)
                    .toArray(double[][]::new);
            double[][] contradiction = each.get("contradiction").valueStream().map(UsedJson::doubles)
                    .toArray(double[][]::new);
            assertThat(SummaC.score(entailment, contradiction)).isCloseTo(each.get("score").doubleValue(),
                    within(1e-6));
            assertThat(SummaC.score(entailment, new double[0][])).isCloseTo(
                    each.get("score_entailment_only").doubleValue(), within(1e-6));
        }
        golden.requireUsed(Map.of());
    }

    /** A summary of two sentences has the mean of both; each takes the sentence of the document that fits best. */
    @Test
    void readsEachPairOfSentences() {
        SummaC.Settings settings = new SummaC.Settings(encoder, "", false, "cpu");
        try (SummaC metric = settings.open()) {
            List<double[]> pairs = metric.probabilities(List.of(List.of("A boat.", "No harbour."),
                    List.of("No boat here.", "No harbour.")));
            assertThat(Arrays.stream(pairs.getFirst()).sum()).isCloseTo(1, within(1e-6));
            assertThat(metric.score("A boat. No boat here.", "No harbour."))
                    .isCloseTo(Math.max(pairs.get(0)[1], pairs.get(1)[1]), within(1e-6));
            assertThat(metric.score("A boat.", "No harbour. A boat.")).isCloseTo(
                    (metric.score("A boat.", "No harbour.") + metric.score("A boat.", "A boat.")) / 2, within(1e-6));
            assertThat(metric.score("A boat.", "")).isZero();
            String longText = "boat ".repeat(2000);
            assertThat(metric.score(longText, "No harbour.")).isBetween(0.0, 1.0);
        }
    }

    @Test
    void isAReward() throws IOException {
        String rule = "summac(path=\"" + encoder + "\", fact=document, device=cpu)";
        try (SummaC metric = (SummaC) Rule.of(rule)) {
            assertThat(metric.score(RewardInput.text("", "A boat.", Map.of("document", "No boat."))).usable()).isTrue();
            assertThat(metric.score(RewardInput.text("", "A boat.", Map.of())).toString())
                    .contains("the row has no document");
        }
        labels("good", "bad");
        assertThatThrownBy(() -> Rule.of(rule)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("natural language inference");
    }
}
