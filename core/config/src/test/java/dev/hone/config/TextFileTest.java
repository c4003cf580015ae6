package dev.hone.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
    @SettingGroup("Test")
    record Settings(@Setting(textFile = true, doc = "A text.")
    String text) {}

    private static Settings of(Object text) {
        return ConfigReader.record(Settings.class, Map.of("text", text.toString()));
    }

    @Test
    void aUserNamesAFileButAStoredTextDoesNot(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("my notes.TXT"), "\uFEFFBe kind.\r\nBe brief.\r\n");
        assertThat(of(file).text()).isEqualTo("Be kind.\nBe brief.");
        assertThat(of("Answer from README.md").text()).isEqualTo("Answer from README.md");
        assertThatThrownBy(() -> of("missing.md")).hasMessageContainingAll("missing.md", "Check the path");
        assertThat(Config.with(of(""), Map.of("text", file.toString())).text()).isEqualTo(file.toString());
    }
}
