package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import tools.jackson.databind.JsonNode;

/**
 * Refuses the keys of {@code config.json} that a family has not read and that may change its computation. Published
 * files also have many keys about their origin, so the name of a key decides: it must have a word for a computation.
 * Keys for sizes and biases need no check, because the tensors in the files must fit.
 */
final class ForeignKeys {
    /** Words in the names of keys that describe a computation. */
    private static final Set<String> COMPUTATIONS = words("""
            act activation alibi altup attention attn bidirectional block cap capping causal clamp clip conv decay embed
            embedding embeddings eps epsilon expert experts factor ffn gate gated gating head kv layer layernorm layers
            limit logit logits logn loop loops mamba mask mlp moe multiplier mup nope norm normalize normalization ntk
            parallel pos position positional positions qk qkv query residual rmsnorm rope rotary routed router routing
            scalar scale scales scaling scoring shift sink sinks sliding softcap softcapping softmax sparse ssm swiglu
            temp temperature theta topk window yarn""");
    /** Words that make such a key one about initialisation, noise in training, kernels, or parts that do not run. */
    private static final Set<String> OTHER_TOPICS = words("""
            audio aux cache classifier dropout dtype flash fp32 fuse fused fusion image implementation init initializer
            jitter kernels loss mm mtp nextn pdrop pixel pooler sbert summary video vision""");
    /** The last words of keys for sizes, biases and token ids. */
    private static final Set<String> SIZES = words("bias dim heads id ids index out size");
    /**
     * Keys of published models that their own code ignores, that repeat other keys, or that belong to a part which the
     * backbone does not have.
     */
    private static final Set<String> LEFTOVERS = words(
            """
                    _sliding_window_pattern activation_function apply_query_key_layer_scaling attention_types attn_mode
                    block__name_mlp block_norm_eps dense_act_fn do_normalize dual_chunk_attention_config experts_per_token ff_factor
                    first_k_dense_replace full_attn_mod global_rope_theta hidden_act hidden_activation
                    hybrid_override_pattern is_gated_act layer_norm_eps layer_norm_epsilon layer_switch layer_types
                    local_rope_theta mamba_d_head max_position_embeddings max_window_layers mlp_only_layers mlp_type
                    moe_shared_expert_overlap multi_query mup_denominator n_layer n_positions n_routed_experts
                    n_shared_experts norm_eps norm_epsilon norm_topk_prob norm_type normalize_reward num_experts num_experts_per_tok
                    num_hidden_layers num_layers num_ln_in_parallel_attn num_logits_to_keep number_of_conv_states offset_alibi
                    order_of_interleaved_layers original_max_position_embeddings original_rope output_router_logits
                    parallel_attn partial_rotary_factor position_embedding_type reorder_and_upcast_attn
                    repad_logits_with_grad rescale_prenorm_residual rms_norm_eps role_embeddings rope_parameters rope_pct
                    rope_scaling rope_theta rotary_emb_base rotary_pct sinusoidal_pos_embds sliding_window
                    sliding_window_pattern sparse_prediction temperature tie_embedding top_k_experts use_embedding_sharing
                    use_gated_activation use_parallel_block use_parallel_embedding use_sliding_window value_head_prefix""");
    /** Keys that change nothing if they are false, 0 or empty, although their words say otherwise. */
    private static final Set<String> OFF = words("attention_chunk_size moe_latent_size window_size");
    /** Keys that change nothing only if they are true or 1. */
    private static final Set<String> ON = words("""
            embedding_multiplier is_causal layer_norm_elementwise_affine logit_scale logits_scaling moe_layer_freq
            residual_multiplier rms_norm rope_ratio scale_attn_weights scale_emb use_pos_enc use_rope""");
    /** The last words of keys that change nothing if they are 1. */
    private static final Set<String> FACTORS = words("factor scale");

    private ForeignKeys() {}

    private static Set<String> words(String text) { return Set.of(text.split("\\s+")); }

    /** Call this after the family has read its keys. */
    static void refuse(HubConfig config) {
        List<String> found = new ArrayList<>();
        for (Map.Entry<String, JsonNode> entry : config.json().properties()) {
            String key = entry.getKey();
            if (!entry.getValue().isNull() && !config.wasAsked(key) && changesComputation(key, entry.getValue())) {
                found.add(key + " is " + entry.getValue());
            }
        }
        if (!found.isEmpty()) {
            throw config.refused(new IllegalArgumentException(String.join(", ", found) + ": Hone does not compute this"
                    + " for the family " + config.modelType() + ". Expected a model without it; if the model's own"
                    + " code ignores a key, remove it"));
        }
    }

    private static boolean changesComputation(String key, JsonNode value) {
        if (ON.contains(key)) { return !is(value, 1); }
        if (is(value, 0) || LEFTOVERS.contains(key)) { return false; }
        List<String> words = List.of(key.toLowerCase(Locale.ROOT).split("_", -1));
        boolean neutral = FACTORS.contains(words.getLast()) && value.isNumber() && is(value, 1);
        return OFF.contains(key) || !neutral && !SIZES.contains(words.getLast())
                && !Collections.disjoint(words, COMPUTATIONS) && Collections.disjoint(words, OTHER_TOPICS);
    }

    private static boolean is(JsonNode value, int neutral) {
        if (value.isBoolean()) { return value.booleanValue() == (neutral == 1); }
        return value.isNumber() ? value.doubleValue() == neutral : value.isContainer() && value.isEmpty();
    }
}
