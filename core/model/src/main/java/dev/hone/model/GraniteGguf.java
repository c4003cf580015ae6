package dev.hone.model;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Granite's four scales and its Mamba-2 layers in GGUF files. Keys have no prefix of an architecture here. */
final class GraniteGguf {
    /** For Granite, llama.cpp reads this key as the switch of rotary positions. */
    private static final String ROTARY = "rope.scaling.finetuned";
    private static final Pattern MATRIX_IN_FILE = Pattern.compile(".*\\.mamba\\.(A_log|D|norm\\.weight)");

    private GraniteGguf() {}

    /** Whether all layers have attention with rotary positions, and none has experts. */
    static boolean isPlain(ModelSpec spec) {
        return mamba(spec).isEmpty() && spec.feedForward().experts().isEmpty() && GgufRope.of(spec).isPresent();
    }

    private static Optional<LayerSpec.Mamba> mamba(ModelSpec spec) {
        return spec.layers().stream().flatMap(layer -> layer.mixer().stream()).filter(LayerSpec.Mamba.class::isInstance)
                .map(LayerSpec.Mamba.class::cast).findFirst();
    }

    /** Whether a vector of the model has one row for each head or group in the file. */
    static boolean isMatrixInFile(String name) { return MATRIX_IN_FILE.matcher(name).matches(); }

    static long[] matrix(String name, long values, HubConfig config) {
        long rows = name.endsWith(".weight") ? config.count("mamba_n_groups", 1) : values;
        return new long[]{rows, values / rows};
    }

    static void scaleKeys(ModelSpec spec, BiConsumer<String, Object> put) {
        put.accept("attention.scale", (float) spec.attention().scores().factor());
        put.accept("embedding_scale", (float) spec.multipliers().embedding());
        put.accept("residual_scale", (float) spec.multipliers().residual());
        put.accept("logit_scale", (float) (1 / spec.multipliers().logits()));
    }

    static void scaleConfig(ObjectNode config, Function<String, JsonNode> key, int headSize) {
        config.put("attention_multiplier", scale(key.apply("attention.scale"), 1 / Math.sqrt(headSize)))
                .put("embedding_multiplier", scale(key.apply("embedding_scale"), 1))
                .put("residual_multiplier", scale(key.apply("residual_scale"), 1))
                .put("logits_scaling", scale(key.apply("logit_scale"), 1));
    }

    /** In llama.cpp, 0 is the same as a missing scale. */
    private static double scale(JsonNode value, double usual) {
        return value.asDouble(0) == 0 ? usual : value.asDouble(0);
    }

    static void requireRotary(Function<String, JsonNode> key) {
        if (!key.apply(ROTARY).asBoolean(true)) {
            throw new ModelException("granite." + ROTARY + " is false in the file, expected a model with rotary"
                    + " positions: use the model's safetensors release");
        }
    }

    static void hybridKeys(ModelSpec spec, BiConsumer<String, Object> put) {
        LayerSpec.Mamba mamba = mamba(spec)
                .orElseThrow(() -> new ModelException("Hone exports a Granite 4 without Mamba"
                        + " layers only if it has rotary positions and no experts: use the model's folder instead"));
        int inner = mamba.heads() * mamba.headSize();
        if (inner != 2 * spec.size().hidden()) {
            throw new ModelException("mamba_expand is " + inner / spec.size().hidden() + ", expected 2: llama.cpp"
                    + " requires this");
        }
        put.accept("ssm.conv_kernel", mamba.taps());
        put.accept("ssm.state_size", mamba.stateSize());
        put.accept("ssm.group_count", mamba.groups());
        put.accept("ssm.time_step_rank", mamba.heads());
        put.accept("ssm.inner_size", inner);
        put.accept(ROTARY, GgufRope.of(spec).isPresent());
        spec.feedForward().experts().ifPresent(experts -> put.accept("feed_forward_length", experts.width()));
    }

    static void hybridConfig(ObjectNode config, Function<String, JsonNode> key, Set<String> tensors) {
        int inner = key.apply("ssm.inner_size").asInt(0);
        int heads = key.apply("ssm.time_step_rank").asInt(0);
        config.put("mamba_d_conv", key.apply("ssm.conv_kernel").asInt(0))
                .put("mamba_d_state", key.apply("ssm.state_size").asInt(0))
                .put("mamba_n_groups", key.apply("ssm.group_count").asInt(0))
                .put("mamba_n_heads", heads).put("mamba_d_head", inner / Math.max(1, heads))
                .put("mamba_expand", inner / Math.max(1, config.path("hidden_size").asInt(1)))
                .put("mamba_conv_bias", tensors.stream().anyMatch(name -> name.endsWith(".ssm_conv1d.bias")))
                .put("position_embedding_type", key.apply(ROTARY).asBoolean(true) ? "rope" : "nope");
        if (!config.has("num_local_experts")) {
            config.put("num_local_experts", 0).put("num_experts_per_tok", 0)
                    .set("shared_intermediate_size", config.get("intermediate_size"));
        }
    }
}
