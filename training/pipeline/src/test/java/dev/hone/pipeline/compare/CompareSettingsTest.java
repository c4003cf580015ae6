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
    void aCopyIsFreeUnlessCopiesArePenalised() throws IOException {
        Files.writeString(scorer.resolve("hone.json"), """
                {"format": 1, "settings": {"answer_range":
                    {"copies": 0.15, "excerpts": 0.39, "free_copies": true, "longest": 156, "shortest": 19}}}
                """);
        assertThat(excessOfACopy(false)).isZero();
        assertThat(excessOfACopy(true)).isPositive();
    }
}
