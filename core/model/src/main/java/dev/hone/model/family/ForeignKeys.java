package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import tools.jackson.databind.JsonNode;

/**
 * Keys of {@code config.json} that change the computation in some family. A family that does not read such a key
 * refuses it, unless its value changes nothing. Published files also have many keys that only record their origin, so
 * other keys are accepted.
 */
final class ForeignKeys {
    /** Keys that change nothing if they are false, 0 or empty. */
    private static final List<String> OFF = List.of("add_cross_attention", "altup_num_inputs",
            "apply_residual_connection_post_layernorm", "attention_chunk_size", "attention_k_eq_v",
            "attention_multiplier", "attn_logit_softcapping", "attn_output_gate", "attn_temperature_tuning", "clip_qkv",
            "enable_moe_block", "final_logit_softcapping", "hidden_size_per_layer_input",
            "index_topk", "logits_soft_cap", "moe_latent_size", "no_rope_layer_interval", "num_kv_shared_layers",
            "per_layer_config", "qk_layernorm", "rope_interleaved", "scale_attn_by_inverse_layer_idx", "scale_depth",
            "sparse_config", "swiglu_limit", "use_bidirectional_attention", "use_double_wide_mlp", "use_dynamic_ntk",
            "use_logn_attn", "use_parallel_residual", "use_qk_norm");
    /** Keys that change nothing if they are true or 1. */
    private static final List<String> ON = List.of("embedding_multiplier", "is_causal", "layer_norm_elementwise_affine",
            "logit_scale", "logits_scaling", "moe_layer_freq", "residual_multiplier", "rope_ratio",
            "scale_attn_weights", "scale_emb");

    private ForeignKeys() {}

    /** Call this after the family has read its keys. */
    static void refuse(HubConfig config) {
        List<String> found = new ArrayList<>();
        for (Map.Entry<String, JsonNode> entry : config.json().properties()) {
            String key = entry.getKey();
            JsonNode value = entry.getValue();
            if (value.isNull() || config.wasAsked(key)) { continue; }
            if (OFF.contains(key) && !is(value, 0) || ON.contains(key) && !is(value, 1)) {
                found.add(key + " is " + value);
            }
        }
        if (!found.isEmpty()) {
            throw config.refused(new IllegalArgumentException(String.join(", ", found) + ": Hone does not compute this"
                    + " for the family " + config.modelType() + ", expected a model without it"));
        }
    }

    private static boolean is(JsonNode value, int neutral) {
        if (value.isBoolean()) { return value.booleanValue() == (neutral == 1); }
        return value.isNumber() ? value.doubleValue() == neutral : value.isContainer() && value.isEmpty();
    }
}
