package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Files of models that read pictures too, of which the text side is opened. */
class SeeingModelTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"language_model.model.", "model.language_model."})
    void theTextSideIsTheModel(String prefix) throws IOException {
        Path text = Golden.path("models", "gemma3_text");
        JsonMapper json = new JsonMapper();
        ObjectNode config = json.createObjectNode().put("model_type", "gemma3").put("eos_token_id", 7);
        config.set("text_config", json.readTree(text.resolve("config.json").toFile()).asObject()
                .without(List.of("hidden_activation", "eos_token_id")));
        json.writeValue(folder.resolve("config.json").toFile(), config);
        try (SafetensorsFile file = SafetensorsFile.ofModel(text)) {
            List<SafetensorsEntry> entries = new ArrayList<>(file.names().stream().map(file::info).map(
                    info -> SafetensorsEntry.of(info.name().replaceFirst("model\\.", prefix), info.dtype(),
                            info.shape(),
                            file.data(info.name())))
                    .toList());
            entries.add(SafetensorsEntry.of("vision_tower.patches.weight", DType.FLOAT32, new long[]{1},
                    MemorySegment.ofArray(new float[1])));
            SafetensorsWriter.write(folder.resolve("model.safetensors"), entries);
        }
        assertThat(HubConfig.read(folder).modelType()).isEqualTo("gemma3_text");
        assertThat(HubConfig.read(folder).tokenIds("eos_token_id")).containsExactly(7);
        assertThat(logits(folder)).containsExactly(logits(text));
    }

    private static float[] logits(Path model) {
        try (Decoder decoder = Decoder.load(model, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            TokenBatch row = TokenBatch.of(DecoderGoldenTest.pack(List.of(new int[]{5, 17, 3, 40, 22, 9, 61, 30})),
                    decoder.vocabulary(), Device.CPU);
            return decoder.head().logits(decoder.hidden(Tape.inference(), row)).toFloats();
        }
    }
}
