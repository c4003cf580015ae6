package dev.hone.text.data.guess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataPreviewTest {
    @TempDir
    private Path folder;

    private DataPreview preview(String name, String text) throws IOException {
        return DataPreview.of(List.of(Files.writeString(folder.resolve(name), text).toString()));
    }

    @Test
    void guessesUnknownColumnsFromTheirOrderAndTheirValues() throws IOException {
        DataPreview faq = preview("faq.csv", "No.;Customer asks;Our reply\n1;When?;At nine.\n2;Where?;Here.\n");
        assertThat(faq.columns()).containsExactly("No.", "Customer asks", "Our reply");
        assertThat(faq.rows().getFirst()).containsExactly("1", "When?", "At nine.");
        assertThat(faq.detected()).isEmpty();
        assertThat(faq.roles().get(faq.kind())).isEqualTo(Map.of("prompt", "Customer asks", "completion", "Our reply"));

        DataPreview mail = preview("mail.csv",
                "Desk,Mail\nsales,Buy it\nsales,A price\nhelp,It broke\nhelp,No sound\n");
        assertThat(mail.kind()).isEqualTo("classes");
        assertThat(mail.roles().get("classes")).isEqualTo(Map.of("completion", "Mail", "label", "Desk"));
    }

    @Test
    void namesTheColumnsThatTrainingDetects() throws IOException {
        DataPreview pairs = preview("pairs.csv", "rejected,chosen,prompt\nNo.,Yes.,Well?\n");
        assertThat(pairs.detected()).startsWith("preference pair");
        assertThat(pairs.roles().get(pairs.kind())).containsEntry("chosen", "chosen").containsEntry("prompt", "prompt");
        DataPreview chat = preview("chat.jsonl", """
                {"messages": [{"role": "user", "content": "%s"}, {"role": "assistant", "content": "Hi"}]}
                """.formatted("long ".repeat(100)));
        assertThat(chat.kind()).isEmpty();
        assertThat(chat.rows().getFirst().getFirst()).hasSizeLessThan(200).endsWith("…");
        assertThatThrownBy(() -> preview("empty.jsonl", "")).isInstanceOf(DataException.class);
    }

    /** Only the beginning has rows. The rest is a gigabyte of zeros, which takes no room on the disk. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            big.csv   | In,Out | When?,At nine.
            big.jsonl | ``     | {"In": "When?", "Out": "At nine."}
            big.json  | [      | {"In": "When?", "Out": "At nine."},
            """)
    void readsOnlyTheBeginningOfALargeFile(String name, String head, String row) throws IOException {
        Path counters = Path.of("/proc/thread-self/io");
        assumeTrue(Files.isReadable(counters), "the system does not count the bytes that a thread reads");
        preview(name, head + "\n" + (row + "\n").repeat(200_000)); // loads the classes
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            file.setLength(1L << 30);
        }
        long before = bytesRead(counters);
        assertThat(DataPreview.of(List.of(folder.resolve(name).toString())).columns()).containsExactly("In", "Out");
        assertThat(bytesRead(counters) - before).isLessThan(20_000_000);
    }

    private static long bytesRead(Path counters) throws IOException {
        return Long.parseLong(Files.readAllLines(counters).getFirst().split(" ")[1]);
    }
}
