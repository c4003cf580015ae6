package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data in Mistral's format has the reasoning of a reply among the parts of its content. */
class ThinkingPartsTest {
    @Test
    void aThinkingPartIsTheReasoningOfItsReply(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("rows.jsonl"), """
                {"prompt": [{"role": "user", "content": "Why?"}], "completion": [{"role": "assistant", "content": \
                [{"type": "thinking", "thinking": "Hm."}, {"type": "text", "text": "Because."}]}]}
                """);
        Dataset data = DatasetReader.read(List.of(file.toString()),
                new ReadOptions(Columns.detected(), DialogueFormat.NONE, false));
        assertThat(data.samples().getFirst().answers().getFirst().messages())
                .containsExactly(Message.assistant("Because.").withReasoning("Hm."));
    }
}
