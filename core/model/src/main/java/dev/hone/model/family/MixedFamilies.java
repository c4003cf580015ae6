package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.LayerSpec;
import dev.hone.model.LayerSpec.Mixer;
import dev.hone.model.LayerSpec.SelfAttention;
import dev.hone.model.LayerSpec.Values;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Experts.Form;
import dev.hone.model.ModelSpec.HeadNorm;
import dev.hone.model.family.Families.Family;
import dev.hone.model.family.TensorNames.Experts;
import dev.hone.model.family.TensorNames.Inner;
import dev.hone.model.family.TensorNames.Layer;
import dev.hone.model.family.TensorNames.Norms;
import dev.hone.tensor.autograd.Activation;
import tools.jackson.databind.JsonNode;

/** The families whose layers are described one by one, as a {@link ModelSpec.Architecture.Mixed} stack. */
final class MixedFamilies {
    private static final String TYPES = "layer_types";
    private static final String FULL = "full_attention";
    private static final String LINEAR = "linear_attention";
    private static final Inner NO_SHARED = new Inner(List.of(), "");

    static final TensorNames QWEN = TensorNames.LLAMA.with(layer -> layer.stateMixer("linear_attn."));
    static final TensorNames QWEN_NEXT = TensorNames.QWEN_MOE.with(layer -> layer.stateMixer("linear_attn."));
    static final TensorNames QWEN_MOE = QWEN.with(Experts.stacked("mlp.gate", "mlp.",
            QWEN_NEXT.layer().inner().experts().orElseThrow().shared(), "mlp.shared_expert_gate"),
            ExpertLayout.STACKED);
    static final TensorNames GPT_OSS = TensorNames.LLAMA.with(Experts.stacked("mlp.router", "mlp.", NO_SHARED, ""),
            ExpertLayout.TRANSPOSED);
    static final TensorNames LFM2 = TensorNames.decoder("model.", "embed_tokens", "embedding_norm", TensorNames.HEAD,
            new Layer("layers.%d.", Norms.before("operator_norm"), QWEN.layer().projections(),
                    List.of("self_attn.q_layernorm", "self_attn.k_layernorm"), "self_attn.out_proj",
                    Norms.before("ffn_norm"),
                    new Inner(List.of("feed_forward.w1", "feed_forward.w3"), "feed_forward.w2"), "conv."));
    static final TensorNames NEMOTRON = TensorNames.decoder("model.", "embeddings", "norm_f", TensorNames.HEAD,
            new Layer("layers.%d.", Norms.before("norm"), List.of("mixer.q_proj", "mixer.k_proj", "mixer.v_proj"),
                    List.of(), "mixer.o_proj", Norms.before("norm"), new Inner("mixer.up_proj", "mixer.down_proj"),
                    "mixer."))
            .with(new Experts("mixer.gate", new Inner("mixer.experts.%d.up_proj", "mixer.experts.%d.down_proj"),
                    new Inner("mixer.shared_experts.up_proj", "mixer.shared_experts.down_proj"), ""),
                    ExpertLayout.SEPARATE);

    private MixedFamilies() {}

    private static void stack(SpecBuilder spec, IntFunction<Mixer> mixer) {
        spec.architecture = new ModelSpec.Architecture.Mixed(layers(spec, mixer), false, Optional.empty(),
                Optional.empty());
    }

    private static List<LayerSpec> layers(SpecBuilder spec, IntFunction<Mixer> mixer) {
        return spec.each(
                layer -> new LayerSpec(Optional.of(mixer.apply(layer)), hasExperts(spec, layer) ? 0 : spec.width));
    }

    private static boolean hasExperts(SpecBuilder spec, int layer) {
        return spec.experts.filter(experts -> experts.layers().get(layer)).isPresent();
    }

    private static SelfAttention attention(SpecBuilder spec, int layer) {
        return new SelfAttention(spec.keyHeads, spec.headSize, false, Values.PROJECTED, layer, Optional.empty());
    }

