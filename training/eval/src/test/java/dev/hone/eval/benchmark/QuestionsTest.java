package dev.hone.eval.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.eval.benchmark.Item.Choice;
import dev.hone.eval.benchmark.Item.Written;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuestionsTest {
    private static final String CLEAN = """
            {"question": "Which floats, and why?", "choices": ["iron", "lead", "cork", "gold"], "answer": 2}
            {"question": "What rows?", "choices": ["input", "output", "a mast", "a net"], "answer": 0}
            """;
    private static final String ROWS = "\"Which floats, and why?\",iron,lead,cork,gold,C\n"
            + "What rows?,input,output,a mast,a net,A\n";
    private static final String SEMICOLONS = "Which floats, and why?;iron;lead;cork;gold;C\r\n"
            + "What rows?;input;output;a mast;a net;A\r\n";

    @TempDir
    Path folder;

    private final List<String> notes = new ArrayList<>();

    private Questions read(String name, String content, Map<String, ?> more) throws IOException {
        Map<String, Object> settings = new HashMap<>(Map.of("data",
                List.of(Files.writeString(folder.resolve(name), content).toString())));
        settings.putAll(more);
        return Questions.read(ConfigReader.record(BenchmarkSettings.class, settings), notes::add);
    }

    @ParameterizedTest
    @ValueSource(strings = {ROWS + "\n", "\uFEFF" + ROWS, SEMICOLONS + ";;;;;\r\n", "sep=;\r\n" + SEMICOLONS,
            "Ships;;;;;\r\n\r\n" + SEMICOLONS, "Question,A,B,C,D,Answer\n" + ROWS,
            "question,Option A,Option B,Option C,Option D,answer\n" + ROWS,
            "0,\"Which floats, and why?\",iron,lead,cork,gold,c\n1,What rows?,input,output,a mast,a net,a\n",
            ",QUESTION,Choices,Answer\n0,\"Which floats, and why?\",['iron' 'lead' 'cork' 'gold'],2.0\n"
                    + "1,What rows?,\"['input', 'output', 'a mast', 'a net']\",input\n"})
    void tablesGiveTheQuestionsOfTheCleanFile(String table) throws IOException {
        assertThat(read("ships_test.csv", table, Map.of())).isEqualTo(read("ships_test.jsonl", CLEAN, Map.of()));
    }

    @Test
    void columnsCanBeNamed() throws IOException {
        assertThat(read("ships.jsonl", CLEAN.replace("question", "frage").replace("choices", "wahl"),
                Map.of("prompt_field", "frage", "columns", Map.of("choices", "wahl"))))
                .isEqualTo(read("ships.jsonl", CLEAN, Map.of()));
    }

    @Test
    void truthValuesAndFlattenedObjectsAreRead() throws IOException {
        assertThat(read("b.csv", "passage,question,answer\nA gull.,is it a bird,TRUE\nA net.,is it a bird,False\n",
                Map.of()).items()).extracting(item -> ((Choice) item).right()).containsExactly(Set.of(1), Set.of(0));
        Questions arc = read("a.csv", "question,answerKey,choices.text,choices.label\nWhy?,B,['x' 'y'],['A' 'B']\n",
                Map.of());
        assertThat(arc.suite()).isEqualTo(Suite.ARC);
        assertThat(((Choice) arc.items().getFirst()).right()).containsExactly(1);
    }

    @Test
    void chineseTablesAreCEvalOrCmmlu() throws IOException {
        assertThat(read("a.csv", "id,question,A,B,C,D,answer\n0,船?,1,2,3,4,B\n", Map.of()).suite())
                .isEqualTo(Suite.CEVAL);
        assertThat(read("a.csv", ",Question,A,B,C,D,Answer\n0,船?,1,2,3,4,B\n", Map.of()).suite())
                .isEqualTo(Suite.CMMLU);
    }

    @Test
    void anAnswerThatIsNoChoiceIsRefusedOrCounted() throws IOException {
        String rows = CLEAN.replace("\"answer\": 0", "\"answer\": 4");
        assertThatThrownBy(() -> read("s.jsonl", rows, Map.of()))
                .hasMessageContainingAll("line 2: field answer: found the number 4", "its number from 0");
        assertThat(read("s.jsonl", rows, Map.of("skip_bad_rows", true)).items()).hasSize(1);
        assertThat(notes).anyMatch(note -> note.contains("1 rows were skipped"));
        assertThatThrownBy(() -> read("s.csv", "question,choices,answer\nWhy?,x or y,0\n", Map.of()))
                .hasMessageContainingAll("line 2: field choices", "expected a list");
    }

    @Test
    void mbppHasItsTestTasksAndFixedExamples() throws IOException {
        String rows = IntStream.of(1, 2, 3, 10, 11, 510, 511).mapToObj(id -> """
                {"task_id": %d, "text": "Task %<d.", "code": "pass", "test_list": ["assert True"]}
                """.formatted(id)).collect(Collectors.joining());
        Questions found = read("mbpp.jsonl", rows,
                Map.of("run_programs", true, "shots", 2, "shot_data", folder.resolve("mbpp.jsonl").toString()));
        assertThat(found.items()).extracting(item -> ((Written) item).row().get("task_id").intValue())
                .containsExactly(11, 510);
        assertThat(found.shots().getLast()).containsSubsequence("Task 2.", "Task 3.");
        assertThat(notes).anyMatch(note -> note.startsWith("5 tasks are left out"));
    }

    @Test
    void squadHasThePromptOfTheHarness() throws IOException {
        assertThat(((Written) read("squad.json", """
                {"data": [{"title": "Birds", "paragraphs": [{"context": "A gull.", "qas": [
                  {"question": "What?", "answers": [{"text": "a gull", "answer_start": 0}]}]}]}]}
                """, Map.of()).items().getFirst()).prompt())
                .isEqualTo("Title: Birds\n\nBackground: A gull.\n\nQuestion: What?\n\nAnswer:");
    }
}
