package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import java.nio.file.FileSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code testing/fixtures/workbooks.py} writes the workbooks. */
class WorkbookTest {
    private static final String CLEAN = "Customer asks,Our reply\nHow long?,27 days\nUntil when?,27 days\nHow many?,42\nWho?,We\n";

    @TempDir
    Path folder;

    private Path workbook(String name) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/workbooks/" + name)) {
            return Files.write(folder.resolve(name), in.readAllBytes());
        }
    }

    private Path sheet(String name) throws IOException {
        return DataFiles.find(List.of(workbook("several.xlsx") + name)).getFirst();
    }

    @Test
    void titlesEmptyRowsMergedCellsAndFormulasGiveTheRowsOfACleanCsv() throws IOException {
        List<String> clean = TestRows.read(folder, "clean.csv", CLEAN);
        assertThat(TestRows.read(workbook("faq.xlsx"))).isEqualTo(clean);
        assertThat(TestRows.read(folder, "saved.csv", "Questions of our customers,\n,\n" + CLEAN)).isEqualTo(clean);
        assertThat(DataFolder.notes(List.of(workbook("faq.xlsx").toString())).getFirst())
                .contains("the header is on row 4");
    }

    @Test
    void numbersAndDatesKeepTheirMeaning() throws IOException {
        assertThat(TestRows.read(sheet("#values"))).map(row -> JsonText.MAPPER.readTree(row).path("text").asString())
                .containsExactly("27", "0.8", "1234.567", "4006381333931", "01067", "15%", "$4.50", "-4.50 €",
                        "30 days",
                        "2024-02-01", "09:30", "36:00:00", "true", "Größe\n_x0041_");
    }

    @Test
    void formulasWithoutAResultAreBadRows() throws IOException {
        try (RowReader rows = DataFiles.open(sheet("#2"), false)) {
            assertThatThrownBy(rows::next).isInstanceOf(BadRowException.class)
                    .hasMessageContaining("A2 has no saved result");
            assertThatThrownBy(rows::next).isInstanceOf(BadRowException.class)
                    .hasMessageContaining("A3 has the error #DIV/0!");
            assertThat(rows.next().orElseThrow().text("text")).isEqualTo("fine");
        }
    }

    @Test
    void severalSheetsAreNamed() {
        for (String name : List.of("", "#Other", "#3")) {
            assertThatThrownBy(() -> TestRows.read(sheet(name))).hasMessageContainingAll("\"Values\", \"Bad cells\"",
                    "several.xlsx#Values");
        }
    }

    @Test
    void aFolderPrefersTheCsvThatWasSavedFromAWorkbook() throws IOException {
        Path workbook = workbook("faq.xlsx");
        Files.writeString(folder.resolve("~$faq.xlsx"), "lock");
        assertThat(DataFiles.find(List.of(folder.toString()))).containsExactly(workbook);
        Path csv = Files.writeString(folder.resolve("faq.csv"), CLEAN);
        assertThat(DataFiles.find(List.of(folder.toString()))).containsExactly(csv);
    }

    @Test
    void theUnpackedSizeIsLimitedAndChecked() throws IOException {
        Path file = workbook("faq.xlsx");
        ByteBuffer zip = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        int firstSize = zip.getInt(zip.limit() - 6) + 24; // in the central directory
        Files.write(file, zip.putInt(firstSize, (int) Workbook.MAX_UNPACKED_BYTES).array());
        assertThatThrownBy(() -> TestRows.read(file))
                .hasMessageContaining("unpacks to 513 MiB, expected at most 512 MiB");
        Files.write(file, zip.putInt(firstSize, 10).array());
        assertThatThrownBy(() -> TestRows.read(file)).hasMessageContaining("cannot be read as a workbook");
    }

    /** A workbook with the header {@code text} and one cell, whose style 1 has a number format. */
    private Path withCell(String cell, String format) throws IOException {
        Path file = workbook("faq.xlsx");
        try (FileSystem zip = FileSystems.newFileSystem(file)) {
            Files.writeString(zip.getPath("xl/worksheets/sheet1.xml"),
                    "<worksheet xmlns='urn:sheet'><sheetData><row r='1'>"
                            + "<c r='A1' t='inlineStr'><is><t>text</t></is></c></row><row r='2'><c r='A2' s='1' " + cell
                            + "</c></row></sheetData></worksheet>");
            Files.writeString(zip.getPath("xl/styles.xml"),
                    "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='" + format
                            + "'/></numFmts><cellXfs><xf numFmtId='0'/><xf numFmtId='"
                            + (format.matches("\\d+") ? format : "164")
                            + "'/></cellXfs></styleSheet>");
        }
        return file;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ><v>0.395833333333</v>                 | 55            | 09:30
            ><v>0</v>                              | 34            | 00:00
            ><v>45323</v>                          | 55            | 2024-02-01
            ><v>45323.5</v>                        | 35            | 2024-02-01 12:00
            ><v>0.5</v>                            | yyyy/m/d h:mm | 12:00
            ><v>45323</v>                          | m"月"         | 2024-02-01
            ><v>45323</v>                          | [$-804]aaaa   | 2024-02-01
            ><v>1500</v>                           | 0.0E+00       | 1500
            t='d'><v>2024-02-01T00:00:00</v>       | 14            | 2024-02-01
            t='d'><v>2024-02-01T09:29:59.999Z</v>  | 22            | 2024-02-01 09:30
            t='d'><v>09:30:15</v>                  | 21            | 09:30:15
            t='inlineStr'> <is> <r> <t>a &amp; </t> </r> <r><rPr><b/></rPr><t>😀</t></r> </is> | 0 | a & 😀
            t='inlineStr'><is><t>東京</t><rPh sb='0' eb='2'><t>トウキョウ</t></rPh></is>       | 0 | 東京
            """)
    void cellsOfOtherProgramsAndCountriesKeepTheirMeaning(String cell, String format, String text) throws IOException {
        assertThat(TestRows.read(withCell(cell, format))).containsExactly("{\"text\":\"" + text + "\"}");
    }
}
