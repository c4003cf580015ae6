package dev.hone.pipeline.compare;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompareSettingsTest {
    private static final String FACT = "The old harbour has the tallest lighthouse of the northern coast.";

    @TempDir
    Path scorer;

    private double excessOfACopy(boolean penalised) {
        return ConfigReader.record(CompareSettings.class, Map.of("candidates", List.of("policy"), "out", "compare",
                "reward_model", scorer, "penalise_copies", penalised)).usualAnswers().orElseThrow().excess(FACT, FACT);
    }

    @Test
    void aLearnedRewardCanOnlyShortenTheUpdate() {
        ConfigReader reader = new CompareStage().reader();
        Map<String, Object> common = Map.of("model", "input", "data", List.of("prompts.jsonl"), "candidates",
                List.of("run/grpo/model"), "out", "run/compare",
                "update_base", "run/sft/model", "update_lengths", List.of(0.5, 1.7));
        Function<String, List<Path>> compared = rater -> CompareStage
                .compared(reader.bind(common, "test").with(Map.of("rater", rater)));

        assertThat(compared.apply("model(path=second)")).last()
                .isEqualTo(Path.of("run/compare/update-lengths/grpo-x0.5/model"));
        assertThat(List.of("people", "regex(red)", "http://127.0.0.1:1/v1")).allSatisfy(
                rater -> assertThat(compared.apply(rater)).hasSize(4).last()
                        .isEqualTo(Path.of("run/compare/update-lengths/grpo-x1.7/model")));
    }

    @Test
    void aCopyIsFreeUnlessCopiesArePenalised() throws IOException {
        Files.writeString(scorer.resolve("hone.json"), """
                {"format": 1, "settings": {"answer_range":
                    {"copies": 0.15, "excerpts": 0.39, "free_copies": true, "longest": 156, "shortest": 19}}}
                """);
        assertThat(excessOfACopy(false)).isZero();
        assertThat(excessOfACopy(true)).isPositive();
    }
}
