package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncodingsTest {
    private static final String TEXT = "Größe 漢字 😀";

    @TempDir
    Path folder;

    private List<String> read(String name, String charset, String content) throws IOException {
        return TestRows.read(Files.write(folder.resolve(name), content.getBytes(Charset.forName(charset))));
    }

    @Test
    void unicodeIsReadInAllItsEncodings() throws IOException {
        String row = "{\"text\":\"" + TEXT + "\"}";
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
            assertThat(read("a.jsonl", charset, "\uFEFF" + row + "\r\n" + row)).as(charset).containsExactly(row, row);
            assertThat(read("a.json", charset, "\uFEFF[\n" + row + "]")).as(charset).containsExactly(row);
            assertThat(read("a.csv", charset, "\uFEFFtext\r\n" + TEXT + "\r\n")).as(charset).containsExactly(row);
            assertThat(read("a.txt", charset, "\uFEFF" + TEXT)).as(charset).containsExactly(row);
        }
        assertThat(read("a.jsonl", "UTF-16LE", row)).containsExactly(row);
        assertThat(read("a.csv", "UTF-16BE", "text\n" + TEXT)).containsExactly(row);
    }

    /** Each character of two halves is on the border between two blocks once. */
    @Test
    void longTextsKeepTheirCharacters() throws IOException {
        for (String start : List.of("", "a")) {
            String text = start + "😀é".repeat(20_000);
            assertThat(read("a.txt", "UTF-16", text)).containsExactly("{\"text\":\"" + text + "\"}");
        }
    }

    @Test
    void westernTablesAreReadInWindows1252() throws IOException {
        for (String text : List.of("„Größe“ – 5 €", "l’été à 20 °C", "informação", "¿Qué año?")) {
            assertThat(read("a.csv", "windows-1252", "text\nplain\n" + text)).endsWith("{\"text\":\"" + text + "\"}");
        }
        assertThat(DataFolder.notes(List.of(folder.resolve("a.csv").toString())).getFirst()).contains("Windows-1252",
                "¿Qué año?");
        Map.of("windows-1251", "Привет", "windows-1250", "Błąd był mały", "IBM850", "Grüße")
                .forEach((charset, text) -> assertThatThrownBy(() -> read("a.csv", charset, "text\n" + text))
                        .hasMessageContaining("not UTF-8"));
    }

    @Test
    void otherEncodingsAreNamedWithThePlace() throws IOException {
        for (String name : List.of("a.csv", "a.txt")) {
            Path file = Files.write(folder.resolve(name), "text\nUTF-8: Ã¤\nEine Größe\n".getBytes("windows-1252"));
            assertThatThrownBy(() -> TestRows.read(file)).isInstanceOf(DataException.class)
                    .hasMessageContaining(name + ", line 3: not UTF-8 text: byte 8 of the line is 0xF6")
                    .hasMessageContaining("\"Eine Größe\" in windows-1252")
                    .hasMessageContaining("save the file as UTF-8");
        }
        Path chinese = Files.write(folder.resolve("b.csv"), "text\n漢字很多\n".getBytes("GB18030"));
        assertThatThrownBy(() -> TestRows.read(chinese)).hasMessageContaining("\"漢字很多\" in GB18030");
    }
}
