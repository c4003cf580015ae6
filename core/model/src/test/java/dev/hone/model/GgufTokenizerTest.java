package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.BpeSettings;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A tokenizer that went through the keys of a GGUF file gives the same ids. */
class GgufTokenizerTest {
    @TempDir
    Path folder;

    private static ObjectNode keys(String json) { return new JsonMapper().readTree(json).asObject(); }

    @ParameterizedTest
    @Tag("golden")
    @CsvSource({"gpt2_bytelevel, gpt-2", "llama3_bytelevel, llama-bpe", "qwen_bytelevel, qwen2",
            "llama_spm_bytefallback, default", "gemma_spm_bytefallback, default"})
    void thereAndBack(String name, String cut) {
        Path source = Golden.path("tokenizers", name);
        ObjectNode keys = GgufTokenizer.keys(source, 520);
        assertThat(keys.path("tokenizer.ggml.pre").stringValue()).isEqualTo(cut);
        assertThat(keys.path("tokenizer.ggml.tokens").size()).isEqualTo(520);
        GgufTokenizer.write(keys, folder);
        Tokenizer tokenizer = Tokenizer.load(folder);
        for (JsonNode string : Golden.json(source.resolve("golden.json")).path("strings")) {
            String text = string.path("text").stringValue();
            assertThat(tokenizer.encode(text)).as(text).containsExactly(ids(string.path("ids")));
            assertThat(tokenizer.encodeWithSpecialTokens(text)).as(text)
                    .containsExactly(ids(string.path("ids_with_special")));
        }
    }

    private static int[] ids(JsonNode list) { return list.valueStream().mapToInt(JsonNode::intValue).toArray(); }

    /** It takes a digit with the space before it, which llama.cpp has no pattern for. */
    @Test
    void aTokenizerOfOurOwn() {
        List<String> texts = List.of("a 1 b 22  3\n 4", "so 5 and 5 and 15 (6) 7.",
                "x 1 2 3 4 5 6 7 8 9 0 and 1 2 3 4 5");
        BpeSettings settings = new BpeSettings(300, List.of("<|end|>"), Map.of("eos_token", "<|end|>"), 100, "");
        new BpeTrainer(settings).train(texts).write(folder);
        Tokenizer original = Tokenizer.load(folder);
        ObjectNode keys = GgufTokenizer.keys(folder, 300);
        assertThat(keys.path("tokenizer.ggml.tokens").valueStream().map(JsonNode::stringValue)).contains(" 5");
        Path other = folder.resolve("other");
        assertThat(other.toFile().mkdir()).isTrue();
        GgufTokenizer.write(keys, other);
        assertThat(texts)
                .allSatisfy(text -> assertThat(Tokenizer.load(other).encode(text)).isEqualTo(original.encode(text)));
    }

    @ParameterizedTest
    @Tag("golden")
    @ValueSource(strings = {"bert_wordpiece", "t5_unigram"})
    void othersAreRefused(String name) {
        assertThatThrownBy(() -> GgufTokenizer.keys(Golden.path("tokenizers", name), 520))
                .hasMessageContaining("which llama.cpp does not support").hasMessageContaining("gpt-2, smollm");
    }

    /** llama-vocab.cpp has both names for one way of cutting: capitals begin a word, and digits stand alone. */
    @Test
    void pixtralCutsTextsAsTekken() {
        for (String cut : List.of("tekken", "pixtral")) {
            GgufTokenizer.write(
                    keys("""
                            {"tokenizer.ggml.model": "gpt2", "tokenizer.ggml.pre": "%s", "tokenizer.ggml.merges": ["a B", "1 2"],
                             "tokenizer.ggml.tokens": ["a", "B", "aB", "1", "2", "12"]}"""
                            .formatted(cut)),
                    folder);
            assertThat(Tokenizer.load(folder).encode("aB12")).as(cut).containsExactly(0, 1, 3, 4);
        }
    }

    @Test
    void keysThatAreNotKnownOrDoNotFit() {
        assertThatThrownBy(() -> GgufTokenizer.write(keys("{}"), folder)).hasMessageContaining("0 tokens");
        assertThatThrownBy(() -> GgufTokenizer.write(keys("""
                {"tokenizer.ggml.model": "rwkv", "tokenizer.ggml.tokens": ["a"]}"""), folder))
                .hasMessageContaining("type 'rwkv', expected gpt2");
        assertThatThrownBy(() -> GgufTokenizer.write(keys("""
                {"tokenizer.ggml.model": "gpt2", "tokenizer.ggml.pre": "odd", "tokenizer.ggml.tokens": ["a"]}"""),
                folder)).hasMessageContaining("pre-tokenizer is 'odd', expected one of gpt-2");
        assertThatThrownBy(() -> GgufTokenizer.write(
                keys("""
                        {"tokenizer.ggml.model": "llama", "tokenizer.ggml.tokens": ["a"], "tokenizer.ggml.token_type": [1, 1]}"""),
                folder)).hasMessageContaining("1 tokens with 2 types");
        assertThatThrownBy(() -> GgufTokenizer.write(keys("""
                {"tokenizer.ggml.model": "llama", "tokenizer.ggml.tokens": ["a"], "tokenizer.ggml.scores": []}"""),
                folder)).hasMessageContaining("1 tokens with 0 scores");
    }
}
