package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ids are those of transformers 5.27: the tokenizer called with two texts. */
class CrossEncoderTemplateTest {
    @TempDir
    Path folder;

    @Test
    void twoTextsAsTheTokenizersOfEncodersPutThemTogether() throws IOException {
        assertThat(pair("bert", "[CLS]", "[SEP]")).containsExactly(2, 48, 107, 89, 48, 103, 89, 347, 34, 92, 25, 3, 39,
                89, 115, 166, 113, 36, 91, 186, 93, 3);
        assertThat(pair("roberta", "<s>", "</s>")).containsExactly(511, 86, 71, 78, 280, 282, 83, 68, 318, 83, 30, 513,
                513, 77, 78, 65, 78, 67, 88, 220, 74, 77, 78, 336, 513);
    }

    private int[] pair(String name, String begin, String end) throws IOException {
        Path source = Golden.path("slow_tokenizers", name);
        Files.writeString(folder.resolve("config.json"), "{\"sentence_transformers\": {\"version\": \"5\"}}");
        Files.writeString(folder.resolve("tokenizer_config.json"),
                "{\"cls_token\": \"%s\", \"sep_token\": \"%s\"}".formatted(begin, end));
        ChatTemplate template = ChatTemplate.ofModelFolder(folder).orElseThrow();
        String question = template.render(List.of(Message.user("who wrote it?")), ChatTemplate.Options.PROMPT).text();
        Tokenizer tokenizer = Tokenizer.load(source);
        assertThat(new PromptEncoder(tokenizer, Optional.of(template)).encode("who wrote it?"))
                .isEqualTo(tokenizer.encode(question));
        return tokenizer.encode(template.render(List.of(Message.user("who wrote it?"),
                Message.assistant("nobody knows")), ChatTemplate.Options.WHOLE).text());
    }
}
