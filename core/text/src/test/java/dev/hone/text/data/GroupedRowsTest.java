package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupedRowsTest {
    private static final String TREE = """
            {"message_id": "q1", "parent_id": null, "text": "Sky?", "role": "prompter", "rank": null}
            {"message_id": "a1", "parent_id": "q1", "text": "Green.", "role": "assistant", "rank": 1}
            {"message_id": "a2", "parent_id": "q1", "text": "Blue.", "role": "assistant", "rank": 0, \
            "labels": {"name": ["quality"], "value": [0.75], "count": [3]}}
            {"message_id": "q2", "parent_id": null, "text": "Sea?", "role": "prompter", "rank": null}
            {"message_id": "a3", "parent_id": "q2", "text": "Wet.", "role": "assistant", "rank": 0}
            {"message_id": "a4", "parent_id": "q2", "text": "Dry.", "role": "assistant", "rank": 1}
            """;

    @TempDir
    Path folder;

    private List<Sample> read(DataKind kind, String rows) throws IOException {
        return DatasetReader.read(List.of(Files.writeString(folder.resolve("a.jsonl"), rows).toString()),
                ReadOptions.defaults().withKind(kind)).samples();
    }

    @Test
    void messagesBecomeTheirTrees() throws IOException {
        List<Sample> best = read(DataKind.DEMONSTRATIONS, TREE);
        assertThat(best).extracting(sample -> sample.prompt().text() + sample.answers().getFirst().text())
                .containsExactly("Sky?Blue.", "Sea?Wet.");
        assertThat(best.getFirst().messages().getLast().extras()).containsEntry("quality", 0.75);
        assertThat(read(DataKind.RANKED, TREE)).extracting(sample -> sample.numbers(Label.PLACE))
                .containsOnly(List.of(0.0, 1.0));
        assertThatThrownBy(() -> read(DataKind.RANKED, TREE.replace("\"parent_id\": \"q2\"", "\"parent_id\": \"q9\"")))
                .isInstanceOf(DataException.class).hasMessageContaining("line 5: field parent_id: found \"q9\"");
    }

    @Test
    void turnsOfOneConversationBecomeADialogue() throws IOException {
        assertThat(read(DataKind.DEMONSTRATIONS, """
                {"conversation_id": 1, "role": "user", "content": "Sky?"}
                {"conversation_id": 1, "role": "assistant", "content": "Blue."}
                {"conversation_id": 2, "role": "user", "content": "Sea?"}
                {"conversation_id": 2, "role": "assistant", "content": "Green."}
                """)).extracting(sample -> sample.messages().stream().map(Message::content).toList())
                .containsExactly(List.of("Sky?", "Blue."), List.of("Sea?", "Green."));
    }

    /** Rows of other kinds that come after the first ones stay as they are. */
    @Test
    void otherRowsAreUntouched() throws IOException {
        assertThat(read(DataKind.DEMONSTRATIONS, "{\"text\": \"a\", \"role\": \"author\"}\n{\"text\": \"b\"}"))
                .containsExactly(Sample.document("a"), Sample.document("b"));
    }
}
