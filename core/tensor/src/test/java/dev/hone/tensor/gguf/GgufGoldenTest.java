package dev.hone.tensor.gguf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Blocks and files that the gguf package wrote. */
@Tag("golden")
class GgufGoldenTest {
    private static final Path FOLDER = Golden.path("gguf");

    @ParameterizedTest
    @EnumSource(names = "F32", mode = EnumSource.Mode.EXCLUDE)
    void blocksStandForTheSameNumbers(GgmlType type) {
        JsonNode layout = Golden.json(FOLDER.resolve("quants.json")).path("types").path(type.name());
        String file = layout.isMissingNode() ? "levels.safetensors" : "quants.safetensors";
        try (SafetensorsFile golden = SafetensorsFile.open(FOLDER.resolve(file))) {
            assertThat(type.id()).isEqualTo(layout.isMissingNode()
                    ? golden.data(type + ".id").get(ValueLayout.JAVA_INT_UNALIGNED, 0)
                    : layout.path("ggml_type").intValue());
            float[] expected = golden.data(type + ".values").toArray(ValueLayout.JAVA_FLOAT_UNALIGNED);
            float[] values = new float[expected.length];
            Blocks.decode(type, golden.data(type + ".bytes").toArray(ValueLayout.JAVA_BYTE), values);
            for (int i = 0; i < values.length; i++) {
                assertThat(values[i]).as("%s at %d", type, i).isEqualTo(expected[i] + 0f);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama_spm", "llama_bpe"})
    void filesHoldTheSameTensors(String name) {
        JsonNode tensors = Golden.json(FOLDER.resolve(name, "golden.json")).path("tensors");
        try (GgufFile file = GgufFile.open(FOLDER.resolve(name, "model.gguf")); Scope scope = Scope.open()) {
            assertThat(file.tensors()).hasSize(tensors.size());
            for (GgufFile.Entry entry : file.tensors()) {
                JsonNode expected = tensors.path(entry.name());
                assertThat(entry.type()).hasToString(expected.path("type").stringValue());
                assertThat(entry.shape()).containsExactly(
                        expected.path("shape").valueStream().mapToLong(JsonNode::longValue).toArray());
                Tensor values = file.values(entry.name()).to(DType.FLOAT64);
                double size = expected.path("l2").doubleValue();
                assertThat(values.sum().item()).isCloseTo(expected.path("sum").doubleValue(), within(1e-4 * size));
                assertThat(Math.sqrt(values.mul(values).sum().item())).isCloseTo(size, within(1e-5 * size));
            }
        }
    }

    @Test
    void metadataHasTheTypesOfTheFile() {
        try (GgufFile file = GgufFile.open(FOLDER.resolve("llama_bpe", "model.gguf"))) {
            assertThat(file.metadata().path("general.architecture").stringValue()).isEqualTo("llama");
            assertThat(file.metadata().path("llama.block_count").intValue()).isEqualTo(2);
            assertThat(file.metadata().path("tokenizer.ggml.tokens").isArray()).isTrue();
        }
    }
}
