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
            llama        | {"query_pre_attn_scalar": 144, "alibi": true}                  | 144, alibi is true
            llama        | {"attention_chunk_size": 64}                                   | attention_chunk_size
            qwen3_moe    | {"routed_scaling_factor": 2.5}                                 | routed_scaling_factor
            qwen3_5_text | {"attention_value_scale": 0.7}                                 | attention_value_scale
            gpt_oss      | {"num_loops": 2}                                               | num_loops
            lfm2         | {"use_pos_enc": false}                                         | use_pos_enc
            olmo3        | {"a_new_norm": "sandwich"}                                     | a_new_norm
            """)
    void aKeyThatWouldChangeTheComputationIsRefused(String family, String changes, String named) {
        ObjectNode config = DefaultConfigs.of(family).put("vocab_size", 50);
        assertThat(spec(config.put("trained_by", "somebody")).size().vocabulary()).isEqualTo(50);
        assertThatThrownBy(() -> spec(config.setAll(json(changes)))).isInstanceOf(ModelException.class)
                .hasMessageContaining(named);
    }

    /** Published files have such keys next to those that transformers reads. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            llama        | {"unsloth_fixed": true, "rope_interleaved": false, "temperature": 0.6, "output_scale": 1.0}
            qwen3_5_text | {"mtp_num_hidden_layers": 1, "mamba_ssm_dtype": "float32", "output_gate_type": "swish"}
            gpt_oss      | {"experts_per_token": 4, "initial_context_length": 4096, "output_router_logits": true}
            lfm2         | {"block_mlp_init_scale": 2, "block_norm_eps": 1e-5, "conv_dim_out": 8, "use_pos_enc": true}
            nemotron_h   | {"rescale_prenorm_residual": true, "rope_theta": 10000, "attention_head_dim": 128}
            deepseek_v3  | {"aux_loss_alpha": 0.001, "seq_aux": true, "moe_layer_freq": 1, "ep_size": 1}
            cohere2      | {"layer_switch": 4, "position_embedding_type": "rope_gptj", "use_parallel_block": true}
            bloom        | {"offset_alibi": 100, "masked_softmax_fusion": true, "skip_bias_add_qkv": false}
            qwen3_moe    | {"shared_expert_intermediate_size": 0, "use_qk_norm": true}
            qwen3_next   | {"use_qk_norm": true}
            chatglm      | {"apply_query_key_layer_scaling": true, "attention_softmax_in_fp32": true}
            """)
    void keysWithoutAnEffectAreAccepted(String family, String more) {
        ObjectNode config = DefaultConfigs.of(family).put("vocab_size", 50);
        assertThat(spec(config.deepCopy().setAll(json(more)))).isEqualTo(spec(config));
    }

    @Test
    void aTextSideGetsTheDefaultsAndTheComputedSizesOfTransformers() {
        assertThat(spec(json("""
                {"model_type": "gemma3", "text_config": {"hidden_size": 64, "model_type": "gemma3_text"}}""")).size()
                .vocabulary()).isEqualTo(262_208);
        ModelSpec llava = spec(
                json("""
                        {"model_type": "llava", "text_config": {"model_type": "llama", "hidden_size": 192, "num_attention_heads": 3}}"""));
        assertThat(llava.attention().headSize()).isEqualTo(64);
        assertThat(llava.attention().keyHeads()).isEqualTo(3);
    }

    @Test
    void theKeysOfAnAdjustmentThatIsOffChangeNothing() {
        assertThat(spec(DefaultConfigs.of("lfm2").setAll(json("""
                {"vocab_size": 50, "block_ff_dim": 90, "block_auto_adjust_ff_dim": false, "block_multiple_of": 256,
                 "block_ffn_dim_multiplier": 1.5, "block__name_mlp": "parallel_mlp_merged"}"""))).feedForward().width())
                .isEqualTo(90);
    }

    @Test
    void theProjectorOfAnyWrapperIsKept() {
        HubConfig kimi = HubConfig.parse("""
                {"model_type": "kimi_k25", "text_config": {"model_type": "deepseek_v3"}}""");
        assertThat(Families.of(kimi).names().stored().isKept("mm_projector.in_proj.weight")).isTrue();
    }

    @Test
    void sizesThatAFamilyDoesNotUseNeedNotFit() {
        ObjectNode flash = DefaultConfigs.of("glm4_moe_lite").put("vocab_size", 50).put("hidden_size", 2048)
                .put("num_attention_heads", 20).without("head_dim");
        assertThat(spec(flash).attention().headSize()).isEqualTo(256);
        ObjectNode gemma = DefaultConfigs.of("gemma4_unified_text").put("vocab_size", 50);
        assertThat(spec(gemma.deepCopy().put("vocab_size_per_layer_input", 0))).isEqualTo(spec(gemma));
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
