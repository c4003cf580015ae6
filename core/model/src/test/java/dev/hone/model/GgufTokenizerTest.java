package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.BpeSettings;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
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
        ObjectNode keys = GgufTokenizer.keys(source, 520, GgufArchitecture.LLAMA);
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
        ObjectNode keys = GgufTokenizer.keys(folder, 300, GgufArchitecture.LLAMA);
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
        assertThatThrownBy(() -> GgufTokenizer.keys(Golden.path("tokenizers", name), 520, GgufArchitecture.LLAMA))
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

    /** A golden tokenizer with changes. */
    private Path changed(String name, Consumer<ObjectNode> change) {
        Path source = folder.resolve("source");
        HubFolder.copyCompanions(Golden.path("tokenizers", name), source);
        ObjectNode root = Golden.json(source.resolve("tokenizer.json")).asObject();
        change.accept(root);
        HubFolder.write(source.resolve("tokenizer.json"), root);
        return source;
    }

    /** Returns the entry of a new added token, which is also in the vocabulary. */
    private static ObjectNode add(ObjectNode root, String text, boolean special) {
        ObjectNode vocabulary = root.withObject("/model/vocab");
        root.path("added_tokens").forEach(token -> vocabulary.set(token.path("content").asString(), token.path("id")));
        int id = vocabulary.path(text).asInt(vocabulary.size());
        vocabulary.put(text, id);
        return root.withArray("/added_tokens").addObject().put("id", id).put("content", text).put("single_word", false)
                .put("lstrip", false).put("rstrip", false).put("normalized", false).put("special", special);
    }

    private static Map<String, Integer> types(ObjectNode keys) {
        Map<String, Integer> types = new HashMap<>();
        for (int id = 0; id < keys.path("tokenizer.ggml.tokens").size(); id++) {
            types.put(keys.path("tokenizer.ggml.tokens").path(id).asString(),
                    keys.path("tokenizer.ggml.token_type").path(id).asInt());
        }
        return types;
    }

    @ParameterizedTest
    @EnumSource(names = {"GEMMA3", "GEMMA4"})
    void addedRunsOfSpacesKeepTheirTokensAndTheirText(GgufArchitecture architecture) {
        Path source = changed("gemma_spm_bytefallback", root -> {
            add(root, "▁▁", false);
            root.withArray("/model/merges").addArray().add("▁").add("▁");
            add(root, "<a▁b>", false).put("normalized", true);
            add(root, "<|\"|>", true);
        });
        ObjectNode keys = GgufTokenizer.keys(source, 530, architecture);
        assertThat(types(keys)).containsEntry("▁▁", 1).containsEntry("<a b>", 4).containsEntry("<|\"|>", 4);
        GgufTokenizer.write(keys, folder);
        String code = "if x:\n     return <a b> <|\"|>";
        int[] ids = Tokenizer.load(source).encode(code);
        Tokenizer read = Tokenizer.load(folder);
        assertThat(read.encode(code)).isEqualTo(ids);
        assertThat(read.decode(ids)).isEqualTo(code);
        assertThat(read.vocabulary().isSpecial(ids[ids.length - 1])).isTrue();
    }

    @Test
    void onlySpecialTokensMayLackARow() {
        Path source = changed("gemma_spm_bytefallback", root -> add(root, "<image>", true));
        int rows = Vocabulary.read(source).size() - 1;
        assertThat(types(GgufTokenizer.keys(source, rows, GgufArchitecture.LLAMA))).hasSize(rows)
                .doesNotContainKey("<image>");
        assertThatThrownBy(() -> GgufTokenizer.keys(source, 300, GgufArchitecture.LLAMA))
                .hasMessageContaining("a row for the ordinary token");
    }

    @Test
    void removingTheTextBetweenMatchesEqualsIsolatingThem() {
        Function<Boolean, Path> removing = invert -> changed("llama3_bytelevel",
                root -> root.withObject("/pre_tokenizer/pretokenizers/0").put("behavior", "Removed").put("invert",
                        invert));
        assertThat(GgufTokenizer.keys(removing.apply(true), 520, GgufArchitecture.LLAMA))
                .isEqualTo(
                        GgufTokenizer.keys(Golden.path("tokenizers", "llama3_bytelevel"), 520, GgufArchitecture.LLAMA));
        assertThatThrownBy(() -> GgufTokenizer.keys(removing.apply(false), 520, GgufArchitecture.LLAMA))
                .hasMessageContaining("with the behavior Removed");
    }

    @Test
    void theNameDecidesWhetherTokensRemoveWhiteSpace() {
        List<String> warnings = new ArrayList<>();
        assertThat(GgufStripping.name("my-phi-3", Golden.path("tokenizers", "llama_spm_bytefallback"), warnings::add))
                .isEqualTo("my-phi_3");
        Path source = changed("llama_spm_bytefallback", root -> {
            add(root, "<|endoftext|>", true);
            add(root, "<|user|>", true);
            root.path("added_tokens").forEach(token -> token.asObject().put("rstrip",
                    !token.path("content").asString().matches("<unk>|<s>|<.endoftext.>")));
        });
        String name = GgufStripping.name("chat", source, warnings::add);
        assertThat(warnings).isEmpty();
        GgufTokenizer.write(GgufTokenizer.keys(source, 530, GgufArchitecture.LLAMA).put(GgufStripping.NAME, name),
                folder);
        Tokenizer read = Tokenizer.load(folder);
        assertThat(read.encode("<|user|>\nHi")).isEqualTo(read.encode("<|user|>Hi"));
        assertThat(read.encode("<s>\nHi")).isNotEqualTo(read.encode("<s>Hi"));
        Path other = changed("llama3_bytelevel", root -> add(root, "<|im_sep|>", true).put("rstrip", true));
        assertThat(GgufStripping.name("chat", other, warnings::add)).isEqualTo("chat");
        assertThat(warnings).singleElement().asString().contains("next to <|im_sep|> differently");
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
