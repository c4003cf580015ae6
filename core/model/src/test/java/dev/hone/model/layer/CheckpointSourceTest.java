package dev.hone.model.layer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointSourceTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(floats = {Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY})
    void weightsThatAreNoNumbersAreRefusedByName(float value) throws IOException {
        Files.copy(Golden.path("models", "llama").resolve("config.json"), folder.resolve("config.json"));
        Path weights = Files.copy(Golden.path("models", "llama").resolve("model.safetensors"),
                folder.resolve("model.safetensors"));
        String name = spoil(weights, "layers.1.mlp.up_proj", value);
        assertThatThrownBy(() -> Decoder.load(folder, DType.FLOAT32, Device.CPU)).isInstanceOf(ModelException.class)
                .hasMessageContaining(name).hasMessageContaining(folder.toString()).hasMessageContaining("NaN");
        try (Decoder left = CheckpointSource.leaving(new ArrayList<>(),
                () -> Decoder.load(folder, DType.FLOAT32, Device.CPU))) {
            assertThatThrownBy(() -> left.sharded().forEach(Tensor::unshard)).isInstanceOf(ModelException.class)
                    .hasMessageContaining(name).hasMessageContaining(folder.toString()).hasMessageContaining("NaN");
        }
    }

    @Test
    void anAdapterThatIsNoNumberIsRefused() throws IOException {
        try (Decoder model = Decoder.load(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU)) {
            Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2), "base", 1);
            adapter.save(folder, DType.FLOAT32);
        }
        String name = spoil(folder.resolve(AdapterFolder.WEIGHTS), "q_proj.lora_A", Float.NaN);
        try (Decoder model = Decoder.load(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU)) {
            assertThatThrownBy(() -> Adapter.load(model, folder)).isInstanceOf(ModelException.class)
                    .hasMessageContaining(name).hasMessageContaining("NaN");
            assertThat(model.adapter()).isEmpty();
        }
    }

    /** Changes the last number of the first tensor whose name holds a text; gives its name. */
    private static String spoil(Path file, String part, float value) throws IOException {
        String name;
        OptionalLong end;
        try (SafetensorsFile stored = SafetensorsFile.open(file)) {
            name = stored.names().stream().filter(each -> each.contains(part)).findFirst().orElseThrow();
            end = OptionalLong.of(Files.size(file) - total(stored) + stored.info(name).end());
        }
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(end.getAsLong() - Float.BYTES);
            bytes.writeInt(Integer.reverseBytes(Float.floatToRawIntBits(value)));
        }
        return name;
    }

    private static long total(SafetensorsFile stored) {
        return stored.names().stream().mapToLong(name -> stored.info(name).end()).max().orElseThrow();
    }
}
