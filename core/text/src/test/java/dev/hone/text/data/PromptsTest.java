package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows of any shape that are read for their prompts. */
class PromptsTest {
    private static final ReadOptions PLAIN = ReadOptions.defaults().withKind(DataKind.PROMPTS);
    @TempDir
    Path folder;

    private Dataset read(ReadOptions options, String rows) throws IOException {
        return DatasetReader.read(List.of(Files.writeString(folder.resolve("p.jsonl"), rows).toString()), options);
    }

    private Sample first(ReadOptions options, String rows) throws IOException {
        return read(options, rows).samples().getFirst();
    }

    @Test
    void aTextWithWhatItsRowSaysBeside() throws IOException {
        Sample prompt = first(PLAIN, "{\"question\": \"2+2?\", \"answer\": \"4\", \"level\": 1, \"none\": null}");
        assertThat(prompt.messages()).containsExactly(Message.user("2+2?"));
        assertThat(prompt.fields()).containsOnly(Map.entry("answer", "4"), Map.entry("level", "1"));
        assertThat(prompt.origin().number()).isEqualTo(1);
    }

    @Test
    void turnsLoseTheRepliesAtTheirEnd() throws IOException {
        Sample prompt = first(PLAIN, "{\"messages\": [{\"role\": \"user\", \"content\": \"Hi\"},"
                + " {\"role\": \"assistant\", \"content\": \"Hello\"}, {\"role\": \"user\", \"content\": \"Sky?\"},"
                + " {\"role\": \"assistant\", \"content\": \"Blue\"}], \"system\": \"Be brief\"}");
        assertThat(prompt.messages()).containsExactly(Message.system("Be brief"), Message.user("Hi"),
                Message.assistant("Hello"), Message.user("Sky?"));
    }

    @Test
    void aNamedColumnAndMarkedTurns() throws IOException {
        Sample prompt = first(
                PLAIN.withColumns(Columns.ofParts(Map.of("prompt", "start"))).withDialogueFormat(DialogueFormat.HH),
                "{\"start\": \"\\n\\nHuman: Sky?\\n\\nAssistant:\", \"prompt\": \"no\"}");
        assertThat(prompt.messages()).containsExactly(Message.user("Sky?"));
        assertThat(prompt.fields()).containsEntry("prompt", "no");
    }

    @Test
    void marksAreFoundRowByRow() throws IOException {
        assertThat(read(PLAIN.withDialogueFormat(DialogueFormat.AUTO),
                "{\"prompt\": \"\\n\\nHuman: Sky?\\n\\nAssistant:\"}\n{\"prompt\": \"Sea?\"}\n"
                        + "{\"prompt\": \"###Human: Sun?###Assistant:\"}")
                .samples())
                .extracting(sample -> sample.prompt().text()).containsExactly("Sky?", "Sea?", "Sun?");
    }

    @Test
    void anInstructionTakesItsInput() throws IOException {
        Sample prompt = first(PLAIN, "{\"instruction\": \"Add\", \"input\": \"1 2\", \"output\": \"3\"}");
        assertThat(prompt.messages()).containsExactly(
                new Message(Role.USER, "Add\n\n1 2", Map.of("instruction", "Add", "input", "1 2")));
        assertThat(prompt.fields()).containsEntry("output", "3");
    }

    @Test
    void demonstrationsOfSeveralShapesComeTogether() throws IOException {
        Path one = Files.writeString(folder.resolve("one.jsonl"), "{\"question\": \"Q\", \"answer\": \"A\"}\n");
        Path two = Files.writeString(folder.resolve("two.jsonl"), "{\"text\": \"T\", \"id\": 1}\n");
        Path three = Files.writeString(folder.resolve("three.jsonl"), "{\"id\": 1}\n");
        Dataset read = DatasetReader.read(List.of(one.toString(), two.toString()), ReadOptions.defaults());
        assertThat(read.samples()).containsExactly(Sample.dialogue(Message.user("Q"), Message.assistant("A")),
                Sample.document("T"));
        assertThat(read.mapping().columns()).isEqualTo(
                "prompt + completion (prompt = question, completion = answer); two.jsonl as text (text)");
        assertThatThrownBy(() -> DatasetReader.read(List.of(one.toString(), three.toString()), ReadOptions.defaults()))
                .hasMessageContaining("three.jsonl, line 1: field question: it is missing");
    }

    @Test
    void filesMayNameTheirPromptsDifferently() throws IOException {
        assertThat(read(PLAIN, "{\"prompt\": null, \"question\": \"a\"}\n{\"prompt\": \"b\"}\n{\"text\": \"c\"}")
                .samples())
                .extracting(sample -> sample.prompt().text()).containsExactly("a", "b", "c");
    }

    @Test
    void badRowsAreNamedOrCounted() throws IOException {
        String rows = "{\"prompt\": \"a\"}\n{\"prompt\": \"  \"}\n{\"other\": 1}\n";
        assertThatThrownBy(() -> read(PLAIN, rows)).isInstanceOf(DataException.class).hasMessageContaining("line 2")
                .hasMessageContaining("field prompt");
        Dataset left = read(new ReadOptions(Columns.detected(), DialogueFormat.NONE, true, DataKind.PROMPTS), rows);
        assertThat(left.size()).isEqualTo(1);
        assertThat(left.skipped().rows()).isEqualTo(2);
    }

    @Test
    void nothingToAnswerIsAnError() {
        assertThatThrownBy(() -> read(new ReadOptions(Columns.detected(), DialogueFormat.NONE, true, DataKind.PROMPTS),
                "{\"other\": 1}\n"))
                .isInstanceOf(DataException.class).hasMessageContaining("prompt_field");
        assertThatThrownBy(() -> read(PLAIN, "")).isInstanceOf(DataException.class)
                .hasMessageContaining("at least one row");
    }
}
