package dev.hone.cli;

import static dev.hone.train.report.ReportPage.row;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextTableTest {
    private static String line(String text, int width) {
        return TextTable.lines(List.of(row("text", text, "n", "1")), "text"::equals, width).getLast();
    }

    @Test
    void textsAreAlignedLeftAndNumbersRight() {
        assertThat(
                TextTable.lines(List.of(row("text", "Hello", "score", "1.5"), row("text", "Hi")), "text"::equals, 80))
                .containsExactly("text   score", "Hello    1.5", "Hi");
    }

    @ParameterizedTest
    @CsvSource({"a, 1", "包裹, 4", "Ａ, 2", "ｱ, 1", "한, 2", "\u1112\u1161\u11ab, 2", "e\u0301, 1", "ที่, 1", "😀, 2",
            "👩\u200d💻, 2", "❤\ufe0f, 2", "🇩🇪, 2", "𝐀, 1"})
    void aCharacterTakesItsColumns(String text, int columns) {
        assertThat(line(text, 80)).isEqualTo(text + " ".repeat(4 - columns) + "  1");
    }

    @Test
    void theWidestTextIsCutBetweenCharacters() {
        assertThat(line("包裹".repeat(50), 15)).isEqualTo("包裹包裹包…   1");
        assertThat(line("e\u0301".repeat(1_000_000), 15)).isEqualTo("e\u0301".repeat(11) + "…  1");
        assertThat(TextTable.lines(List.of(row("a", "x".repeat(40), "b", "y".repeat(12))), _ -> true, 30).getLast())
                .isEqualTo("x".repeat(15) + "…  " + "y".repeat(12));
        assertThat(line("x".repeat(40), 1)).as("a line that is too narrow").isEqualTo("x".repeat(9) + "…  1");
    }

    @Test
    void controlCharactersBecomeBlanks() {
        assertThat(line("a\u001b[2Jb\u009bc\r\nd\u202ee\u0007f\u2028g\u007fh\ud800i", 80))
                .isEqualTo("a [2Jb c d e f g h i  1");
    }
}