    private static int divisor(HubConfig config, String key, int usual, int of) {
        int found = config.count(key, usual);
        if (of % found != 0) { throw config.wrong(key, found, "a divisor of the " + of + " heads"); }
        return found;
    }

    /**
     * Qwen 3.5 and Qwen3-Next.
     *
     * @param interleaved see {@link LayerSpec.DeltaRule}
     */
    static void qwen(SpecBuilder spec, boolean interleaved) {
        spec.config.requireOneOf("output_gate_type", "silu", "swish");
        spec.rotary(0.25);
        spec.architecture = new ModelSpec.Architecture.Mixed(qwenLayers(spec, interleaved, Optional.empty()), false,
                Optional.empty(), Optional.empty());
    }

    /** The delta rule mixed with gated attention. */
    static List<LayerSpec> qwenLayers(SpecBuilder spec, boolean interleaved, Optional<LayerSpec.Indexer> indexer) {
        HubConfig config = spec.config;
        config.requireFlag("attn_output_gate", true);
        config.requireOneOf("hidden_act", "silu"); // also the activation of the convolution
        spec.bias = config.flag("attention_bias", false);
        spec.outputBias = spec.bias;
        spec.headNorm = HeadNorm.EACH;
        spec.normConstant = 1;
        int heads = config.count("linear_num_value_heads", 32);
        Mixer rule = new LayerSpec.DeltaRule(divisor(config, "linear_num_key_heads", 16, heads), heads,
                config.count("linear_key_head_dim", 128), config.count("linear_value_head_dim", 128),
                config.count("linear_conv_kernel_dim", 4), interleaved,
                config.text("output_gate_type").orElse("").equals("sigmoid"));
        int interval = config.count("full_attention_interval", 4);
        List<String> kinds = spec.kinds(TYPES, layer -> (layer + 1) % interval == 0 ? FULL : LINEAR);
        return layers(spec,
                layer -> switch (indexer.isPresent()
                        ? kinds.get(layer).replace("indexed_", "full_")
                        : kinds.get(layer)) {
                    case FULL -> new SelfAttention(spec.keyHeads, spec.headSize, true, Values.PROJECTED, layer,
                            Optional.empty(), false, indexer);
                    case LINEAR -> rule;
                    default -> throw config.wrong(TYPES, kinds.get(layer), FULL + " or " + LINEAR);
                });
    }

    static void ministral3(SpecBuilder spec) {
        HubConfig config = spec.config;
        double beta = config.ropeParameter("llama_4_scaling_beta", 0);
        Optional<LayerSpec.QueryScale> scale = beta == 0
                ? Optional.empty()
                : Optional.of(new LayerSpec.QueryScale(beta,
                        (int) config.ropeParameter("original_max_position_embeddings", spec.positions)));
        spec.rotary();
        spec.epsilon = 1e-5;
        spec.windows = spec.everywhere(config.count("sliding_window", 0));
        stack(spec, layer -> new SelfAttention(spec.keyHeads, spec.headSize, false, Values.PROJECTED, layer, scale));
    }

    static void gptOss(SpecBuilder spec) {
        HubConfig config = spec.config;
        spec.rotary().biased(config.flag("attention_bias", true));
        spec.innerBias = true;
        spec.sinks = true;
        spec.epsilon = 1e-5;
        spec.windows(layer -> layer % 2 == 0 ? spec.window() : 0);
        spec.experts = Optional.of(new ModelSpec.Experts(config.count("num_local_experts"),
                config.count("num_experts_per_tok", 4), spec.width, true, 0, spec.everywhere(true),
                config.number("router_aux_loss_coef", 0.001), Optional.empty(),
                new Form.Clamped(config.positive("swiglu_limit", 7), config.positive("swiglu_alpha", 1.702))));
        stack(spec, layer -> attention(spec, layer));
    }

