package dev.hone.model.family;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.RopeSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Configurations as they are published. */
class FamiliesTest {
    @TempDir
    Path folder;

    private static ModelSpec spec(ObjectNode json) {
        HubConfig config = HubConfig.parse(json.toString());
        return Families.of(config).spec().apply(config);
    }

    private static ObjectNode json(String text) { return (ObjectNode) new JsonMapper().readTree(text); }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            llama        | {"use_qk_norm": true}                                          | use_qk_norm
            olmoe        | {"clip_qkv": 8}                                                | clip_qkv
            gpt2         | {"scale_attn_weights": false}                                  | scale_attn_weights
            mistral      | {"rope_parameters": {"llama_4_scaling_beta": 0.1}}             | llama_4_scaling_beta
            qwen3_5_text | {"attn_output_gate": false}                                    | attn_output_gate
            qwen3_5_text | {"num_hidden_layers": 1, "layer_types": ["sparse_attention"]}  | sparse_attention
            gemma4_text  | {"use_bidirectional_attention": "all"}                         | use_bidirectional_attention
            gemma4_text  | {"per_layer_config": {"2": {"intermediate_size": 8}}}          | per_layer_config.2
            nemotron_h   | {"mlp_bias": true}                                             | mlp_bias
            deepseek_v3  | {"scoring_func": "softmax"}                                    | scoring_func
            chatglm      | {"rope_ratio": 16}                                             | rope_ratio
            """)
    void aKeyThatWouldChangeTheComputationIsRefused(String family, String changes, String named) {
        ObjectNode config = DefaultConfigs.of(family).put("vocab_size", 50);
        assertThat(spec(config.put("trained_by", "somebody")).size().vocabulary()).isEqualTo(50);
        assertThatThrownBy(() -> spec(config.setAll(json(changes)))).isInstanceOf(ModelException.class)
                .hasMessageContaining(named);
    }

    @Test
    void theOlderRotaryKeysOfATextSideReplaceTheDefaults() {
        ModelSpec gemma = spec(json("""
                {"model_type": "gemma3", "text_config": {"model_type": "gemma3_text", "vocab_size": 50,
                 "rope_scaling": {"factor": 8.0, "rope_type": "linear"}}}"""));
        assertThat(gemma.attention().ropes().get(5)).contains(new RopeSpec(1e6, 256, false, new RopeSpec.Linear(8)));
        assertThat(gemma.attention().ropes().get(0)).contains(new RopeSpec(1e4, 256, false, new RopeSpec.Linear(1)));
        ModelSpec qwen = spec(json("""
                {"model_type": "qwen2_5_vl", "vocab_size": 50, "rope_theta": 500.0, "vision_config": {},
                 "rope_scaling": {"type": "mrope", "mrope_section": [16, 24, 24]}}"""));
        assertThat(qwen.attention().ropes().get(0)).contains(new RopeSpec(500, 128, false, new RopeSpec.Linear(1)));
    }

    /** transformers has no MiniCPM, but Granite has the same computation. */
    @Test
    void miniCpmHasTheMultipliersOfGranite() {
        ObjectNode sizes = json("""
                {"vocab_size": 50, "hidden_size": 64, "num_hidden_layers": 4, "num_attention_heads": 4,
                 "tie_word_embeddings": true}""");
        assertThat(spec(sizes.deepCopy().setAll(json("""
                {"model_type": "minicpm", "scale_emb": 12, "scale_depth": 1.5, "dim_model_base": 16}"""))))
                .isEqualTo(spec(sizes.setAll(json("""
                        {"model_type": "granite", "embedding_multiplier": 12, "residual_multiplier": 0.75,
                         "logits_scaling": 4, "attention_multiplier": 0.25}"""))));
    }

    /** transformers has no ChatGLM, but converts its weights to those of GLM. */
    @Test
    void chatGlmHasTheComputationOfGlm() { assertThat(spec(DefaultConfigs.of("chatglm"))).isEqualTo(spec(json("""
            {"model_type": "glm", "vocab_size": 65024, "hidden_size": 4096, "intermediate_size": 13696,
             "num_hidden_layers": 28, "num_attention_heads": 32, "num_key_value_heads": 2, "attention_bias": true,
             "rms_norm_eps": 1e-5, "max_position_embeddings": 8192}"""))); }

    @Test
    void theLayerForMultiTokenPredictionAndTheProcessorAreSavedAgain() throws IOException {
        Path wrapper = Golden.path("mixed_models", "qwen3_5");
        Stream.of("config.json", "model.safetensors").forEach(name -> HubFolder.copy(wrapper, folder, name));
        Files.writeString(folder.resolve("preprocessor_config.json"), "{}");
        Path saved = folder.resolve("saved");
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, saved, ModelFolder.Format.of(DType.BFLOAT16));
        }
        assertThat(saved.resolve("preprocessor_config.json")).hasContent("{}");
        try (SafetensorsFile file = SafetensorsFile.ofModel(saved)) {
            assertThat(file.info("mtp.fc.weight").dtype()).isEqualTo(DType.BFLOAT16);
        }
        assertThat(Families.of(HubConfig.read(Golden.path("mixed_models", "glm4_moe"))).names().stored()
                .isKept("model.layers.2.eh_proj.weight")).isTrue();
    }
}
