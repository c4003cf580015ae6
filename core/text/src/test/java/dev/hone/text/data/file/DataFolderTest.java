package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFolderTest {
    @TempDir
    Path folder;

    private void write(String... names) throws IOException {
        for (String name : names) {
            Path file = folder.resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, "{\"text\": \"" + name + "\"}\n");
        }
    }

    private List<String> names(List<String> files) {
        return files.stream().map(file -> folder.relativize(Path.of(file)).toString().replace('\\', '/')).toList();
    }

    @Test
    void whatIsKeptForEvaluationIsNotLearned() throws IOException {
        write("latest-train.jsonl", "contest.jsonl", "my-test.jsonl", "validation/part-0.jsonl", "held-out.csv",
                "notes.md");
        List<String> inputs = List.of(folder.toString());
        assertThat(names(DataFolder.forTraining(inputs))).containsExactly("contest.jsonl", "latest-train.jsonl");
        assertThat(names(DataFolder.forEvaluation(inputs))).containsExactly("held-out.csv", "my-test.jsonl",
                "validation/part-0.jsonl");
        assertThat(DataFolder.notes(inputs)).containsExactly(folder + ": reading contest.jsonl, latest-train.jsonl;"
                + " not held-out.csv, my-test.jsonl, " + Path.of("validation", "part-0.jsonl")
                + ", which by name belong to evaluation (eval_data)");
    }

    /** What is named by itself is meant. */
    @Test
    void filesAndFoldersOfOneKindAreReadWhole() throws IOException {
        write("test.jsonl", "dev.jsonl");
        assertThat(names(DataFolder.forTraining(List.of(folder.toString())))).containsExactly("dev.jsonl",
                "test.jsonl");
        String file = folder.resolve("test.jsonl").toString();
        assertThat(DataFolder.forTraining(List.of(file))).containsExactly(file);
        assertThat(DataFolder.notes(List.of(file))).isEmpty();
    }

    @Test
    void notesOfProgramsAreNoData() throws IOException {
        write("a.jsonl", "dataset_infos.json", "dataset_dict.json", "state.json", "dataset_info.json", "LICENSE.txt");
        assertThat(names(DataFolder.forTraining(List.of(folder.toString())))).containsExactly("a.jsonl");
    }

    @Test
    void aSavedDatasetIsRefusedWithTheWayToExport() throws IOException {
        write("dataset_info.json", "state.json", "data-00000-of-00001.arrow", "README.md");
        List<String> inputs = List.of(folder.toString());
        assertThatThrownBy(() -> DataFolder.forTraining(inputs)).isInstanceOf(DataException.class)
                .hasMessageContaining("has no data file")
                .hasMessageContaining("data-00000-of-00001.arrow: it is an Arrow file")
                .hasMessageContaining("load_from_disk");
    }

    @Test
    void aHeaderBelowATitleIsTold() throws IOException {
        Path table = Files.writeString(folder.resolve("a.csv"), "Our questions,\n,\nprompt,completion\n3+4?,7\n");
        Path text = Files.writeString(folder.resolve("b.txt"), "prompt\tcompletion\n3+4?\t7\n");
        Path values = Files.writeString(folder.resolve("c.csv"), "3+4?,7\n5+5?,10\n");
        assertThat(DataFolder.notes(List.of(table.toString(), text.toString(), values.toString()))).containsExactly(
                table + ": reading a table: the header is on line 3, the lines above it are ignored: Our questions,",
                text + ": reading a table: its first line is read as a header",
                values + ": reading a table: the header is read as 3+4?, 7;"
                        + " if these are values, add a first line with names");
    }
}
