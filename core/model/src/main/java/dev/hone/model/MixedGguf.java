package dev.hone.model;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What the GGUF files of mixed stacks have beyond the keys and tensors that all architectures share. */
enum MixedGguf {
    QWEN35, LFM2, GEMMA4, GRANITE;

    private static final String KEY_HEADS = "attention.head_count_kv";
    private static final String RECURRENT = "attention.recurrent_layers";
    private static final String FULL = "full_attention";

    /**
     * The axis of size 1 that a Hugging Face tensor has and GGUF omits; -1 if there is none. Convolutions are
     * [C, 1, W], and the gate of a shared expert is [1, D].
     */
    static int omittedAxis(String name) {
        if (name.endsWith(".conv1d.weight") || name.endsWith(".conv.weight")) { return 1; }
        return name.endsWith(".shared_expert_gate.weight") ? 0 : -1;
    }

    /** Converts the values of a tensor with its Hugging Face name. For A_log, GGUF stores −exp(A_log). */
    Tensor changed(String name, Tensor values, HubConfig config, boolean toFile) {
        Tensor converted = this == QWEN35 ? qwen(name, values, config, toFile) : values;
        if (name.endsWith(".A_log")) { converted = toFile ? converted.exp().neg() : converted.neg().log(); }
        if (omittedAxis(name) < 0 && !GraniteGguf.isMatrixInFile(name)) { return converted; }
        return converted.reshape(toFile
                ? GgufArchitecture.shapeInFile(name, converted.shape(), config)
                : GgufArchitecture.shapeInFolder(name, converted.shape()));
    }

    /** GGUF stores the norms' factors, and orders the value heads so that the key heads repeat. */
    private static Tensor qwen(String name, Tensor values, HubConfig config, boolean toFile) {
        if (name.endsWith("norm.weight")) {
            return name.contains(".linear_attn.") ? values : values.add(toFile ? 1 : -1);
        }
        if (!name.contains(".linear_attn.")) { return values; }
        long keyHeads = config.count("linear_num_key_heads");
        long each = config.count("linear_num_value_heads") / keyHeads;
        boolean joined = name.contains("in_proj_qkv") || name.contains("conv1d");
        long first = joined ? 2 * keyHeads * config.count("linear_key_head_dim") : 0;
        int axis = name.contains("out_proj") ? 1 : 0;
        Tensor rows = values.transpose(0, axis);
        Tensor heads = rows.narrow(0, first, rows.size(0) - first);
        Tensor moved = heads.reshape(toFile ? keyHeads : each, toFile ? each : keyHeads, -1).transpose(0, 1)
                .reshape(heads.shape());
        return Tensors.cat(List.of(rows.narrow(0, 0, first), moved), 0).transpose(0, axis).contiguous();
    }

    /** Adds the keys of this architecture, without its prefix. */
    void keys(ModelSpec spec, BiConsumer<String, Object> put) {
        ModelSpec.Architecture.Mixed mixed = (ModelSpec.Architecture.Mixed) spec.architecture();
        List<LayerSpec.Mixer> mixers = mixed.layers().stream().map(layer -> layer.mixer().orElseThrow()).toList();
        List<Integer> keyHeads = mixers.stream()
                .map(mixer -> mixer instanceof LayerSpec.SelfAttention attention ? attention.keyHeads() : 0).toList();
        if (keyHeads.stream().allMatch(heads -> heads == 0)) {
            throw new ModelException("Hone does not export a model without attention as GGUF: convert its folder with"
                    + " convert_hf_to_gguf.py of llama.cpp");
        }
        for (LayerSpec.Mixer mixer : mixers) {
            if (mixer instanceof LayerSpec.GatedConvolution convolution) {
                put.accept("shortconv.l_cache", convolution.taps());
            }
            if (mixer instanceof LayerSpec.DeltaRule rule) { deltaKeys(rule, put); }
        }
        if (this == QWEN35) {
            int pairs = spec.attention().ropes().getFirst().orElseThrow().columns() / 2;
            put.accept("full_attention_interval", keyHeads.indexOf(spec.attention().keyHeads()) + 1);
            put.accept("rope.dimension_sections", List.of((pairs + 2) / 3, (pairs + 1) / 3, pairs / 3, 0));
        } else {
            put.accept(KEY_HEADS, keyHeads);
        }
        if (this == GRANITE) { GraniteGguf.hybridKeys(spec, put); }
        if (this == GEMMA4) { gemmaKeys(spec, mixed, put); }
    }

    private static void deltaKeys(LayerSpec.DeltaRule rule, BiConsumer<String, Object> put) {
        if (rule.keySize() != rule.valueSize()) {
            throw new ModelException("linear_key_head_dim is " + rule.keySize() + ", expected linear_value_head_dim "
                    + rule.valueSize() + ": llama.cpp requires this");
        }
        put.accept("ssm.conv_kernel", rule.taps());
        put.accept("ssm.state_size", rule.keySize());
        put.accept("ssm.group_count", rule.keyHeads());
        put.accept("ssm.time_step_rank", rule.heads());
        put.accept("ssm.inner_size", rule.heads() * rule.valueSize());
    }

