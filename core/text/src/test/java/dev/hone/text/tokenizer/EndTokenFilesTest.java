package dev.hone.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndTokenFilesTest {
    @TempDir
    Path folder;

    @BeforeEach
    void tokenizer() throws IOException {
        write("tokenizer.json",
                """
                        {"model": {"type": "BPE", "merges": [], "vocab": {"a": 0, "</s>": 1, "<end>": 2}}, "added_tokens": []}""");
    }

    @Test
    void aNewEndTokenIsNamedInEveryFileAndTheOldOneStillEndsReplies() throws IOException {
        write("config.json", "{\"eos_token_id\": 1}");
        write("tokenizer_config.json", "{\"eos_token\": {\"content\": \"</s>\"}}");
        write("special_tokens_map.json", "{\"eos_token\": \"</s>\"}");
        EndTokenFiles.name(folder, 2);
        assertThat(text("config.json")).isEqualTo("{\"eos_token_id\":2}");
        assertThat(text("generation_config.json")).isEqualTo("{\"eos_token_id\":[2,1]}");
        assertThat(text("tokenizer_config.json")).isEqualTo("{\"eos_token\":\"<end>\"}");
        assertThat(text("special_tokens_map.json")).isEqualTo("{\"eos_token\":\"<end>\"}");
    }

    @Test
    void whatIsNamedAlreadyStays() throws IOException {
        write("config.json", "{\"eos_token_id\": 1}");
        write("generation_config.json", "{\"eos_token_id\": [1, 2]}");
        write("tokenizer_config.json", "{\"eos_token\": \"</s>\"}");
        EndTokenFiles.name(folder, 2);
        assertThat(text("config.json")).isEqualTo("{\"eos_token_id\":1}");
        assertThat(text("generation_config.json")).isEqualTo("{\"eos_token_id\":[1,2]}");
        assertThat(text("tokenizer_config.json")).isEqualTo("{\"eos_token\":\"</s>\"}");
    }

    @Test
    void anEndTokenThatTheTemplateWritesStaysTheTokenizers() throws IOException {
        write("config.json", "{\"eos_token_id\": 1}");
        write("tokenizer_config.json", "{\"eos_token\": \"</s>\"}");
        write("chat_template.jinja", "{{ messages[0].content }}<end>{{ eos_token }}");
        EndTokenFiles.name(folder, 2);
        assertThat(text("generation_config.json")).isEqualTo("{\"eos_token_id\":[2,1]}");
        assertThat(text("tokenizer_config.json")).isEqualTo("{\"eos_token\":\"</s>\"}");
    }

    @Test
    void anAdaptersTokenizerNamesTheEndTokenOfItsBase() throws IOException {
        write("tokenizer_config.json", "{\"model_max_length\": 8}");
        EndTokenFiles.name(folder, 1);
        assertThat(text("tokenizer_config.json")).isEqualTo("{\"model_max_length\":8,\"eos_token\":\"</s>\"}");
        assertThat(folder.resolve("config.json")).doesNotExist();
        assertThat(folder.resolve("generation_config.json")).doesNotExist();
        assertThat(Vocabulary.read(folder).eos()).hasValue(1);
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(folder.resolve(name), content);
    }

    private String text(String name) throws IOException {
        return Files.readString(folder.resolve(name)).replaceAll("\\s", "");
    }
}
