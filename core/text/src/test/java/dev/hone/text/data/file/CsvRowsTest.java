package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables as spreadsheets, databases and people write them. */
class CsvRowsTest {
    private static final String TREE = "{\"prompt\":\"Which tree?\",\"completion\":\"An oak, I think.\"}";
    private static final String SUM = "{\"prompt\":\"3+4?\",\"completion\":\"7\"}";

    @TempDir
    Path folder;

    private List<String> csv(String content) throws IOException { return TestRows.read(folder, "a.csv", content); }

    private List<String> tsv(String content) throws IOException { return TestRows.read(folder, "a.tsv", content); }

    private AbstractThrowableAssert<?, ?> refused(String content) throws IOException {
        return TestRows.refused(folder, "a.csv", content);
    }

    @Test
    void everySeparatorIsFound() throws IOException {
        for (String separator : List.of(",", ";", "\t", "|")) {
            String rows = "prompt" + separator + "completion\nWhich tree?" + separator + "\"An oak, I think.\"\n3+4?"
                    + separator + "7\n";
            assertThat(csv(rows)).as(separator).containsExactly(TREE, SUM);
            assertThat(tsv(rows)).as(separator).containsExactly(TREE, SUM);
        }
        assertThat(csv("frage;antwort\nWie viele?;3,5\nWo?;Hier, dort\n")).containsExactly(
                "{\"frage\":\"Wie viele?\",\"antwort\":\"3,5\"}", "{\"frage\":\"Wo?\",\"antwort\":\"Hier, dort\"}");
        assertThat(csv("text\nOne; two\nThree; four\n")).containsExactly("{\"text\":\"One; two\"}",
                "{\"text\":\"Three; four\"}");
        assertThat(csv("sep=;\r\nprompt;completion\r\n3+4?;7\r\n")).containsExactly(SUM);
        assertThat(csv("sep=#\nq#a\n3+4?#7\n")).containsExactly("{\"q\":\"3+4?\",\"a\":\"7\"}");
        assertThat(csv("prompt, completion\nWhich tree?, \"An oak, I think.\"\n3+4?, 7\n")).containsExactly(TREE, SUM);
    }

    @Test
    void emptyRowsAndColumnsAreNone() throws IOException {
        assertThat(csv("prompt,completion,,\n,,,\n3+4?,7,,\n , ,,\n,,,\n")).containsExactly(SUM);
        assertThat(csv("prompt,completion\n3+4?,7,,\n,\n")).containsExactly(SUM);
        assertThat(csv(",prompt,completion\n0,3+4?,7\n1,5+5?,10\n")).containsExactly(
                "{\"column 1\":\"0\",\"prompt\":\"3+4?\",\"completion\":\"7\"}",
                "{\"column 1\":\"1\",\"prompt\":\"5+5?\",\"completion\":\"10\"}");
        assertThat(csv("prompt,completion,note\n3+4?,7,\n"))
                .containsExactly("{\"prompt\":\"3+4?\",\"completion\":\"7\",\"note\":\"\"}");
    }

    @Test
    void titlesAndNotesAboveTheHeaderAreLeftOut() throws IOException {
        assertThat(csv("Our questions,\n,\nprompt,completion\n3+4?,7\n")).containsExactly(SUM);
        assertThat(csv("Exported,2024-05-01\nRows,1\n\n Prompt ,COMPLETION\n3+4?,7\n"))
                .containsExactly("{\"Prompt\":\"3+4?\",\"COMPLETION\":\"7\"}");
        // A first line of other names is the header, whatever the rows hold.
        assertThat(csv("frage,antwort\nWhat is it?,text\n"))
                .containsExactly("{\"frage\":\"What is it?\",\"antwort\":\"text\"}");
    }

    @Test
    void quotesInsideOfCellsAreDoubledOrHaveABackslash() throws IOException {
        String said = "{\"prompt\":\"Who said \\\"no\\\"?\",\"completion\":\"\\\"Not me\\\", said Ann.\"}";
        assertThat(csv("prompt,completion\n\"Who said \"\"no\"\"?\",\"\"\"Not me\"\", said Ann.\"\n"))
                .containsExactly(said);
        assertThat(csv("prompt,completion\n\"Who said \\\"no\\\"?\",\"\\\"Not me\\\", said Ann.\"\n"))
                .containsExactly(said);
        assertThat(csv("prompt,completion\n\"Which folder?\",\"C:\\data\\\"\n\"3+4?\",\"7\"\n")).containsExactly(
                "{\"prompt\":\"Which folder?\",\"completion\":\"C:\\\\data\\\\\"}", SUM);
        // MySQL marks quotes, backslashes and line breaks, and writes \N for no value.
        assertThat(csv("prompt,completion,input\n\"a \\\"b\\\"\",\"c\\\\d\\\ne\",\\N\n"))
                .containsExactly("{\"prompt\":\"a \\\"b\\\"\",\"completion\":\"c\\\\d\\ne\",\"input\":\"\"}");
    }

