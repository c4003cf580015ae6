package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.train.settings.ColumnSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnyDataTest {
    @TempDir
    Path folder;

    private final List<String> notes = new ArrayList<>();

    private List<Sample> read(String rows, String options, Map<String, ?> settings) throws IOException {
        Path file = Files.writeString(folder.resolve("rows.jsonl"), rows.replace('\'', '"'));
        return AnyData.read("data", List.of(file + options), ConfigReader.record(ColumnSettings.class, settings),
                notes::add);
    }

    private List<String> texts(String row, Map<String, ?> settings) throws IOException {
        Sample sample = read(row, "", settings).getFirst();
        return Stream.concat(Stream.of(sample.prompt()), sample.answers().stream()).map(Passage::text).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'prompt': 'Oars?', 'chosen': '2', 'rejected': '3'}",
            "{'Question': 'Oars?', 'Chosen': 2, 'Rejected': 3}",
            "{'chosen': '\\n\\nHuman: Oars?\\n\\nAssistant: 2', 'rejected': '\\n\\nHuman: Oars?\\n\\nAssistant: 3'}",
            "{'prompt': 'Oars?', 'responses': ['2', '3']}",
            "{'prompt': 'Oars?', 'responses': ['2', '3'], 'scores': [0, 1]}",
            "{'prompt': 'Oars?', 'response_a': '2', 'response_b': '3', 'winner': 'a'}"})
    void allAnswersOfARowAreKept(String row) throws IOException {
        assertThat(texts(row, Map.of())).containsExactly("Oars?", "2", "3");
    }

    @Test
    void columnsAreNamedAsForTraining() throws IOException {
        String row = "{'frage': 'Oars?', 'gut': 'two', 'schlecht': 'three'}";
        assertThatThrownBy(() -> texts(row, Map.of())).hasMessageContainingAll("frage, gut, schlecht", "prompt_field");
        assertThat(texts(row, Map.of("prompt_field", "frage"))).containsExactly("Oars?");
        assertThat(texts(row, Map.of("dataset_text_field", "frage"))).containsExactly("", "Oars?");
        assertThat(texts(row, Map.of("prompt_field", "frage", "completion_field", "gut")))
                .containsExactly("Oars?", "two");
        assertThat(texts(row, Map.of("columns", Map.of("prompt", "frage", "chosen", "gut", "rejected", "schlecht"))))
                .containsExactly("Oars?", "two", "three");
    }

    @Test
    void numbersAndTruthValuesAreAnswers() throws IOException {
        assertThat(read("{'query': 'a', 'solution': 12345678.5}\n{'query': 'b', 'solution': true}", "", Map.of()))
                .extracting(sample -> sample.answers().getFirst().text()).containsExactly("12345678.5", "true");
    }

    @Test
    void optionsSelectRowsAndBadRowsAreCounted() throws IOException {
        String rows = "{'prompt': 'a', 'chosen': 'b', 'rejected': 'c'}\n".repeat(5)
                + "{'prompt': null, 'chosen': 'It is b', 'rejected': 'It is c'}";
        assertThatThrownBy(() -> read(rows, "", Map.of())).hasMessageContaining("line 6: field prompt: found null");
        assertThat(read(rows, "(size=3)", Map.of("skip_bad_rows", true))).hasSize(3);
        assertThat(notes).anyMatch(note -> note.contains("1 rows were skipped"));
    }
}
