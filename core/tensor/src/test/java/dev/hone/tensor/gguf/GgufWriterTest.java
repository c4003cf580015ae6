package dev.hone.tensor.gguf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What is written is read again, as near to the numbers as the type allows. */
class GgufWriterTest {
    @TempDir
    Path folder;

    private static float[] normal(int count) {
        Random random = new Random(5);
        float[] values = new float[count];
        for (int i = 0; i < count; i++) { values[i] = (float) random.nextGaussian(); }
        return values;
    }

    private static GgufWriter.Entry entry(String name, GgmlType type, float[] values, long... shape) {
        ByteBuffer bytes = ByteBuffer.allocate(4 * values.length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(values);
        return new GgufWriter.Entry(type,
                SafetensorsEntry.of(name, DType.FLOAT32, shape, MemorySegment.ofArray(bytes.array())));
    }

    /** Root of the mean square of the difference, where that of the numbers is 1. */
    @ParameterizedTest
    @CsvSource({"F32, 0", "F16, 0.0003", "Q8_0, 0.006", "Q4_K, 0.075", "Q5_K, 0.038", "Q6_K, 0.019",
            "Q5_0, 0.044", "Q5_1, 0.039"})
    void tensorsComeBack(GgmlType type, double most) {
        float[] values = normal(300 * 512);
        Path file = folder.resolve("a.gguf");
        GgufWriter.write(file, new JsonMapper().createObjectNode(),
                List.of(entry("one", GgmlType.F32, new float[]{1, 2, 3}, 3), entry("w", type, values, 300, 512)));
        try (GgufFile read = GgufFile.open(file); Scope scope = Scope.open()) {
            assertThat(read.values("one").toFloats()).containsExactly(1, 2, 3);
            float[] back = read.values("w").toFloats();
            double error = Math.sqrt(IntStream.range(0, values.length)
                    .mapToDouble(i -> Math.pow(values[i] - back[i], 2)).average().orElseThrow());
            assertThat(error).isBetween(most / 2, most);
        }
    }

    @ParameterizedTest
    @CsvSource({"Q4_K", "Q5_K", "Q6_K", "Q5_0", "Q5_1"})
    void constantBlocksComeBack(GgmlType type) {
        for (float constant : new float[]{0, 2, -2}) {
            float[] values = new float[256];
            Arrays.fill(values, constant);
            type.decode(BlockEncoder.encode(type, values), values);
            for (float value : values) { assertThat(value).isBetween(constant - 0.002f, constant + 0.002f); }
        }
    }

    @Test
    void keysComeBack() {
        ObjectNode keys = new JsonMapper().readTree(
                """
                        {"a": "text \u2581", "b": 3000000000, "c": true, "d": [1, -2], "e": ["x", ""], "f": [0.5], "g": 0.25}""")
                .asObject();
        Path file = folder.resolve("a.gguf");
        GgufWriter.write(file, keys, List.of());
        try (GgufFile read = GgufFile.open(file)) {
            assertThat(read.metadata()).hasToString(keys.toString());
        }
    }

    @Test
    void rowsAreWholeBlocks() {
        assertThatThrownBy(() -> entry("w", GgmlType.Q4_K, new float[64], 2, 32))
                .hasMessageStartingWith("w [2, 32] as Q4_K: expected rows of whole blocks of 256 in one of [F32,");
        assertThatThrownBy(() -> entry("w", GgmlType.Q3_K, new float[256], 256)).isInstanceOf(GgufException.class);
    }

    /** A code may be another one where a number lies in the middle of two. */
    @Test
    @Tag("golden")
    void blocksAreThoseOfTheGgufPackage() {
        try (SafetensorsFile golden = SafetensorsFile.open(Golden.path("gguf", "quants.safetensors"))) {
            float[] x = golden.data("x").toArray(ValueLayout.JAVA_FLOAT_UNALIGNED);
            assertThat(BlockEncoder.encode(GgmlType.F16, x)).isEqualTo(golden.data("F16.bytes").toArray(
                    ValueLayout.JAVA_BYTE));
            byte[] expected = golden.data("Q8_0.bytes").toArray(ValueLayout.JAVA_BYTE);
            byte[] blocks = BlockEncoder.encode(GgmlType.Q8_0, x);
            for (int i = 0; i < blocks.length; i++) {
                assertThat((int) blocks[i]).as("byte " + i).isBetween(expected[i] - (i % 34 < 2 ? 0 : 1),
                        expected[i] + (i % 34 < 2 ? 0 : 1));
            }
            assertThat(IntStream.range(0, blocks.length).filter(i -> blocks[i] != expected[i]).count()).isLessThan(3);
        }
    }
}
