package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpectedAnswerTest {
    private static final ReadOptions PROMPTS = ReadOptions.defaults().withKind(DataKind.PROMPTS);
    private static final String ASKED = "{'role': 'user', 'content': 'Which port?'}";

    @TempDir
    Path folder;

    private Sample read(String name, String content, ReadOptions options) throws IOException {
        return DatasetReader.read(List.of(Files.writeString(folder.resolve(name), content).toString()), options)
                .samples().getFirst();
    }

    private Sample row(String row, ReadOptions options) throws IOException {
        return read("rows.jsonl", row.replace('\'', '"'), options);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'Question': 'Which port?', 'Answer': 'Kiel'}",
            "{'instruction': 'Which port?', 'output': 'Kiel'}", "{'src': 'Which port?', 'tgt': 'Kiel'}",
            "{'prompt': 'Which port?', 'Expected Answer': ['Kiel']}",
            "{'prompt': 'Which port?', 'answer': 'Kiel', 'solution': 'It is long.'}",
            "{'prompt': 'Which port?', 'answer': ' ', 'completion': '<think>North.</think> Kiel'}",
            "{'prompt': 'Which port?', 'answer': '<think>North.</think> Kiel'}",
            "{'prompt': 'Which port?', 'reward_model': {'ground_truth': '<think>North.</think> Kiel'}}",
            "{'问题': 'Which port?', '答案': 'Kiel'}",
            "{'question': 'Which port?', 'answers': {'text': ['Kiel'], 'answer_start': [3]}}",
            "{'question': 'Which port?', 'answer': [{'text': 'Kiel', 'answer_start': 3}]}",
            "{'question': 'Which port?', 'answer': {'value': 'Kiel', 'aliases': ['Kiel'], 'type': 'city'}}",
            "{'prompt': [" + ASKED + "], 'reward_model': {'style': 'rule', 'ground_truth': 'Kiel'}}",
            "{'messages': [" + ASKED + ", {'role': 'assistant', 'content': 'Kiel'}]}",
            "{'conversation': [{'from': 'human', 'value': 'Which port?'}, {'from': 'gpt', 'value': 'Kiel'}]}",
            "{'prompt': 'Which port?', 'messages': [" + ASKED + ", {'role': 'assistant', 'content': 'Kiel'}]}",
            "{'prompt': [" + ASKED + "], 'completion': [{'role': 'assistant', 'content': 'Kiel'}]}",
            "{'prompt': 'Which port?', 'chosen': 'Which port? Kiel', 'rejected': 'Which port? Ulm'}",
            "{'chosen': 'Which port? Kiel', 'rejected': 'Which port? Ulm'}",
            "{'chosen': [" + ASKED + ", {'role': 'assistant', 'content': 'Kiel'}], 'rejected': [" + ASKED
                    + ", {'role': 'assistant', 'content': 'Ulm'}]}",
            "{'prompt': 'Which port?', 'responses': ['Ulm', 'Kiel'], 'scores': [0.1, 0.9]}"})
    void everyUsualFormGivesTheSamePromptAndAnswer(String row) throws IOException {
        Sample sample = row(row, PROMPTS);
        assertThat(sample.prompt().text()).isEqualTo("Which port?");
        assertThat(ExpectedAnswer.texts(sample.facts().get("answer"))).containsExactly("Kiel");
    }

    @Test
    void theFieldsStayAsInTheFile() throws IOException {
        assertThat(row("{'instruction': 'Which port?', 'output': 'Kiel'}", PROMPTS).fields())
                .containsOnlyKeys("output"); // stored runs have a digest of them
        assertThat(row("{'prompt': 'Which port?', 'colour': 'red'}", PROMPTS).facts()).containsOnlyKeys("colour");
    }

    @Test
    void answersThatAreJsonStayWhole() {
        for (String answer : List.of("{\"text\":\"hi\",\"lang\":\"en\"}", "{\"text\":\"hi\"}", "[]", "[x]",
                "[{\"text\":\"Kiel\",\"type\":\"LOC\"}]", "['a', 'b']")) {
            assertThat(ExpectedAnswer.texts(answer)).containsExactly(answer);
        }
        assertThat(ExpectedAnswer.texts("{\"text\":[],\"answer_start\":[]}")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"['Kiel', 'Kiel Harbour']", "['Kiel' 'Kiel Harbour']",
            "[\"\"Kiel\"\", \"\"Kiel Harbour\"\"]",
            "{'text': array(['Kiel', 'Kiel Harbour'], dtype=object), 'answer_start': array([0, 0], dtype=int32)}"})
    void cellsOfTablesCanHaveLists(String cell) throws IOException {
        assertThat(ExpectedAnswer.texts(read("rows.csv", "question;answer\nWhich port?;\"" + cell + "\"\n", PROMPTS)
                .expected())).containsExactly("Kiel", "Kiel Harbour");
    }

    @Test
    void aNamedColumnWinsAndCanBeNested() throws IOException {
        String row = "{'translation': {'en': 'harbour', 'de': 'Hafen'}, 'answer': 'no'}";
        Sample prompt = row(row,
                PROMPTS.withColumns(
                        Columns.ofParts(Map.of("prompt", "translation.en", "completion", "Translation.DE"))));
        assertThat(prompt.prompt().text()).isEqualTo("harbour");
        assertThat(prompt.facts()).containsEntry("answer", "Hafen");
        assertThat(Columns.text(prompt.fields(), "translation.de")).hasValue("Hafen");
        assertThat(row(row,
                ReadOptions.defaults().withColumns(Columns.of("", "", "translation.en", "translation.de", Map.of())))
                .messages()).extracting(turn -> turn.content()).containsExactly("harbour", "Hafen");
        assertThatThrownBy(() -> row(row, PROMPTS.withColumns(Columns.ofParts(Map.of("prompt", "translation.fr")))))
                .hasMessageContainingAll("no column translation.fr", "translation has en, de");
    }

    @Test
    void markedPairsLoseTheirLastAnswerWithAndWithoutTurns() throws IOException {
        String start = "\\n\\nHuman: Hi\\n\\nAssistant: Hello\\n\\nHuman: Which port?\\n\\nAssistant:";
        String row = "{'chosen': '" + start + " It is Kiel', 'rejected': '" + start + " It is Ulm'}";
        for (Columns columns : List.of(Columns.detected(), Columns.ofParts(Map.of("prompt", "chosen")))) {
            Sample plain = row(row, PROMPTS.withColumns(columns));
            assertThat(plain.prompt().text()).isEqualTo(start.replace("\\n", "\n"));
            assertThat(plain.expected()).isEqualTo("It is Kiel");
            Sample turns = row(row, PROMPTS.withColumns(columns).withDialogueFormat(DialogueFormat.AUTO));
            assertThat(turns.prompt().text()).isEqualTo("Hi\nHello\nWhich port?");
            assertThat(turns.expected()).isEqualTo("It is Kiel");
        }
        assertThatThrownBy(() -> row("{'chosen': 'Kiel', 'rejected': 'Ulm'}", PROMPTS))
                .hasMessageContainingAll("line 1", "no common beginning", "prompt_field");
    }
}
