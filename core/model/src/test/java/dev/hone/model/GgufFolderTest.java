package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.gguf.GgufWriter;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.encode.Packed;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A GGUF file is a model like any other: its numbers and tokens are those that transformers and its makers have. */
@Tag("golden")
class GgufFolderTest {
    @TempDir
    Path cache;

    @BeforeEach
    void ownCache() { System.setProperty("HF_HOME", cache.toString()); }

    @AfterEach
    void commonCache() { System.clearProperty("HF_HOME"); }

    @ParameterizedTest
    @ValueSource(strings = {"llama_spm", "llama_bpe"})
    void modelsComputeTheSame(String name) {
        Path golden = Golden.path("gguf", name);
        Path folder = GgufFolder.of(golden.resolve("model.gguf"));
        try (Fixture values = Fixture.open(golden.resolve("golden.safetensors"));
                Decoder model = Models.decoder(folder, DType.FLOAT32, TestDevice.HERE)) {
            int[] ids = values.ints("input_ids");
            try (Scope scope = Scope.open()) {
                Tensor expected = values.get("logits").squeeze(0);
                Tensor allowed = expected.abs().mul(1e-4).add(1e-4);
                assertThat(logits(model, ids).sub(expected).abs().sub(allowed).max().item()).isLessThan(0);
            }
            for (int token : values.ints("greedy.new_tokens")) {
                try (Scope scope = Scope.open()) {
                    assertThat(logits(model, ids).select(0, ids.length - 1L).argmax(0).item()).isEqualTo(token);
                }
                ids = IntStream.concat(Arrays.stream(ids), IntStream.of(token)).toArray();
            }
        }
    }

    /** The same numbers, read from the file's own blocks where they are multiplied: by few rows, and by many. */
    @ParameterizedTest
    @ValueSource(ints = {3, 29})
    void blocksCanStayAsTheyAre(int length) {
        Path golden = Golden.path("gguf", "llama_spm");
        Path folder = GgufFolder.of(golden.resolve("model.gguf"));
        try (Fixture values = Fixture.open(golden.resolve("golden.safetensors"));
                Decoder dense = Models.decoder(folder, DType.FLOAT32, TestDevice.HERE);
                Decoder stored = Models.decoder(folder, DType.FLOAT32, TestDevice.HERE, Quantisation.STORED);
                Scope scope = Scope.open()) {
            assertThat(stored.quantised()).hasSize(8);
            int[] ids = Arrays.copyOf(values.ints("input_ids"), length);
            assertThat(logits(stored, ids).sub(logits(dense, ids)).abs().max().item()).isLessThan(1e-4);
        }
    }

    private static Tensor logits(Decoder model, int[] ids) {
        Packed row = new Packed(ids, new int[]{0, ids.length}, new float[ids.length]);
        return model.head()
                .logits(model.hidden(Tape.inference(), TokenBatch.of(row, model.vocabulary(), TestDevice.HERE)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama_spm", "llama_bpe"})
    void textsHaveTheSameTokens(String name) {
        Path golden = Golden.path("gguf", name);
        Tokenizer tokenizer = Tokenizer.load(GgufFolder.of(golden.resolve("model.gguf")));
        JsonNode expected = Golden.json(golden.resolve("golden.json"));
        assertThat(tokenizer.vocabulary().bos()).hasValue(expected.path("bos_token_id").intValue());
        assertThat(tokenizer.vocabulary().eos()).hasValue(expected.path("eos_token_id").intValue());
        for (JsonNode string : expected.path("strings")) {
            String text = string.path("text").stringValue();
            int[] ids = string.path("ids").valueStream().mapToInt(JsonNode::intValue).toArray();
            assertThat(tokenizer.encode(text)).as(text).containsExactly(ids);
            assertThat(tokenizer.encodeWithSpecialTokens(text)).hasSize(ids.length + 1);
        }
    }

    @Test
    void aFolderIsMadeOnceForAFile() throws IOException {
        Path file = Files.copy(Golden.path("gguf", "llama_bpe", "model.gguf"), cache.resolve("own.gguf"));
        Path folder = GgufFolder.of(file);
        assertThat(GgufFolder.of(file)).isEqualTo(folder);
        assertThat(GgufFolder.of(folder)).isEqualTo(folder);
        assertThat(GgufFolder.weights(folder)).hasValue(file.toRealPath());
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        assertThat(GgufFolder.of(file)).isNotEqualTo(folder);
    }

    private Path file(String keys) {
        Path file = cache.resolve("made.gguf");
        GgufWriter.write(file, new JsonMapper().readTree(keys).asObject(), List.of());
        return file;
    }

    @Test
    void whatIsNotKnownIsRefusedByName() {
        assertThatThrownBy(() -> GgufFolder.of(file("{\"general.architecture\": \"mamba\"}")))
                .hasMessageContaining("architecture 'mamba', expected one of llama, qwen2");
        assertThatThrownBy(
                () -> GgufFolder.of(file("{\"general.architecture\": \"qwen2\", \"qwen2.expert_count\": 8}")))
                .hasMessageContaining("'qwen2' with experts");
        assertThatThrownBy(() -> GgufFolder.of(file("{\"general.architecture\": \"llama\"}")))
                .hasMessageContaining("no tensor token_embd.weight, expected a whole model");
        assertThatThrownBy(() -> GgufFolder.of(
                file("{\"general.architecture\": \"llama\", \"split.count\": 3, \"split.no\": 1}")))
                .hasMessageContaining("is part 2 of 3, expected a whole model");
        assertThat(cache.resolve("hone/gguf")).isEmptyDirectory();
    }

    /** Templates are not trusted wherever they come from. */
    @Test
    void aTemplateThatNeverEndsIsStopped() throws IOException {
        byte[] bytes = Files.readAllBytes(Golden.path("gguf", "llama_bpe", "model.gguf"));
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        String good = "{% for m in messages %}";
        String endless = "{%for m in range(9**9)%}";
        int at = text.indexOf(good);
        assertThat(at).isPositive();
        byte[] hostile = endless.getBytes(StandardCharsets.ISO_8859_1);
        System.arraycopy(hostile, 0, bytes, at, hostile.length);
        Path folder = GgufFolder.of(Files.write(cache.resolve("hostile.gguf"), bytes));
        ChatTemplate template = ChatTemplate.ofModelFolder(folder).orElseThrow();
        assertThatThrownBy(() -> template.render(List.of(Message.user("a")), ChatTemplate.Options.PROMPT))
                .isInstanceOf(TemplateException.class);
    }
}
