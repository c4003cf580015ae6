package dev.hone.model.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.DecoderGoldenTest;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** LoRA on the families with wrappers, mixed stacks and stacked experts. */
@Tag("slow")
class MixedAdaptersTest {
    @TempDir
    Path out;

    static List<Path> models() { return Golden.folders("mixed_models"); }

    @ParameterizedTest
    @MethodSource("models")
    void aSavedAdapterAndItsMergedModelComputeTheSame(Path base) {
        Path adapter = out.resolve("adapter");
        float[] expected;
        try (Decoder model = Decoder.load(base, DType.FLOAT32, Device.CPU)) {
            float[] plain = logits(model);
            trained(model, base).save(adapter, DType.FLOAT32);
            expected = logits(model);
            assertThat(expected).isNotEqualTo(plain);
        }
        try (Decoder model = Models.decoder(adapter, DType.FLOAT32, Device.CPU)) {
            assertThat(logits(model)).containsExactly(expected);
            List<Parameter> read = new ArrayList<>();
            Adapter.of(model).orElseThrow().readUnrounded(adapter, (parameter, values) -> {
                assertThat(values.toFloats()).containsExactly(parameter.value().toFloats());
                read.add(parameter);
            });
            assertThat(read).isEqualTo(model.trainableParameters());
        }
        Models.merge(adapter, base, out.resolve("merged"), ModelFolder.Format.of(DType.FLOAT32));
        try (Decoder model = Decoder.load(out.resolve("merged"), DType.FLOAT32, Device.CPU)) {
            assertThat(logits(model)).containsExactly(expected, offset(1e-3f));
        }
    }

    @Test
    void theFilesHaveThePathsOfTheWrapperAndTheParametersOfPeft() {
        Path base = Golden.path("mixed_models", "qwen3_5_moe");
        try (Decoder model = Decoder.load(base, DType.FLOAT32, Device.CPU)) {
            trained(model, base).save(out, DType.FLOAT32);
        }
        String layer = "model.language_model.layers.0.";
        HubConfig config = HubConfig.readFile(out.resolve(AdapterFolder.CONFIG));
        assertThat(config.texts("target_modules")).contains(layer + "linear_attn.in_proj_qkv")
                .noneMatch(name -> name.contains(".experts."));
        assertThat(config.texts("target_parameters")).contains(layer + "mlp.experts.gate_up_proj");
        try (SafetensorsFile file = SafetensorsFile.open(out.resolve(AdapterFolder.WEIGHTS))) {
            assertThat(file.names()).allMatch(name -> name.startsWith("base_model.model.model.language_model."))
                    .contains("base_model.model." + layer + "mlp.experts.base_layer.lora_A.weight");
        }
    }

    /** Checkpoints and the adapters of earlier versions have the names of the text side. */
    @Test
    void anAdapterWithTheNamesInMemoryOpens() throws IOException {
        Path base = Golden.path("mixed_models", "qwen3_5_moe");
        float[] expected;
        try (Decoder model = Decoder.load(base, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            Adapter adapter = trained(model, base);
            expected = logits(model);
            Files.write(out.resolve(AdapterFolder.CONFIG), adapter.configFile());
            SafetensorsWriter.write(out.resolve(AdapterFolder.WEIGHTS), adapter.tensors().entrySet().stream()
                    .map(each -> HubFolder.entry(each.getKey(), DType.FLOAT32, each.getValue().shape(), each::getValue))
                    .toList());
        }
        try (Decoder model = Models.decoder(out, DType.FLOAT32, Device.CPU)) {
            assertThat(logits(model)).containsExactly(expected);
        }
    }

    private static Adapter trained(Decoder model, Path base) {
        Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 4), base.toAbsolutePath().toString(), 1);
        try (Scope scope = Scope.open()) {
            RandomKey random = RandomKey.of(2);
            for (Parameter parameter : adapter.parameters()) {
                parameter.value().copyFrom(random.normal(0.1, DType.FLOAT32, Device.CPU, parameter.value().shape()));
            }
        }
        return adapter;
    }

    private static float[] logits(Decoder model) {
        try (Scope scope = Scope.open()) {
            TokenBatch row = TokenBatch.of(DecoderGoldenTest.pack(List.of(new int[]{5, 17, 3, 40, 22, 9, 61, 30})),
                    model.vocabulary(), Device.CPU);
            return model.head().logits(model.hidden(Tape.inference(), row)).toFloats();
        }
    }
}