    private static void gemmaKeys(ModelSpec spec, ModelSpec.Architecture.Mixed mixed, BiConsumer<String, Object> put) {
        List<Integer> windows = spec.attention().windows();
        int shared = 0;
        for (int layer = 0; layer < windows.size(); layer++) {
            LayerSpec.SelfAttention attention = (LayerSpec.SelfAttention) mixed.layers().get(layer).mixer()
                    .orElseThrow();
            String ending = windows.get(layer) == 0 ? "" : "_swa";
            for (String key : List.of("attention.key_length", "attention.value_length", "rope.dimension_count")) {
                put.accept(key + ending, attention.headSize());
            }
            put.accept("rope.freq_base" + ending, (float) spec.attention().ropes().get(layer).orElseThrow().base());
            shared += attention.source() == layer ? 0 : 1;
        }
        put.accept("feed_forward_length", mixed.layers().stream().map(LayerSpec::width).toList());
        put.accept("attention.sliding_window_pattern", windows.stream().map(window -> window > 0).toList());
        put.accept("attention.shared_kv_layers", shared);
        put.accept("embedding_length_per_layer_input", mixed.inputs().map(ModelSpec.LayerInputs::size).orElse(0));
    }

    /**
     * Completes a configuration that has the keys of all architectures.
     *
     * @param key returns a GGUF key by its name without the prefix
     * @param divisors reads the divisors of the rotary frequencies
     */
    void config(ObjectNode config, Function<String, JsonNode> key, Set<String> tensors,
            Supplier<List<Double>> divisors) {
        switch (this) {
            case QWEN35 -> {
                int heads = Math.max(1, key.apply("ssm.time_step_rank").asInt(1));
                config.put("linear_conv_kernel_dim", key.apply("ssm.conv_kernel").asInt(0))
                        .put("linear_key_head_dim", key.apply("ssm.state_size").asInt(0))
                        .put("linear_num_key_heads", key.apply("ssm.group_count").asInt(0))
                        .put("linear_num_value_heads", heads)
                        .put("linear_value_head_dim", key.apply("ssm.inner_size").asInt(0) / heads)
                        .put("full_attention_interval", key.apply("full_attention_interval").asInt(4))
                        .put("partial_rotary_factor", 1.0);
                for (JsonNode recurrent : key.apply(RECURRENT)) {
                    config.withArrayProperty("layer_types").add(recurrent.asBoolean(false) ? "linear_attention" : FULL);
                }
            }
            case LFM2 -> {
                layerTypes(config, key, "conv");
                config.put("conv_L_cache", key.apply("shortconv.l_cache").asInt(3))
                        .put("block_auto_adjust_ff_dim", false).set("norm_eps", config.get("rms_norm_eps"));
            }
            case GEMMA4 -> gemmaConfig(config, key, tensors, divisors.get());
            case GRANITE -> {
                layerTypes(config, key, "linear_attention");
                GraniteGguf.hybridConfig(config, key, tensors);
            }
        }
    }

    /** @param other the type of the layers without key heads */
    private static void layerTypes(ObjectNode config, Function<String, JsonNode> key, String other) {
        ArrayNode kinds = config.putArray("layer_types");
        key.apply(KEY_HEADS).forEach(heads -> kinds.add(heads.asInt(0) == 0 ? other : FULL));
        config.put("num_key_value_heads",
                key.apply(KEY_HEADS).valueStream().mapToInt(heads -> heads.asInt(0)).max().orElse(0));
    }

    private static void gemmaConfig(ObjectNode config, Function<String, JsonNode> key, Set<String> tensors,
            List<Double> divisors) {
        List<Boolean> slides = key.apply("attention.sliding_window_pattern").valueStream()
                .map(each -> each.asBoolean(false)).toList();
        ArrayNode kinds = config.putArray("layer_types");
        slides.forEach(sliding -> kinds.add(sliding ? "sliding_attention" : FULL));
        int full = slides.indexOf(false);
        JsonNode widths = key.apply("feed_forward_length");
        config.put("global_head_dim", key.apply("attention.key_length").asInt(0))
                .put("head_dim", key.apply("attention.key_length_swa").asInt(0))
                .put("num_key_value_heads", ofLayer(key.apply(KEY_HEADS), slides.indexOf(true)))
                .put("num_global_key_value_heads", ofLayer(key.apply(KEY_HEADS), full))
                .put("attention_k_eq_v", !tensors.contains("blk." + full + ".attn_v.weight"))
                .put("intermediate_size", ofLayer(widths, 0))
                .put("use_double_wide_mlp", ofLayer(widths, slides.size() - 1) != ofLayer(widths, 0))
                .put("num_kv_shared_layers", key.apply("attention.shared_kv_layers").asInt(0))
                .put("hidden_size_per_layer_input", key.apply("embedding_length_per_layer_input").asInt(0))
                .put("vocab_size_per_layer_input", config.path("vocab_size").asInt(0));
        double rotated = divisors.stream().filter(divisor -> divisor < Math.sqrt(GgufRope.UNROTATED)).count();
        ObjectNode ropes = config.putObject("rope_parameters");
        ropes.putObject(FULL).put("rope_type", "proportional").put("partial_rotary_factor", rotated / divisors.size())
                .set("rope_theta", config.remove("rope_theta"));
        ropes.putObject("sliding_attention").put("rope_type", "default").set("rope_theta",
                config.remove("rope_local_base_freq"));
    }

    /** A key has one number, or one for each layer. */
    static int ofLayer(JsonNode value, int layer) { return (value.isArray() ? value.path(layer) : value).asInt(0); }
}
