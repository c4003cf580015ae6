package dev.hone.tensor.gguf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Files that lie about themselves are refused before memory is taken for what they say. */
class GgufFileTest {
    @TempDir
    Path folder;
    private Path file;
    private byte[] good;

    /**
     * Bytes: 0 magic, 4 version, 8 tensors, 16 keys; 24 the key k with 1, to 41; tensor a from 41: dimensions 50, sizes 54
     * and 62, type 70, place 74; tensor b from 82, its place 107; numbers from 128.
     */
    @BeforeEach
    void write() throws IOException {
        file = folder.resolve("a.gguf");
        GgufWriter.write(file, new JsonMapper().createObjectNode().put("k", 1), List.of(entry("a", 2, 8),
                entry("b", 8)));
        good = Files.readAllBytes(file);
    }

    private static GgufWriter.Entry entry(String name, long... shape) {
        long count = Arrays.stream(shape).reduce(1, (a, b) -> a * b);
        return new GgufWriter.Entry(GgmlType.F32,
                SafetensorsEntry.of(name, DType.FLOAT32, shape, MemorySegment.ofArray(new byte[(int) count * 4])));
    }

    private void refused(byte[] bytes, String what) throws IOException {
        Files.write(file, bytes);
        assertThatThrownBy(() -> GgufFile.open(file)).isInstanceOf(GgufException.class).hasMessageContaining(what)
                .hasMessageContaining("expected");
    }

    @ParameterizedTest
    @CsvSource({"0, 7, no GGUF", "4, 1, version 1", "4, 50331648, version 50331648", "8, -1, 4294967295 tensors",
            "8, 1000, 1000 tensors", "16, 1000, 1000 keys", "24, 2000, 2000 bytes of text",
            "33, 13, a value of type 13",
            "50, 0, 0 dimensions", "50, 5, 5 dimensions", "54, 0, a size of 0",
            "66, 1073741824, a size of", "70, 21, is IQ3_S", "70, 99, of number 99", "70, 12, whole blocks of 256",
            "74, 1, at byte 1", "107, 32, overlapping the previous tensor", "107, 96, beyond the end",
            "107, -32, beyond the end"})
    void lies(int at, int value, String what) throws IOException {
        byte[] bytes = good.clone();
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(at, value);
        refused(bytes, what);
    }

    @Test
    void filesThatAreCutShort() throws IOException {
        for (int length = 0; length < 128 + 64 + 32; length++) {
            refused(Arrays.copyOf(good, length), length < 24 ? "no GGUF" : "download it again");
        }
    }

    /** Whatever is changed, it is a refusal or a file whose tensors can be read. */
    @Test
    void anyChangedByte() throws IOException {
        Random random = new Random(3);
        int opened = 0;
        for (int i = 0; i < 3000; i++) {
            byte[] bytes = good.clone();
            for (int n = 0; n <= i % 3; n++) { bytes[random.nextInt(128)] = (byte) random.nextInt(); }
            Files.write(file, bytes);
            try (GgufFile read = GgufFile.open(file); Scope scope = Scope.open()) {
                read.tensors()
                        .forEach(entry -> assertThat(read.values(entry.name()).count()).isEqualTo(entry.values()));
                opened++;
            } catch (GgufException told) {
                assertThat(told).hasMessageContaining("a.gguf");
            }
        }
        assertThat(opened).isBetween(100, 2900);
    }

    @Test
    void theWeightsOpenWithoutTheListsOfTheTokenizer() throws IOException {
        GgufWriter.write(file, (ObjectNode) new JsonMapper().readTree("""
                {"tokenizer.ggml.tokens": ["a", "bc"], "tokenizer.ggml.token_type": [1, 3],
                 "tokenizer.ggml.scores": [0.5, 1.5], "tokenizer.ggml.model": "gpt2", "heads": [4, 2]}"""),
                List.of(entry("a", 2, 8)));
        try (GgufFile whole = GgufFile.open(file); GgufFile weights = GgufFile.openWeights(file)) {
            assertThat(whole.metadata().path("tokenizer.ggml.tokens")).hasSize(2);
            assertThat(weights.metadata().propertyNames()).containsExactly("tokenizer.ggml.model", "heads");
            assertThat(weights.tensors()).usingRecursiveComparison().isEqualTo(whole.tensors());
        }
        byte[] bytes = Files.readAllBytes(file);
        for (int length = 24; length < bytes.length; length++) {
            Files.write(file, Arrays.copyOf(bytes, length));
            assertThatThrownBy(() -> GgufFile.openWeights(file)).isInstanceOf(GgufException.class);
        }
    }

    @Test
    void aSkippedListMayNotRepeatItsKey() throws IOException {
        GgufWriter.write(file, (ObjectNode) new JsonMapper().readTree("""
                {"tokenizer.ggml.first": [1], "tokenizer.ggml.other": [2]}"""), List.of(entry("a", 2, 8)));
        Files.writeString(file, Files.readString(file, StandardCharsets.ISO_8859_1).replace("other", "first"),
                StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> GgufFile.openWeights(file)).hasMessageContaining("'tokenizer.ggml.first' twice");
    }

    @Test
    void otherFiles() {
        assertThat(GgufFile.isOne(file)).isTrue();
        assertThat(GgufFile.isOne(folder)).isFalse();
        assertThatThrownBy(() -> GgufFile.open(folder.resolve("none"))).hasMessageContaining("check the path");
    }
}