    static void lfm2(SpecBuilder spec) {
        HubConfig config = spec.config;
        config.requireFlag("block_use_swiglu", true);
        spec.rotary();
        spec.headNorm = HeadNorm.EACH;
        spec.epsilon = 1e-5;
        spec.tiedHead = config.flag("tie_embedding", true) && config.flag("tie_word_embeddings", true);
        spec.width = config.count("block_ff_dim", spec.width);
        int multiple = config.count("block_multiple_of", 256);
        double multiplier = config.positive("block_ffn_dim_multiplier", 1);
        if (config.flag("block_auto_adjust_ff_dim", true)) {
            spec.width = 2 * spec.width / 3;
            if (!config.json().path("block_ffn_dim_multiplier").isNull()) {
                spec.width = Math.ceilDiv((int) (multiplier * spec.width), multiple) * multiple;
            }
        }
        List<Integer> full = config.numbers("full_attn_idxs");
        boolean listed = config.json().hasNonNull("full_attn_idxs");
        List<String> kinds = spec.kinds(TYPES, layer -> !listed || full.contains(layer) ? FULL : "conv");
        Mixer convolution = new LayerSpec.GatedConvolution(config.count("conv_L_cache", 3),
                config.flag("conv_bias", false));
        stack(spec, layer -> switch (kinds.get(layer)) {
            case FULL -> attention(spec, layer);
            case "conv" -> convolution;
            default -> throw config.wrong(TYPES, kinds.get(layer), FULL + " or conv");
        });
    }

    /** Nemotron-H and Nemotron 3. Each layer has one part, and attention has no positions. */
    static void nemotron(SpecBuilder spec) {
        HubConfig config = spec.config;
        config.requireOneOf("mamba_hidden_act", "silu");
        Stream.of("attention_bias", "mlp_bias").forEach(key -> config.requireFlag(key, false));
        spec.plainInner(Activation.SQUARED_RELU);
        spec.epsilon = 1e-5;
        spec.dropout = new ModelSpec.Dropout(0, spec.dropout.attention(), 0);
        String pattern = config.text("hybrid_override_pattern").orElse("");
        String key = config.named("layers_block_type", TYPES);
        if (config.texts(key).isEmpty() && pattern.length() != spec.layers) {
            throw config.wrong("hybrid_override_pattern", "\"" + pattern + "\"",
                    spec.layers + " letters, one per layer");
        }
        List<String> kinds = spec.kinds(key, layer -> pattern.substring(layer, layer + 1));
        IntPredicate sparse = layer -> List.of("moe", "E").contains(kinds.get(layer));
        config.optionalNumber("routed_scaling_factor"); // also in files without experts
        if (IntStream.range(0, spec.layers).anyMatch(sparse)) {
            spec.groupedExperts(config.count("moe_shared_expert_intermediate_size", 7688), sparse,
                    new ModelSpec.Grouped(1, 1, 1),
                    config.optionalCount("moe_latent_size").<Form>map(Form.Latent::new).orElse(new Form.Plain()));
        }
        int heads = config.count("mamba_num_heads", 128);
        double[] steps = stepLimits(config);
        Mixer mamba = new LayerSpec.Mamba(divisor(config, config.named("mamba_n_groups", "n_groups"), 8, heads), heads,
                config.count("ssm_state_size", 128), config.count("mamba_head_dim", 64),
                config.count(config.named("mamba_d_conv", "conv_kernel"), 4), config.flag("use_bias", false),
                config.flag(config.named("mamba_conv_bias", "use_conv_bias"), true), steps[0], steps[1]);
        spec.architecture = new ModelSpec.Architecture.Mixed(spec.each(layer -> switch (kinds.get(layer)) {
            case LINEAR, "mamba", "M" -> new LayerSpec(Optional.of(mamba), 0);
            case FULL, "attention", "*" -> new LayerSpec(Optional.of(attention(spec, layer)), 0);
            case "mlp", "-" -> new LayerSpec(Optional.empty(), spec.width);
            case "moe", "E" -> new LayerSpec(Optional.empty(), 0);
            default -> throw config.wrong(key, kinds.get(layer), LINEAR + ", " + FULL + ", mlp or moe");
        }), false, Optional.empty(), Optional.empty());
    }

