package dev.hone.text.data.guess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.PairOptions;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.rating.UnclearValueException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One set of votes, in all formats, with shuffled columns and swapped sides. */
class FormatsTest {
    private static final List<String> FORMATS = List.of("jsonl", "csv", "xlsx", "parquet");
    private static final List<String> PIECES = List.of("a, b", "\"quoted\"", "x;y", "line\nbreak", "tab\there", "it's",
            "C:\\new", "Größe 漢字 😀", "<b>&amp;", "[1]", "|", "NULL");
    /** The votes for the first and for the second side. */
    private static final List<List<String>> VOTES = List.of(List.of("A", "B"), List.of("model_a", "model_b"),
            List.of("B is much worse", "A is much worse"),
            List.of("Response A is a bit better", "I prefer the second answer"));

    @TempDir
    Path folder;

    /** @param tie whether neither answer is better */
    private record Judgement(String prompt, String better, String worse, boolean tie) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void allFormatsGiveTheSameRowsOrTheSameRefusal(long seed) throws IOException, SQLException {
        Random random = new Random(seed);
        List<Judgement> judgements = IntStream.range(0, 150).mapToObj(i -> new Judgement(text("Question " + i, random),
                text("Good", random), text("Poor", random), random.nextInt(8) == 0)).toList();
        List<List<String>> expected = judgements.stream().filter(each -> !each.tie)
                .map(each -> List.of(each.prompt, each.better, each.worse)).toList();
        ReadOptions options = ReadOptions.defaults().withKind(DataKind.PREFERENCES);
        for (String format : FORMATS) {
            List<Map<String, Object>> rows = rows(judgements, seed % 2 == 0, random);
            Dataset read = DatasetReader.read(write(format, rows, random), options);
            assertThat(AnswerChoice.pairs(read, new PairOptions(PairOptions.Choice.MAX_MIN, 0, 0, 1)).samples())
                    .map(pair -> List.of(pair.prompt().text(), pair.answers().get(0).text(),
                            pair.answers().get(1).text()))
                    .as(format).containsExactlyElementsOf(expected);
            assertThat(read.mapping().values().getFirst().describe()).as(format)
                    .contains("\"tie\" → none (" + (judgements.size() - expected.size()) + ")");

            rows.get(random.nextInt(rows.size())).put("winner", "A is off topic");
            List<String> odd = write(format, rows, random);
            assertThatThrownBy(() -> DatasetReader.read(odd, options)).as(format)
                    .isInstanceOf(UnclearValueException.class)
                    .hasMessageContaining("--meanings \"winner:A is off topic=");
        }
    }

    private static String text(String start, Random random) {
        return start + " " + PIECES.get(random.nextInt(PIECES.size())) + " "
                + PIECES.get(random.nextInt(PIECES.size()));
    }

    private static List<Map<String, Object>> rows(List<Judgement> judgements, boolean turns, Random random) {
        List<String> columns = new ArrayList<>(List.of("id", "prompt", "response_a", "response_b", "winner"));
        Collections.shuffle(columns, random);
        BiFunction<String, String, Object> cell = (role,
                text) -> turns ? List.of(Map.of("role", role, "content", text)) : text;
        return judgements.stream().map(each -> {
            int side = random.nextInt(2);
            Map<String, Object> row = new LinkedHashMap<>();
            columns.forEach(column -> row.put(column, random.nextInt(1000)));
            row.put("prompt", cell.apply("user", each.prompt));
            row.put("response_a", cell.apply("assistant", side == 0 ? each.better : each.worse));
            row.put("response_b", cell.apply("assistant", side == 0 ? each.worse : each.better));
            row.put("winner", each.tie ? "tie" : VOTES.get(random.nextInt(VOTES.size())).get(side));
            return row;
        }).toList();
    }

    private List<String> write(String format, List<Map<String, Object>> rows, Random random)
            throws IOException, SQLException {
        Path file = folder.resolve("rows." + format);
        Path lines = Files.write(folder.resolve("rows.jsonl"),
                rows.stream().map(JsonText.MAPPER::writeValueAsString).toList());
        List<List<String>> table = Stream
                .concat(Stream.of(List.copyOf(rows.getFirst().keySet())), rows.stream().map(row -> row
                        .values().stream()
                        .map(cell -> cell instanceof String text ? text : JsonText.MAPPER.writeValueAsString(cell))
                        .toList()))
                .toList();
        switch (format) {
            case "csv" -> {
                String separator = List.of(",", ";", "\t", "|").get(random.nextInt(4));
                Files.write(file, table.stream().map(row -> row.stream()
                        .map(cell -> cell.matches("[\\w ]*") ? cell : '"' + cell.replace("\"", "\"\"") + '"')
                        .collect(Collectors.joining(separator))).toList());
            }
            case "xlsx" -> writeWorkbook(file, table);
            case "parquet" -> {
                try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
                        Statement statement = connection.createStatement()) {
                    statement.execute("COPY (FROM read_json('%s')) TO '%s'".formatted(lines, file));
                }
            }
            default -> {
            }
        }
        return List.of(file.toString());
    }

    private static void writeWorkbook(Path file, List<List<String>> table) throws IOException {
        String link = "<Relationships><Relationship Id=\"r1\" Target=\"%s\""
                + " Type=\"http://schemas.openxmlformats.org/officeDocument/2006/relationships/%s\"/></Relationships>";
        StringBuilder sheet = new StringBuilder("<worksheet><sheetData>");
        for (int row = 1; row <= table.size(); row++) {
            sheet.append("<row r=\"" + row + "\">");
            char column = 'A';
            for (String cell : table.get(row - 1)) {
                sheet.append("<c r=\"%c%d\" t=\"inlineStr\"><is><t>%s</t></is></c>".formatted(column++, row,
                        cell.replace("&", "&amp;").replace("<", "&lt;")));
            }
            sheet.append("</row>");
        }
        Map<String, String> parts = Map.of("[Content_Types].xml",
                "<Types><Override PartName=\"/xl/workbook.xml\" ContentType="
                        + "\"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml\"/></Types>",
                "_rels/.rels", link.formatted("xl/workbook.xml", "officeDocument"),
                "xl/_rels/workbook.xml.rels", link.formatted("worksheets/sheet1.xml", "worksheet"), "xl/workbook.xml",
                "<workbook xmlns:r=\"http://schemas.openxmlformats.org/officeDocument/2006/relationships\">"
                        + "<sheets><sheet name=\"Votes\" sheetId=\"1\" r:id=\"r1\"/></sheets></workbook>",
                "xl/worksheets/sheet1.xml", sheet + "</sheetData></worksheet>");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, String> part : parts.entrySet()) {
                zip.putNextEntry(new ZipEntry(part.getKey()));
                zip.write(part.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
