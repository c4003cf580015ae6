package dev.hone.text.data.rating;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.data.file.JsonText;
import org.junit.jupiter.api.Test;

class BinaryLabelTest {
    private static Optional<BinaryLabel> of(String json) { return BinaryLabel.of(JsonText.MAPPER.readTree(json)); }

    @Test
    void wordsNumbersAndSignsAreUnderstood() {
        assertThat(List.of("true", "1", "1.0", "\"+1\"", "\"TRUE\"", "\"Yes\"", "\"thumbs up\"", "\"👍\"", "\"👍🏿\"",
                "\"✔️\"", "[\"good\"]", "{\"value\": \"Correct\"}")).allSatisfy(
                        good -> assertThat(of(good))
                                .contains(BinaryLabel.GOOD));
        assertThat(List.of("false", "0", "-1", "\"-1\"", "\"no\"", "\"Thumbs-Down\"", "\"👎\"", "\"rejected\""))
                .allSatisfy(bad -> assertThat(of(bad)).contains(BinaryLabel.BAD));
        assertThat(List.of("0.7", "5", "null", "\"\"", "\"maybe\"", "[1, 0]")).allSatisfy(other -> assertThat(of(other))
                .isEmpty());
    }
}