    @Test
    void quotesOfAFileWithoutQuotingAreText() throws IOException {
        assertThat(tsv("prompt\tcompletion\nHow wide?\t\"5 to 6 inches\nWho?\t\"Me,\" said Tom.\nWhat?\t\"It.\"\n"))
                .containsExactly("{\"prompt\":\"How wide?\",\"completion\":\"\\\"5 to 6 inches\"}",
                        "{\"prompt\":\"Who?\",\"completion\":\"\\\"Me,\\\" said Tom.\"}",
                        "{\"prompt\":\"What?\",\"completion\":\"\\\"It.\\\"\"}");
        // Excel puts cells with a quote or line break in quotes, R all texts.
        assertThat(tsv("prompt\tcompletion\nWho?\t\"\"\"Me.\"\"\"\nWhere?\t\"Here\nor there\"\n")).containsExactly(
                "{\"prompt\":\"Who?\",\"completion\":\"\\\"Me.\\\"\"}",
                "{\"prompt\":\"Where?\",\"completion\":\"Here\\nor there\"}");
        assertThat(tsv("\"prompt\"\t\"completion\"\n\"1\"\t\"3+4?\"\t\"7\"\n")).containsExactly(
                "{\"column 1\":\"1\",\"prompt\":\"3+4?\",\"completion\":\"7\"}");
    }

    @Test
    void databasesWriteBackslashesForLineBreaksAndTabs() throws IOException {
        String lines = "{\"prompt\":\"Which\\ttwo?\",\"completion\":\"C:\\\\new\\n\\\"and\\\" D:\"}";
        assertThat(tsv("prompt\tcompletion\nWhich\\ttwo?\tC:\\\\new\\n\"and\" D:\n")).containsExactly(lines); // PostgreSQL
        assertThat(tsv("prompt\tcompletion\nWhich\\\ttwo?\tC:\\\\new\\\n\"and\" D:\n")).containsExactly(lines); // MySQL
        assertThat(csv("prompt,completion\nWhich tree?,An oak\\, I think.\n3+4?,7\n")).containsExactly(TREE, SUM);
        assertThat(tsv("prompt\tcompletion\nWhich angle?\t$\\theta = \\pi$\n"))
                .containsExactly("{\"prompt\":\"Which angle?\",\"completion\":\"$\\\\theta = \\\\pi$\"}");
        TestRows.refused(folder, "a.tsv", "prompt\tcompletion\n3+4?\t7\nWho?\tAnn\\nBob\n")
                .hasMessageContaining("a.tsv, line 3: \\n is ambiguous: it may be an escaped line break or tab")
                .hasMessageContaining("as CSV");
    }

    @Test
    void tablesMadeForReadingAreRefused() throws IOException {
        refused("| prompt | completion |\n|---|---|\n| 3+4? | 7 |\n")
                .hasMessageContaining("the header is followed by a separator line");
    }

    /** A quote may come first long after the rows that are looked at for the separator. */
    @Test
    void quotingIsJudgedWhereItBegins() throws IOException {
        String rows = "3+4?,7\n".repeat(20_000);
        assertThat(csv("prompt,completion\n" + rows + "\"Say \\\"hi\\\"\",hi\n")).hasSize(20_001)
                .last().isEqualTo("{\"prompt\":\"Say \\\"hi\\\"\",\"completion\":\"hi\"}");
        assertThat(tsv("prompt\tcompletion\n" + rows.replace(',', '\t') + "Height?\t\"7 inches\n"
                + rows.replace(',', '\t'))).hasSize(40_001)
                .contains("{\"prompt\":\"Height?\",\"completion\":\"\\\"7 inches\"}");
    }

    @Test
    void whatIsAmbiguousIsNamedWithLineAndValue() throws IOException {
        refused("prompt,completion\n3+4?,7\n\"Say\" it,hi\n\"a, \"\"b\"\"\",c\n")
                .hasMessageContaining("a.csv, line 3: text follows the closing quote of a cell;");
        refused("prompt,completion\n3+4?,7\nWhich tree?,An oak, I think.\n")
                .hasMessageContaining("line 3: found 3 cells, expected 2").hasMessageContaining("I think.");
        refused("prompt,input,completion\n3+4?,NULL,7\n")
                .hasMessageContaining("line 2: column input: the cell is NULL")
                .hasMessageContaining("leave the cell empty");
        refused("prompt,completion\nWhich?,#NAME?\n").hasMessageContaining("column completion: the cell is #NAME?");
        assertThat(csv("prompt,completion\nWhich word?,\"NULL\"\n"))
                .containsExactly("{\"prompt\":\"Which word?\",\"completion\":\"NULL\"}");
        refused("prompt,completion,Prompt ,prompt\n1,2,3,4\n").hasMessageContaining("names a column twice: prompt;");
        refused(IntStream.range(0, 100_000).mapToObj("c%d"::formatted).collect(Collectors.joining(",")) + "\n1\n")
                .hasMessageContaining("the header has more than");
    }
}