    /** The limits of Mamba's time step. transformers writes an infinite one as an object. */
    private static double[] stepLimits(HubConfig config) {
        JsonNode limits = config.json().path(config.named("mamba_dt_limit", "time_step_limit"));
        return new double[]{limits.path(0).isNumber() ? limits.path(0).doubleValue() : 0,
                limits.path(1).isNumber() ? limits.path(1).doubleValue() : Double.POSITIVE_INFINITY};
    }

    /** Granite 4. Its dense network is the shared expert if the model has experts. */
    static Family granite(HubConfig config) {
        Inner shared = new Inner("shared_mlp.input_linear", "shared_mlp.output_linear");
        TensorNames names = TensorNames.LLAMA.with(layer -> layer.inner(shared).stateMixer("mamba.")).with(
                Experts.stacked("block_sparse_moe.router.layer", "block_sparse_moe.", shared, ""),
                ExpertLayout.GRANITE);
        return Families.decoder("GraniteMoeHybrid", names, MixedFamilies::granite);
    }

    private static void granite(SpecBuilder spec) {
        HubConfig config = spec.config;
        config.requireOneOf("hidden_act", "silu");
        config.requireOneOf("normalization_function", "rmsnorm");
        config.requireOneOf("position_embedding_type", "rope", "nope");
        Families.granite(spec);
        if (config.text("position_embedding_type").filter("rope"::equals).isPresent()) { spec.rotary(); }
        spec.bias = config.flag("attention_bias", false);
        spec.outputBias = spec.bias;
        int shared = config.count("shared_intermediate_size", 1024);
        int experts = config.wholeNumber("num_local_experts", 8);
        if (experts > 0) {
            spec.experts = Optional
                    .of(new ModelSpec.Experts(experts, config.count("num_experts_per_tok", 2), spec.width,
                            true, shared, spec.everywhere(true), config.number("router_aux_loss_coef", 0.001),
                            Optional.empty()));
        }
        spec.width = shared;
        int inner = config.count("mamba_expand", 2) * spec.hidden;
        int heads = config.count("mamba_n_heads", 128);
        if (inner % heads != 0) {
            throw config.wrong("mamba_n_heads", heads, "a divisor of mamba_expand · hidden_size, " + inner);
        }
        double[] steps = stepLimits(config);
        Mixer mamba = new LayerSpec.Mamba(divisor(config, "mamba_n_groups", 1, heads), heads,
                config.count("mamba_d_state", 256), inner / heads, config.count("mamba_d_conv", 4),
                config.flag("mamba_proj_bias", false), config.flag("mamba_conv_bias", true), steps[0], steps[1]);
        List<String> kinds = spec.kinds(TYPES, layer -> LINEAR);
        stack(spec, layer -> switch (kinds.get(layer)) {
            case LINEAR, "mamba" -> mamba;
            case FULL, "attention" -> attention(spec, layer);
            default -> throw config.wrong(TYPES, kinds.get(layer), FULL + " or " + LINEAR);
        });
    }

    /** Gemma 4. The files may have keys and values of layers that share those of an earlier one. */
    static Family gemma4(HubConfig config, String label) {
        TensorNames names = TensorNames.GEMMA;
        if (config.flag("enable_moe_block", false)) {
            names = names.with(layer -> layer.norms(layer.attention(), Norms.after("post_feedforward_layernorm")))
                    .with(Experts.stacked("router.proj", "", NO_SHARED, ""), ExpertLayout.STACKED);
        }
        List<String> unused = new ArrayList<>();
        for (int layer = firstSharing(config); layer < config.count("num_hidden_layers"); layer++) {
            for (String module : List.of("k_proj.", "v_proj.", "k_norm.")) {
                unused.add(names.layer().prefix().formatted(layer) + "self_attn." + module);
            }
        }
        return Families.decoder(label, names.keeping(unused), MixedFamilies::gemma4);
    }

    private static int firstSharing(HubConfig config) {
        int layers = config.count("num_hidden_layers");
        int sharing = config.wholeNumber("num_kv_shared_layers", 0);
        if (sharing >= layers) {
            throw config.wrong("num_kv_shared_layers", sharing, "fewer than the " + layers + " layers");
        }
        return layers - sharing;
    }

