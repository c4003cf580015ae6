package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

@Tag("slow")
class NewModelTest {
    private static final int[] IDS = {5, 17, 3, 0, 22, 9}; // behind 0 an encoder-decoder writes

    @TempDir
    Path folder;

    static Set<String> families() { return Families.decoders(); }

    @ParameterizedTest
    @MethodSource("families")
    void everyFamilyFromAFewNumbers(String family) {
        Map<String, Integer> sizes = Map.of("hidden_size", 48, "num_hidden_layers", 3, "num_attention_heads", 3);
        ObjectNode base = DefaultConfigs.of(family).put("vocab_size", 60);
        Stream.of("num_experts", "num_local_experts", "n_routed_experts").filter(base::has)
                .forEach(key -> base.put(key, 16));
        HubConfig config = NewModel.sized(base, sizes, Map.of());
        NewModel.write(config, 7, folder, ModelFolder.Format.of(DType.FLOAT32));
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            assertThat(model.width()).isEqualTo(48);
            assertThat(model.spec().size().layers()).isEqualTo(base.has("is_encoder_decoder") ? 2 * 3 : 3);
            assertThat(model.spec().attention().heads()).isEqualTo(family.equals("rwkv") ? 1 : 3); // it has none
            assertThat(logits(model).toFloats()).hasSize(IDS.length * 60).doesNotContain(Float.NaN);
        }
    }

    @Test
    void otherKeysAreJsonOrText() {
        HubConfig config = NewModel.sized(DefaultConfigs.of("llama").put("vocab_size", 60), Map.of(),
                Map.of("tie_word_embeddings", "true", "hidden_act", "gelu", "rope_parameters",
                        "{\"rope_theta\": 500}"));
        assertThat(config.flag("tie_word_embeddings", false)).isTrue();
        assertThat(config.text("hidden_act")).hasValue("gelu");
        assertThat(config.rope(16, 100, 1).base()).isEqualTo(500);
    }

    @Test
    void anUnknownFamilyIsToldTheKnownOnes() {
        assertThatThrownBy(() -> DefaultConfigs.of("lama")).isInstanceOf(ModelException.class)
                .hasMessageContainingAll("lama", "llama", "qwen3");
    }

    /** Tied, with a head of its own, and a head with a bias. */
    @ParameterizedTest
    @ValueSource(strings = {"gpt2", "llama", "phi"})
    void newRowsAreTheMeanAndChangeNothingElse(String name) {
        Path model = Golden.path("models", name);
        int rows = HubConfig.read(model).count("vocab_size");
        NewModel.resize(model, rows + 3, Map.of(), folder, ModelFolder.Format.of(DType.FLOAT32));
        try (Decoder before = Decoder.load(model, DType.FLOAT32, Device.CPU);
                Decoder after = Decoder.load(folder, DType.FLOAT32, Device.CPU);
                Scope scope = Scope.open()) {
            Tensor old = logits(before);
            Tensor wider = logits(after);
            assertThat(wider.narrow(1, 0, rows).sub(old).abs().max().item()).isLessThan(1e-5);
            assertThat(wider.narrow(1, rows, 3).sub(old.mean(-1, true)).abs().max().item()).isLessThan(1e-4);
        }
    }

    @Test
    void keptWeightsTakeOtherKeysOfTheirConfiguration() {
        Path model = Golden.path("models", "llama");
        int rows = HubConfig.read(model).count("vocab_size");
        ModelFolder.Format format = ModelFolder.Format.of(DType.FLOAT32);
        NewModel.resize(model, rows, Map.of("rms_norm_eps", "0.5", "my_note", "kept"), folder, format);
        assertThat(HubConfig.read(folder).number("rms_norm_eps", 0)).isEqualTo(0.5);
        assertThat(HubConfig.read(folder).text("my_note")).hasValue("kept");
        assertThatThrownBy(() -> NewModel.resize(model, rows, Map.of("intermediate_size", "7"),
                folder.resolve("other"), format)).isInstanceOf(ModelException.class).hasMessageContaining("mlp");
    }

    private static Tensor logits(Decoder model) {
        TokenBatch row = TokenBatch.of(new Packed(IDS, new int[]{0, IDS.length}, new float[IDS.length]),
                model.vocabulary(), Device.CPU);
        return model.head().logits(model.hidden(Tape.inference(), row));
    }
}
