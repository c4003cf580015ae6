package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.gguf.GgufFile;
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
import tools.jackson.databind.node.ObjectNode;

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

    @ParameterizedTest
    @ValueSource(strings = {"config.json", "tokenizer.json", "weights.txt", "chat_template.jinja"})
    void aDamagedFolderIsMadeAgain(String name) throws IOException {
        Path file = Golden.path("gguf", "llama_bpe", "model.gguf");
        Path folder = GgufFolder.of(file);
        Map<String, String> intact = contents(folder);
        Files.writeString(folder.resolve(name), intact.getOrDefault(name, "").replace('e', 'a'));
        Files.setLastModifiedTime(folder.resolve(name), FileTime.fromMillis(0));
        assertThat(GgufFolder.of(file)).isEqualTo(folder);
        assertThat(contents(folder)).isEqualTo(intact);
        Files.delete(folder.resolve("tokenizer.json"));
        assertThat(contents(GgufFolder.of(file))).isEqualTo(intact);
    }

    /** Checkpoints have digests of these bytes. */
    @Test
    void anIntactFolderWithoutChecksumsKeepsItsBytes() throws IOException {
        Path file = Golden.path("gguf", "llama_bpe", "model.gguf");
        Path config = GgufFolder.of(file).resolve("tokenizer_config.json");
        String earlier = " " + Files.readString(config);
        Files.writeString(config, earlier);
        Files.delete(config.resolveSibling(".checksums"));
        assertThat(Files.readString(GgufFolder.of(file).resolve("tokenizer_config.json"))).isEqualTo(earlier);
        assertThat(config.resolveSibling(".checksums")).exists();
    }

    private static Map<String, String> contents(Path folder) {
        return AtomicFiles.names(folder).stream().collect(Collectors.toMap(name -> name,
                name -> new String(AtomicFiles.read(folder.resolve(name)), StandardCharsets.UTF_8)));
    }

    @Test
    void withoutAWritableCacheTheFolderIsATemporaryOne() throws IOException {
        Path file = Golden.path("gguf", "llama_bpe", "model.gguf");
        Path cached = GgufFolder.of(file);
        System.setProperty("HF_HOME", Files.createFile(cache.resolve("no-folder")).toString());
        String temporary = System.setProperty("java.io.tmpdir", cache.toString());
        try {
            Path folder = GgufFolder.of(file);
            assertThat(contents(folder)).isEqualTo(contents(cached));
            assertThat(GgufFolder.of(file)).isEqualTo(folder).isNotEqualTo(cached);
            assertThat(DerivedFolder.temporarySource(folder)).isPresent().isEqualTo(GgufFolder.weights(folder));
            Models.decoder(folder, DType.FLOAT32, TestDevice.HERE).close();
        } finally {
            System.setProperty("java.io.tmpdir", temporary);
        }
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
                .hasMessageContaining("is part 2 of 3 of a split model, expected a name that ends in -00002-of-00003");
        assertThat(cache.resolve("hone/gguf")).isEmptyDirectory();
    }

    /** Writes some tensors of the golden model in float32, with other keys. */
    private Path copy(String name, UnaryOperator<ObjectNode> keys, Predicate<String> tensors) {
        try (GgufFile golden = GgufFile.open(Golden.path("gguf", "llama_bpe", "model.gguf"))) {
            GgufWriter.write(cache.resolve(name), keys.apply(golden.metadata()), golden.tensors().stream()
                    .filter(entry -> tensors.test(entry.name())).map(entry -> new GgufWriter.Entry(GgmlType.F32,
                            HubFolder.entry(entry.name(), DType.FLOAT32, entry.shape(), () -> golden.values(entry))))
                    .toList());
        }
        return cache.resolve(name);
    }

    private Path part(int number, Predicate<String> tensors) {
        return copy("a-0000" + number + "-of-00003.gguf", keys -> (number == 1 ? keys : keys.removeAll())
                .put("split.no", number - 1).put("split.count", 3), tensors);
    }

    private static double[] logits(Path file) {
        try (Decoder model = Models.decoder(GgufFolder.of(file), DType.FLOAT32, TestDevice.HERE);
                Scope scope = Scope.open()) {
            return logits(model, new int[]{5, 6, 7}).toDoubles();
        }
    }

    @Test
    void aSplitFileIsReadFromAnyOfItsParts() throws IOException {
        Path first = part(1, _ -> false);
        Path last = part(3, name -> !name.contains("attn"));
        assertThatThrownBy(() -> GgufFolder.of(first)).hasMessageContaining("is part 1 of 3")
                .hasMessageContaining("lacks a-00002-of-00003.gguf: download all parts");
        Files.copy(last, cache.resolve("a-00002-of-00003.gguf"));
        assertThatThrownBy(() -> GgufFolder.of(first)).hasMessageContaining("is part 3 of 3, expected part 2 of 3");
        part(2, _ -> true);
        assertThatThrownBy(() -> GgufFolder.of(first)).hasMessageContaining("repeats the tensor");
        Path second = part(2, name -> name.contains("attn"));
        assertThat(GgufFolder.of(last)).isEqualTo(GgufFolder.of(first));
        assertThat(logits(last)).isEqualTo(logits(copy("whole.gguf", keys -> keys, _ -> true)));
        String fingerprint = TrainingRecord.fingerprint(GgufFolder.of(first));
        Files.delete(second);
        assertThat(TrainingRecord.fingerprint(GgufFolder.of(first))).isNotEqualTo(fingerprint);
        assertThatThrownBy(() -> logits(first)).hasMessageContaining("lacks a-00002-of-00003.gguf");
    }

    @Test
    void layersForMultiTokenPredictionAreLeftOut() {
        assertThat(
                logits(copy("both.gguf", keys -> keys.put("llama.block_count", 2).put("llama.nextn_predict_layers", 1),
                        _ -> true)))
                .isEqualTo(logits(copy("one.gguf", keys -> keys.put("llama.block_count", 1),
                        name -> !name.startsWith("blk.1."))));
    }

    @Test
    void theKeysOfLlamaCppReachTheFolder() {
        Path folder = GgufFolder.of(copy("phi.gguf", keys -> {
            keys.putArray("tokenizer.ggml.suppress_tokens").add(7);
            return keys.put("general.name", "Phi3").put("general.sampling.temp", 0.7);
        }, _ -> true));
        assertThat(AdapterFolder.text(folder)).isEqualTo(folder);
        assertThat(folder.resolve("tokenizer.json")).content().contains("\"rstrip\":true");
        assertThat(GgufGeneration.read(folder).tokenIds("suppress_tokens")).containsExactly(7);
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
