package dev.hone.reward.guideline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.hone.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuidelinesTest {
    @TempDir
    Path folder;

    private Guidelines read(String text) throws IOException {
        return Guidelines.read(Files.writeString(folder.resolve("rules.md"), text));
    }

    @Test
    void eachItemIsAGuidelineAndOtherTextIsContext() throws IOException {
        Guidelines found = read("""
                # Support

                We sell lamps.

                - Be brief. `length_limit(40)`
                - **Never** promise a refund,
                  even if the customer asks.
                * always sign with `Team Lamp`

                1. Prices:
                   - name the currency `regex(pattern="[$€]")`.
                   - round them
                2. Nevertheless, write `json`.
                """.replace("\n", "\r\n"));
        assertThat(found.context()).isEqualTo("Support\n\nWe sell lamps.");
        assertThat(found.written()).extracting(Guideline::text, Guideline::reward, Guideline::isHard).containsExactly(
                tuple("Be brief.", "length_limit(40)", false),
                tuple("Never promise a refund, even if the customer asks.", "", true),
                tuple("always sign with \"Team Lamp\"", "", true),
                tuple("Prices: name the currency", "regex(pattern=\"[$€]\")", false),
                tuple("Prices: round them", "", false),
                tuple("Nevertheless, write \"json\".", "", false));
        assertThat(found.instructions()).contains("We sell lamps.", "- Be brief.\n").doesNotContain("length_limit");
    }

    @Test
    void mistakesNameTheFile() {
        assertThatThrownBy(() -> read("Be brief. Be kind.")).hasMessageContainingAll("rules.md", "has no list",
                "\"- \"");
        assertThatThrownBy(() -> Guidelines.read(folder.resolve("none.md"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("none.md");
        assertThatThrownBy(() -> read("- Be brief. `lenght_limit(most=40)`")).hasMessageContainingAll("rules.md",
                "Be brief.", "length_limit");
        assertThatThrownBy(() -> read("- Rule\n".repeat(51))).hasMessageContaining("at most 50");
    }

    @Test
    void aProgramsSentencesStayText() {
        List<String> sentences = List.of("1. Use *stars* & <b>tags</b>", "- End with `json`", "# [a](b) \\ _c_",
                "Mention:");
        ProgramGuidelines program = new ProgramGuidelines();
        sentences.forEach(program::add);
        program.add("Never shout.", _ -> true);
        List<Guideline> read = Guidelines.read(program.write(folder, Optional.empty()).orElseThrow()).written();
        assertThat(read.subList(0, 4)).allMatch(Guideline::needsRater).extracting(Guideline::text).isEqualTo(sentences);
        assertThat(read.getLast()).isEqualTo(new Guideline("Never shout.", Guideline.PROGRAM));
    }
}