    private static void gemma4(SpecBuilder spec) {
        HubConfig config = spec.config;
        config.requireOneOf("use_bidirectional_attention", "vision");
        spec.activation = spec.activation(Activation.GELU_TANH);
        spec.bias = config.flag("attention_bias", false);
        spec.outputBias = spec.bias;
        spec.headNorm = HeadNorm.EACH;
        spec.tiedHead = config.flag("tie_word_embeddings", true);
        spec.embeddingFactor = Math.sqrt(spec.hidden);
        spec.scoreFactor = 1;
        spec.logitCap = config.number("final_logit_softcapping", 0);
        spec.windows(layer -> (layer + 1) % 6 == 0 ? 0 : spec.window());
        spec.windows = spec.each(layer -> layer + 1 == spec.layers ? Integer.valueOf(0) : spec.windows.get(layer));
        if (config.flag("enable_moe_block", false)) {
            spec.experts = Optional.of(new ModelSpec.Experts(config.count("num_experts"), config.count("top_k_experts"),
                    config.count("moe_intermediate_size"), true, 0, spec.everywhere(true), 0, Optional.empty(),
                    new Form.Parallel()));
        }
        List<SelfAttention> attention = spec.each(layer -> gemmaAttention(spec, layer));
        spec.ropes = spec
                .each(layer -> Optional.of(config.rope(spec.windows.get(layer) == 0 ? FULL : "sliding_attention",
                        attention.get(layer).headSize(), spec.positions, 1)));
        int wideFrom = config.flag("use_double_wide_mlp", false) ? firstSharing(config) : spec.layers;
        spec.architecture = new ModelSpec.Architecture.Mixed(
                spec.each(layer -> new LayerSpec(Optional.of(attention.get(layer)),
                        layer >= wideFrom ? 2 * spec.width : spec.width)),
                true, layerInputs(config), Optional.empty());
    }

    private static SelfAttention gemmaAttention(SpecBuilder spec, int layer) {
        HubConfig config = spec.config;
        boolean full = spec.windows.get(layer) == 0;
        boolean keysAreValues = config.flag("attention_k_eq_v", false) && full;
        int source = layer < firstSharing(config)
                ? layer
                : spec.windows.subList(0, firstSharing(config)).lastIndexOf(spec.windows.get(layer));
        if (source < 0) {
            throw config.wrong("num_kv_shared_layers", spec.layers - firstSharing(config),
                    "few enough to leave a layer of each type with its own keys");
        }
        int headSize = full ? config.count("global_head_dim", 512) : spec.headSize;
        int keyHeads = keysAreValues ? config.count("num_global_key_value_heads", spec.keyHeads) : spec.keyHeads;
        Optional<List<HubConfig>> listed = config.perLayer(spec.layers, "head_dim", "num_key_value_heads");
        if (listed.isPresent()) {
            headSize = listed.get().get(source).count("head_dim", spec.headSize);
            keyHeads = listed.get().get(source).count("num_key_value_heads", spec.keyHeads);
        }
        if (spec.heads % keyHeads != 0) {
            throw config.wrong("the number of key heads in layer " + layer, keyHeads,
                    "a divisor of num_attention_heads " + spec.heads);
        }
        return new SelfAttention(keyHeads, headSize, false, keysAreValues ? Values.NORMALISED_KEYS : Values.NORMALISED,
                source, Optional.empty(), full, Optional.empty());
    }

    private static Optional<ModelSpec.LayerInputs> layerInputs(HubConfig config) {
        int size = config.wholeNumber("hidden_size_per_layer_input", 0);
        int rows = config.wholeNumber("vocab_size_per_layer_input", config.count("vocab_size"));
        if (size > 0 && rows < config.count("vocab_size")) {
            throw config.wrong("vocab_size_per_layer_input", rows, "at least vocab_size");
        }
        return size == 0 ? Optional.empty() : Optional.of(new ModelSpec.LayerInputs(rows, size));
    }
}
