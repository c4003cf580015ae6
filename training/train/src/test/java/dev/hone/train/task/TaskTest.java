package dev.hone.train.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.objective.registry.Supervision;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskTest {
    private static Task task(List<Sample> rows, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(Map.of("model", "base", "data", List.of("rows.jsonl"), "out", "run"));
        all.putAll(settings);
        return Task.of(Supervision.DEMONSTRATIONS, rows, Methods.settings("sft", all));
    }

    /** In the texts, # stands for a word that differs in each row, and % for one of three words. */
    private static List<Sample> rows(int count, String prompt, String answer) {
        return IntStream.range(0, count).mapToObj(i -> {
            UnaryOperator<String> filled = text -> text.replace("#", "w" + Integer.toString(i, 26)).replace("%",
                    "k" + i % 3);
            return Sample.dialogue(Message.user(filled.apply(prompt)), Message.assistant(filled.apply(answer)));
        }).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            What does the # cost?                          | The # costs 12 euros.                   | SHORT      | true
            Price of #                                     | # euros                                 | SHORT      | true
            # 多少钱                                        | # 元                                    | SHORT      | true
            Where is #?                                    | %                                       | LABELS     | false
            Who is #?                                      | {"name": "#"}                           | STRUCTURED | false
            how many people live in #?                     | SELECT people FROM town WHERE id = '#'  | STRUCTURED | false
            What is 12 + 30, #?                            | It is 42, #.                            | SHORT      | false
            Translate into German: the # is on my table    | Der # ist auf meinem Tisch              | SHORT      | false
            """)
    void theFormAndTheKindFollowFromTheRows(String prompt, String answer, AnswerForm form, boolean facts) {
        Task task = task(rows(200, prompt, answer), Map.of());
        assertThat(task.answers()).isEqualTo(form);
        assertThat(task.facts()).isEqualTo(facts);
        assertThat(task.heldOutRows()).isEqualTo(facts ? 0 : 40);
        assertThat(task.kindNote().orElseThrow()).contains(facts ? "--task_kind examples" : "--task_kind facts");
    }

    @Test
    void factsCanHaveLongAnswersAndTheSettingOverridesTheGuess() {
        List<Sample> faq = rows(400, "How do I return the #?", "Send the # back to us. ".repeat(30));
        assertThat(task(faq, Map.of())).extracting(Task::answers, Task::facts, Task::heldOutRows)
                .containsExactly(AnswerForm.LONG, true, 0);
        assertThat(task(faq, Map.of("task_kind", "examples")).heldOutRows()).isEqualTo(80);
        assertThat(task(rows(400, "Where is #?", "%"), Map.of("task_kind", "facts")).heldOutRows()).isZero();
    }

    @Test
    void nearlyAllAnswersDecideTheForm() {
        List<Sample> rows = new ArrayList<>(rows(95, "Who is #?", "{\"name\": \"#\"}"));
        rows.addAll(rows(5, "What is #?", "I do not know #."));
        assertThat(task(rows, Map.of()).answers()).isEqualTo(AnswerForm.STRUCTURED);
    }

    @Test
    void factsInTwoWordingsOrRepeatedAreNoLabels() {
        List<Sample> rows = Stream.of("Who owns #?", "Whose is #?", "Whose is #?", "Whose is #?")
                .flatMap(prompt -> rows(30, prompt, "Mr #").stream()).toList();
        assertThat(task(rows, Map.of())).extracting(Task::answers, Task::facts).containsExactly(AnswerForm.SHORT, true);
    }

    @Test
    void aSchemaMakesAnswersStructured(@TempDir Path folder) throws IOException {
        Path schema = Files.writeString(folder.resolve("schema.json"), "{\"type\": \"object\"}");
        Task task = task(rows(10, "Who is #?", "#"), Map.of("answer_schema", schema));
        assertThat(task).extracting(Task::answers, Task::facts).containsExactly(AnswerForm.STRUCTURED, false);
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "49, 0", "50, 10", "574, 100", "4000, 200", "20000, 400"})
    void enoughRowsAreHeldOutToFindAUsualGain(int rows, int held) {
        assertThat(task(rows(rows, "Where is #?", "%"), Map.of()).heldOutRows()).isEqualTo(held);
    }

    @ParameterizedTest
    @CsvSource({"geoquery/train.jsonl, STRUCTURED, false", "snips/train.jsonl, STRUCTURED, false",
            "feedbackqa/faq-40.jsonl, , true",
            "feedbackqa/faq.jsonl, LONG, true", "e2e/demonstrations.jsonl, SHORT, false",
            "seed-tasks/seed_tasks.jsonl, LONG, false"})
    void publishedData(String file, AnswerForm form, boolean facts) {
        Optional<Path> path = Shared.path("data/" + file);
        assumeTrue(path.isPresent());
        JobSettings settings = Methods.settings("sft",
                Map.of("model", "base", "data", List.of(path.get().toString()), "out", "run"));
        Task task = task(DatasetReader.read(settings.data().inputs(), settings.data().readOptions()).samples(),
                Map.of());
        assertThat(task.facts()).isEqualTo(facts);
        if (form != null) { assertThat(task.answers()).isEqualTo(form); }
    }
}
