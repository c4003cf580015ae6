package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.template.ScorerFolder;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineBreakMarksTest {
    @TempDir
    Path folder;

    @Test
    void aTokenizerReadsInnerLineBreaksAsMarksAndAllElseAsBefore() throws IOException {
        Files.write(folder.resolve("vocab.txt"),
                List.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "red", "cat", "¶"));
        Files.writeString(folder.resolve("tokenizer_config.json"), "{\"tokenizer_class\": \"BertTokenizer\"}");

        Path marked = LineBreakMarks.text(folder);

        Tokenizer tokenizer = Tokenizer.load(marked);
        assertThat(tokenizer.encodeWithSpecialTokens("\nRed\r\n\r\ncat red\n")).containsExactly(2, 5, 7, 7, 6, 5, 3);
        assertThat(
                HubConfig.readFile(marked.resolve("tokenizer_config.json")).json().path("model_input_names").toString())
                .contains("token_type_ids");
        assertThat(new ScorerFolder(marked).hasUncasedTokenizer()).isTrue();
        assertThat(Tokenizer.load(folder).encode("red\ncat")).containsExactly(5, 6);
    }

    @Test
    void aTokenizerThatSeesLineBreaksStaysAsItIs() {
        Path model = Golden.path("scorers", "roberta_pair");

        assertThat(LineBreakMarks.text(model).resolve("tokenizer.json"))
                .hasSameBinaryContentAs(model.resolve("tokenizer.json"));
    }
}
