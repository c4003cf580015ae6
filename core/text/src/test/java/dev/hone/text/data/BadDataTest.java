package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.github.luben.zstd.Zstd;
import dev.hone.text.DataException;
import dev.hone.text.data.guess.DatasetReader;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BadDataTest {
    private static final String GOOD = "{\"prompt\": \"p\", \"completion\": \"c\"}\n";

    @TempDir
    Path folder;

    private AbstractThrowableAssert<?, ?> refused(String name, String content) throws IOException {
        return refused(Files.writeString(folder.resolve(name), content).toString());
    }

    private static AbstractThrowableAssert<?, ?> refused(String... inputs) {
        return assertThatThrownBy(() -> DatasetReader.read(List.of(inputs), ReadOptions.defaults()))
                .isInstanceOf(DataException.class);
    }

    @Test
    void aMalformedLineIsNamedWithFileLineAndColumn() throws IOException {
        refused("a.jsonl", GOOD + "\n" + "{\"prompt\": \"p\", \"completion\": \n" + GOOD)
                .hasMessageContaining("a.jsonl, line 3: not valid JSON").hasMessageContaining("skip_bad_rows");
        refused("a.jsonl", GOOD + "{\"prompt\": \"p\" \"completion\": 1}").hasMessageContaining("line 2")
                .hasMessageContaining("column 16");
        refused("a.jsonl", GOOD + GOOD.strip() + GOOD).hasMessageContaining("line 2: not valid JSON");
        refused("a.jsonl", GOOD + "[1, 2]").hasMessageContaining("line 2: found a list of 2, expected an object");
        refused("a.jsonl", GOOD + "{\"prompt\": \"a\", \"prompt\": \"b\", \"completion\": \"c\"}")
                .hasMessageContaining("line 2").hasMessageContaining("prompt");
        refused("a.jsonl", GOOD + "[".repeat(100_000)).hasMessageContaining("line 2")
                .hasMessageContaining("500 levels");
        Path bytes = Files.write(folder.resolve("latin.jsonl"),
                "{\"text\": \"Gr\u00fc\u00dfe\"}".getBytes(StandardCharsets.ISO_8859_1));
        refused(bytes.toString()).hasMessageContaining("line 1: the line is not UTF-8 text")
                .hasMessageContaining("UTF-8");
    }

    @Test
    void aFieldThatIsMissingNullOrOfTheWrongTypeIsNamed() throws IOException {
        refused("a.jsonl", GOOD + "{\"prompt\": \"p\", \"complete\": \"c\"}")
                .hasMessageContaining("line 2: field completion: it is missing; the row has prompt, complete");
        refused("a.jsonl", GOOD + "{\"prompt\": \"p\", \"completion\": null}")
                .hasMessageContaining("line 2: field completion: found null");
        refused("a.jsonl", GOOD + "{\"prompt\": \"p\", \"completion\": NaN}")
                .hasMessageContainingAll("field completion: found the number", "expected text");
        refused("a.jsonl", "{\"instruction\": \"i\", \"instances\": []}")
                .hasMessageContaining("field instances: found a list of 0");
        refused("a.jsonl", "{\"instruction\": \"i\", \"instances\": [{\"input\": \"\"}]}")
                .hasMessageContaining("field output: it is missing");
    }

    @Test
    void anEmptyAnswerIsRefusedInDemonstrationsAsInPreferences() throws IOException {
        refused("a.jsonl", GOOD + "{\"prompt\": \"p\", \"completion\": \"\"}")
                .hasMessageContaining("line 2: field completion: the answer is empty");
        refused("a.jsonl", "{\"messages\": [{\"role\": \"user\", \"content\": \"x\"}, {\"role\": \"assistant\","
                + " \"content\": \" \"}]}").hasMessageContaining("field messages: the answer is empty");
        Path pairs = Files.writeString(folder.resolve("pairs.jsonl"),
                "{\"prompt\": \"p\", \"chosen\": \"\", \"rejected\": \"r\"}");
        assertThatThrownBy(() -> DatasetReader.read(List.of(pairs.toString()),
                ReadOptions.defaults().withKind(DataKind.PREFERENCES))).isInstanceOf(DataException.class)
                .hasMessageContaining("field chosen: the answer is empty");
    }

    @Test
    void aBadTurnIsNamedByItsPlace() throws IOException {
        refused("a.jsonl", "{\"messages\": []}").hasMessageContaining("line 1: field messages: found an empty list");
        refused("a.jsonl", "{\"messages\": \"hello\"}")
                .hasMessageContaining("field messages: found text, expected turns");
        refused("a.jsonl",
                "{\"messages\": [{\"role\": \"user\", \"content\": \"x\"}, {\"role\": \"boss\", \"content\": \"x\"}]}")
                .hasMessageContaining(
                        "field messages[1].role: found the text \"boss\", expected system, user, assistant or tool");
        refused("a.jsonl", "{\"messages\": [{\"content\": \"x\"}]}")
                .hasMessageContaining("field messages[0].role: it is missing");
        refused("a.jsonl", "{\"messages\": [{\"role\": \"user\"}]}")
                .hasMessageContaining("field messages[0].content: it is missing");
        refused("a.jsonl", "{\"messages\": [{\"role\": \"user\", \"content\": null}]}")
                .hasMessageContaining("messages[0].content: found null");
        refused("a.jsonl", "{\"messages\": [{\"role\": \"user\", \"content\": [{\"type\": \"image\"}]}]}")
                .hasMessageContaining("parts of type text only");
        refused("a.jsonl", "{\"messages\": [\"x\"]}").hasMessageContaining("field messages[0]: found the text \"x\"");
    }

    @Test
    void badRowsAreSkippedAndCountedWhenAsked() throws IOException {
        Path file = Files.writeString(folder.resolve("a.jsonl"),
                "oops\n" + GOOD + "{\"prompt\": \"p\"}\n" + GOOD.repeat(200) + "{\n");
        Dataset dataset = DatasetReader.read(List.of(file.toString()),
                new ReadOptions(Columns.detected(), DialogueFormat.NONE, true));
        assertThat(dataset.size()).isEqualTo(201);
        assertThat(dataset.skipped().rows()).isEqualTo(3);
        assertThat(dataset.skipped().examples()).hasSize(3).anyMatch(message -> message.contains("line 1:"))
                .anyMatch(message -> message.contains("line 3: field completion"))
                .anyMatch(message -> message.contains("line 204:"));
        Path bad = Files.writeString(folder.resolve("bad.jsonl"), "oops\n{\"prompt\": \" \", \"completion\": 2}\n");
        assertThatThrownBy(() -> DatasetReader.read(List.of(bad.toString()),
                new ReadOptions(Columns.detected(), DialogueFormat.NONE, true)))
                .isInstanceOf(DataException.class).hasMessageContaining("none of the 2 rows");
    }

    @Test
    void emptyDataIsRefused() throws IOException {
        refused("a.jsonl", "").hasMessageContaining("has no rows");
        refused("a.jsonl", "\n \n").hasMessageContaining("has no rows");
        refused("a.json", "[]").hasMessageContaining("has no rows");
        refused("a.json", "").hasMessageContaining("has no rows");
        refused("a.csv", "").hasMessageContaining("a.csv is empty: expected a header line");
        refused("a.csv", "text\n").hasMessageContaining("has no rows");
        refused().hasMessageContaining("no data given");
    }

    @Test
    void unknownShapesGetExamplesAndPreferencesAWayToTrain() throws IOException {
        refused("a.jsonl", "{\"foo\": 1, \"bar\": 2}")
                .hasMessageContaining("line 1: the columns foo, bar do not fit")
                .hasMessageContaining("{\"text\": \"…\"}").hasMessageContaining("\"instruction\"")
                .hasMessageContaining("dataset_text_field");
        refused("a.jsonl", "{\"chosen\": \"x\", \"rejected\": \"y\"}").hasMessageContaining("preference data")
                .hasMessageContaining("dialogue_format: hh");
        refused("a.jsonl", "{\"prompt\": \"p\", \"chosen\": \"x\", \"rejected\": \"y\"}")
                .hasMessageContaining("completion_field: chosen");
        Path file = Files.writeString(folder.resolve("a.jsonl"), GOOD);
        assertThatThrownBy(() -> DatasetReader.read(List.of(file.toString()),
                ReadOptions.defaults().withColumns(Columns.of("body", "", "", "", Map.of()))))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("there is no column body; the rows have prompt, completion");
        assertThatThrownBy(() -> DatasetReader.read(List.of(file.toString()),
                ReadOptions.defaults().withColumns(Columns.of("prompt", "", "", "", Map.of()))
                        .withDialogueFormat(DialogueFormat.HH)))
                .isInstanceOf(DataException.class).hasMessageContaining("line 1: field prompt: found no turns")
                .hasMessageContaining("\\n\\nHuman:");

        assertThatThrownBy(() -> Columns.of("t", "m", "", "", Map.of())).isInstanceOf(DataException.class)
                .hasMessageContaining("one shape");
    }

    @Test
    void filesThatDoNotExistOrAreOfNoKnownKind() throws IOException {
        refused(folder.resolve("none.jsonl").toString()).hasMessageContaining("none.jsonl does not exist");
        refused(folder + "/*.jsonl").hasMessageContaining("no file matches");
        refused(folder + "/nowhere/*.jsonl").hasMessageContaining("no file matches");
        refused(folder.toString()).hasMessageContaining("has no data file").hasMessageContaining(".parquet");
        refused("a.xml", "<a/>").hasMessageContaining("a.xml is not a supported type of data file")
                .hasMessageContaining(".jsonl");
    }

    @Test
    void damagedJson() throws IOException {
        refused("a.json", "[\n{\"text\": \"a\"},\n{\"text\": \n").hasMessageContaining("a.json, line")
                .hasMessageContaining("not valid JSON");
        refused("a.json", "[{\"text\": \"a\"}] {}").hasMessageContaining("more data after the end of the list");
        refused("a.json", "42").hasMessageContaining("a.json, line 1: found the number 42, expected an object");
        refused("a.json", "{\"text\": \"a\", \"text\": \"b\"}").hasMessageContaining("(Duplicate property \"text\")");
        refused("a.json", "[{\"text\": \"a\"},\n7]").hasMessageContaining("line 2: found the number 7");
    }

    @Test
    void damagedCsv() throws IOException {
        refused("a.csv", "prompt,completion\np,c\np,\"c\nmore\n")
                .hasMessageContaining("a.csv, line 3: a quoted cell starts here and is never closed");
        refused("a.csv", "prompt,completion\np,c\np,c,d\n")
                .hasMessageContaining("a.csv, line 3: found 3 cells, expected 2 (prompt, completion)");
        refused("a.csv", "text,text\na,b\n").hasMessageContaining("names a column twice");
        Path latin = Files.write(folder.resolve("latin.csv"),
                "text\nGr\u0081\u00e1e\n".getBytes(StandardCharsets.ISO_8859_1));
        refused(latin.toString()).hasMessageContaining("not UTF-8");
    }

    @Test
    void damagedArchivesAndParquet() throws Exception {
        byte[] rows = GOOD.repeat(20_000).getBytes(StandardCharsets.UTF_8);
        byte[] zst = Zstd.compress(rows);
        Path torn = Files.write(folder.resolve("torn.jsonl.zst"), Arrays.copyOf(zst, zst.length / 2));
        refused(torn.toString()).hasMessageContaining("torn.jsonl.zst cannot be read")
                .hasMessageContaining("damaged or incomplete");
        ByteArrayOutputStream gz = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(gz)) {
            out.write(rows);
        }
        Path half = Files.write(folder.resolve("half.jsonl.gz"), Arrays.copyOf(gz.toByteArray(), gz.size() / 2));
        refused(half.toString()).hasMessageContaining("half.jsonl.gz cannot be read")
                .hasMessageContaining("damaged or incomplete");
        refused("text.jsonl.gz", GOOD).hasMessageContaining("text.jsonl.gz cannot be read");
        refused("a.parquet", "PAR1 not really").hasMessageContaining("a.parquet cannot be read as Parquet")
                .message().doesNotContain("SELECT", "read_parquet", "LINE", "\n");
        Path whole = folder.resolve("whole.parquet");
        DatasetTest.parquet(whole, "SELECT 'text ' || i AS text FROM range(100000) r(i)");
        byte[] content = Files.readAllBytes(whole);
        Path cut = Files.write(folder.resolve("cut.parquet"), Arrays.copyOf(content, content.length / 2));
        refused(cut.toString()).hasMessageContaining("cut.parquet cannot be read as Parquet");
    }

    /** A few kilobytes on the disk that would fill the memory. */
    @Test
    void aFileWithoutLineBreaksIsRefusedBeforeItIsRead() throws IOException {
        ByteArrayOutputStream gz = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(gz)) {
            byte[] some = "a".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);
            for (int i = 0; i <= 64; i++) { out.write(some); }
        }
        for (String name : List.of("a.txt.gz", "a.csv.gz")) {
            refused(Files.write(folder.resolve(name), gz.toByteArray()).toString()).hasMessageContaining(name)
                    .hasMessageContaining("expected rows separated by line breaks");
        }
    }
}
