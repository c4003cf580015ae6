package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.model.ModelSpec.Dropout;
import dev.hone.model.ModelSpec.HeadNorm;
import dev.hone.model.ModelSpec.Memory;
import dev.hone.model.RopeSpec;
import dev.hone.tensor.autograd.Activation;

/**
 * The supported model families. Each entry defines how a family's configuration differs from the defaults in
 * {@link SpecBuilder}, and the names of its tensors. To add a family, add an entry here, and a {@link TensorNames}
 * constant if no existing one fits.
 */
public final class Families {
    private static final int ENDLESS = 1 << 20;
    private static final Map<String, Function<HubConfig, Family>> DECODERS = new TreeMap<>(Map.ofEntries(
            decoder("llama", "Llama", TensorNames.LLAMA, Families::llama),
            decoder("mistral", "Mistral", TensorNames.LLAMA, spec -> {
                spec.rotary();
                int window = spec.config.optionalCount("sliding_window").orElse(0);
                spec.windows(layer -> window);
            }),
            decoder("qwen2", "Qwen2", TensorNames.LLAMA, Families::qwen2),
            decoder("qwen3", "Qwen3", TensorNames.LLAMA, Families::qwen3),
            decoder("mixtral", "Mixtral", TensorNames.MIXTRAL, spec -> {
                spec.rotary();
                spec.experts("intermediate_size", true);
                int window = spec.config.optionalCount("sliding_window").orElse(0);
                spec.windows(layer -> window);
            }),
            decoder("qwen2_moe", "Qwen2Moe", TensorNames.QWEN_MOE, spec -> {
                qwen(spec);
                spec.bias = spec.config.flag("qkv_bias", true);
                spec.experts("moe_intermediate_size", false);
            }),
            decoder("qwen3_moe", "Qwen3Moe", TensorNames.QWEN_MOE, spec -> {
                qwen(spec);
                spec.headNorm = HeadNorm.EACH;
                spec.experts("moe_intermediate_size", false);
            }),
            decoder("olmoe", "Olmoe", TensorNames.QWEN_MOE, spec -> {
                llama(spec);
                spec.headNorm = HeadNorm.ALL;
                spec.experts("intermediate_size", false);
            }),
            decoder("smollm3", "SmolLM3", TensorNames.LLAMA, spec -> {
                qwen(spec);
                int every = spec.config.count("no_rope_layer_interval", 4);
                List<Integer> with = spec.config.numbers("no_rope_layers");
                spec.ropes = spec.each(layer -> (with.isEmpty() ? (layer + 1) % every != 0 : with.get(layer) != 0)
                        ? spec.ropes.get(layer)
                        : Optional.empty());
            }),
            decoder("internlm3", "InternLM3", TensorNames.LLAMA, spec -> {
                llama(spec);
                spec.bias = spec.config.flag("qkv_bias", spec.bias);
                spec.outputBias = spec.config.flag("bias", spec.outputBias);
                spec.innerBias = spec.config.flag("bias", spec.innerBias);
            }),
            decoder("granite", "Granite", TensorNames.LLAMA, spec -> {
                llama(spec);
                granite(spec);
            }),
            decoder("olmo2", "Olmo2", TensorNames.OLMO2, spec -> {
                llama(spec);
                spec.headNorm = HeadNorm.ALL;
            }),
            decoder("gemma", "Gemma", TensorNames.LLAMA, spec -> {
                gemma(spec);
                spec.rotary();
                spec.scoreFactor = 1 / Math.sqrt(spec.headSize);
            }),
            decoder("gemma2", "Gemma2", TensorNames.GEMMA, spec -> {
                gemma(spec);
                spec.rotary();
                boolean uncapped = spec.config.json().path("attn_logit_softcapping").isNull();
                spec.scoreCap = uncapped ? 0 : spec.config.positive("attn_logit_softcapping", 50);
                spec.windows(layer -> layer % 2 == 0 ? spec.window() : 0);
            }),
            decoder("gemma3_text", "Gemma3", TensorNames.GEMMA, Families::gemma3),
            decoder("phi3", "Phi3", TensorNames.PHI3, spec -> {
                spec.rotary();
                int window = spec.config.optionalCount("sliding_window").orElse(0);
                spec.windows(layer -> window);
            }),
            decoder("glm", "Glm", TensorNames.GLM, Families::glm),
            decoder("glm4", "Glm4", TensorNames.GLM4, Families::glm),
            decoder("cohere", "Cohere", TensorNames.COHERE, spec -> {
                spec.config.requireFlag("use_qk_norm", false);
                cohere(spec);
            }),
            decoder("cohere2", "Cohere2", TensorNames.COHERE, spec -> {
                cohere(spec);
                int pattern = spec.config.count("sliding_window_pattern", 4);
                spec.windows(layer -> (layer + 1) % pattern == 0 ? 0 : spec.window());
                spec.ropes = spec
                        .each(layer -> spec.windows.get(layer) == 0 ? Optional.empty() : spec.ropes.get(layer));
            }),
            decoder("stablelm", "StableLm", TensorNames.LLAMA, spec -> {
                spec.config.requireFlag("qk_layernorm", false);
                spec.config.requireFlag("use_parallel_residual", false);
                spec.rotary(0.25).layerNorm();
                spec.bias = spec.config.flag("use_qkv_bias", false);
            }),
            decoder("starcoder2", "Starcoder2", TensorNames.STARCODER2, spec -> {
                spec.rotary().layerNorm().plainInner(Activation.GELU_TANH).biased(spec.config.flag("use_bias", true));
                spec.tiedHead = spec.config.flag("tie_word_embeddings", true);
                int window = spec.config.optionalCount("sliding_window").orElse(0);
                spec.windows(layer -> window);
            }),
            decoder("phi", "Phi", TensorNames.PHI, spec -> {
                spec.config.requireFlag("qk_layernorm", false);
                spec.rotary(0.5).layerNorm().plainInner(Activation.GELU_TANH).biased(true);
                spec.headBias = true;
                spec.parallel = true;
            }),
            decoder("gpt2", "GPT2", TensorNames.GPT2, spec -> {
                gpt(spec);
                spec.dropout = new Dropout(spec.config.probability("embd_pdrop", 0.1),
                        spec.config.probability("attn_pdrop", 0.1), spec.config.probability("resid_pdrop", 0.1));
            }),
            decoder("gpt_neo", "GPTNeo", TensorNames.GPT_NEO, spec -> {
                gpt(spec);
                spec.bias = false;
                spec.scoreFactor = 1;
                List<String> kinds = spec.config.texts("attention_layers");
                spec.windows(layer -> kinds.isEmpty()
                        ? layer % 2 * spec.window()
                        : kinds.get(layer).equals("local") ? spec.window() : 0);
            }),
            decoder("gpt_neox", "GPTNeoX", TensorNames.GPT_NEOX, spec -> {
                spec.rotary(0.25).layerNorm().plainInner(Activation.GELU).biased(true);
                spec.bias = spec.config.flag("attention_bias", true);
                spec.outputBias = spec.bias;
                spec.interleaved = true;
                spec.parallel = spec.config.flag("use_parallel_residual", true);
            }),
            decoder("opt", "OPT", TensorNames.OPT, spec -> {
                spec.config.requireFlag("do_layer_norm_before", true);
                spec.layerNorm().plainInner(Activation.RELU).biased(spec.config.flag("enable_bias", true));
                spec.learnedPositions = true;
                spec.tiedHead = spec.config.flag("tie_word_embeddings", true);
                spec.firstPosition = 2;
                spec.positions += spec.firstPosition;
                double dropout = spec.config.probability("dropout", 0.1);
                spec.dropout = new Dropout(0, spec.config.probability("attention_dropout", 0), dropout);
            }),
            decoder("bloom", "Bloom", TensorNames.BLOOM, spec -> {
                spec.layerNorm().plainInner(Activation.GELU_TANH).biased(true);
                spec.tiedHead = spec.config.flag("tie_word_embeddings", true);
                spec.interleaved = true;
                spec.alibi = 1;
            }),
            recurrent("rwkv", "Rwkv", TensorNames.RWKV, config -> 1, spec -> {
                spec.architecture = new Recurrent(Memory.AVERAGES, 0, List.of());
                spec.positions = spec.config.count("context_length", 1024);
            }),
            recurrent("rwkv5", "Rwkv5", TensorNames.RWKV_GATED, Families::rwkvHeads,
                    spec -> rwkv(spec, Memory.MATRICES)),
            recurrent("rwkv6", "Rwkv6", TensorNames.RWKV_GATED, Families::rwkvHeads,
                    spec -> rwkv(spec, Memory.GATED_MATRICES)),
            recurrent("rwkv7", "RWKV7", TensorNames.RWKV7, Families::rwkvHeads, Families::rwkv7),
            decoder("minicpm", "MiniCPM", TensorNames.LLAMA, Families::minicpm),
            decoder("chatglm", "ChatGLM", TensorNames.CHATGLM.keeping(List.of("transformer.rotary_pos_emb.")),
                    Families::chatglm),
            decoder("olmo3", "Olmo3", TensorNames.OLMO2, Families::olmo3),
            decoder("ministral3", "Ministral3", TensorNames.LLAMA, MixedFamilies::ministral3),
            decoder("qwen3_5_text", "Qwen3_5", MixedFamilies.QWEN, spec -> MixedFamilies.qwen(spec, false)),
            decoder("qwen3_5_moe_text", "Qwen3_5Moe", MixedFamilies.QWEN_MOE, spec -> {
                spec.experts("moe_intermediate_size", true);
                spec.config.requireFlag("norm_topk_prob", true);
                MixedFamilies.qwen(spec, false);
            }),
            decoder("qwen3_next", "Qwen3Next", MixedFamilies.QWEN_NEXT, spec -> {
                spec.experts("moe_intermediate_size", true);
                MixedFamilies.qwen(spec, true);
            }),
            Map.entry("qwen4_text", config -> Qwen4Family.of(config, false)),
            Map.entry("qwen4_moe_text", config -> Qwen4Family.of(config, true)),
            decoder("gpt_oss", "GptOss", MixedFamilies.GPT_OSS, MixedFamilies::gptOss),
            decoder("lfm2", "Lfm2", MixedFamilies.LFM2, MixedFamilies::lfm2),
            decoder("nemotron_h", "NemotronH", MixedFamilies.NEMOTRON, MixedFamilies::nemotron),
            Map.entry("granitemoehybrid", MixedFamilies::granite),
            Map.entry("gemma4_text", config -> MixedFamilies.gemma4(config, "Gemma4")),
            Map.entry("gemma4_unified_text", config -> MixedFamilies.gemma4(config, "Gemma4Unified")),
            Map.entry("falcon", Families::falcon), Map.entry("deepseek_v3", DeepSeekFamilies::deepseek),
            Map.entry("glm4_moe", DeepSeekFamilies::glm), Map.entry("glm4_moe_lite", DeepSeekFamilies::glmLite),
            Map.entry("t5", Families::t5), Map.entry("mt5", Families::t5)));

    private static final Map<String, Function<HubConfig, Family>> ENCODERS = EncoderFamilies.ALL;
    /** Families that are commonly run in float16. Others, such as Gemma and T5, have activations above 65,504. */
    private static final Set<String> FP16 = Set.of("llama", "mistral", "mixtral", "qwen2", "qwen3", "smollm3", "phi3",
            "stablelm", "starcoder2", "cohere", "chatglm", "gpt2", "gpt_neox", "opt", "bloom", "bert", "roberta",
            "xlm-roberta", "distilbert", "ernie");

    private Families() {}

    /**
     * One model family.
     *
     * @param label prefix of its class names in transformers
     */
    public record Family(Function<HubConfig, ModelSpec> spec, TensorNames names, String label,
            Function<HubConfig, HeadPlan> head) {}

    /** The {@code model_type}s of the supported decoders. */
    public static Set<String> decoders() { return DECODERS.keySet(); }

    /** Whether a model's activations stay within the range of float16. False if that is unknown. */
    public static boolean fitsFp16(HubConfig config) {
        return config.wrapper().isEmpty() && config.text("model_type").filter(FP16::contains).isPresent();
    }

    /** The {@code model_type}s of the supported encoders. */
    public static Set<String> encoders() { return ENCODERS.keySet(); }

    public static Family of(HubConfig config) {
        Map<String, Function<HubConfig, Family>> all = new TreeMap<>(DECODERS);
        all.putAll(ENCODERS);
        return find(all, config);
    }

    /**
     * The maximum length of a row. A model with learned positions is limited by its position table, and an encoder also
     * by its tokenizer's {@code model_max_length}.
     *
     * @param folder of a model; a folder without a supported configuration has no limit
     * @param wanted the requested length, returned if the model supports it
     */
    public static int window(Path folder, int wanted) {
        Optional<HubConfig> known = known(folder);
        if (known.isEmpty()) { return wanted; }
        String type = known.get().modelType();
        ModelSpec spec = of(known.get()).spec().apply(known.get());
        if (!spec.embedding().learnedPositions() && !ENCODERS.containsKey(type)) { return wanted; }
        int window = Math.min(wanted, spec.size().positions() - spec.embedding().firstPosition());
        Path tokenizer = folder.resolve("tokenizer_config.json");
        if (!ENCODERS.containsKey(type) || !Files.isRegularFile(tokenizer)) { return window; }
        // transformers writes a huge number if there is no limit
        return (int) Math.min(window, Math.max(2, HubConfig.readFile(tokenizer).number("model_max_length", window)));
    }

    /** The tokens that the model in a folder was built for; {@link #ENDLESS} if it states no limit. */
    public static int positions(Path folder) {
        return known(folder).map(config -> of(config).spec().apply(config))
                .map(spec -> spec.size().positions() - spec.embedding().firstPosition()).filter(count -> count > 0)
                .map(count -> Math.min(count, ENDLESS)).orElse(ENDLESS);
    }

    public static boolean isEncoder(HubConfig config) { return ENCODERS.containsKey(config.modelType()); }

    /** Whether a folder has an encoder of a known family. */
    public static boolean hasEncoder(Path folder) { return known(folder).filter(Families::isEncoder).isPresent(); }

    private static Optional<HubConfig> known(Path folder) {
        return Optional.of(folder).filter(_ -> Files.isRegularFile(folder.resolve("config.json"))).map(HubConfig::read)
                .filter(config -> config.text("model_type")
                        .filter(type -> DECODERS.containsKey(type) || ENCODERS.containsKey(type)).isPresent());
    }

    /** Throws an exception if the family of the model folder is not supported. */
    public static void requireKnown(Path folder) { of(HubConfig.read(folder)); }

    /** The family of a configuration; throws an exception if it is not a decoder. */
    public static Family decoder(HubConfig config) { return find(DECODERS, config); }

    private static Family find(Map<String, Function<HubConfig, Family>> known, HubConfig config) {
        String type = config.modelType();
        return Optional.ofNullable(known.get(type)).orElseThrow(() -> config.wrong("model_type", type, "one of "
                + String.join(", ", known.keySet()) + (ENCODERS.containsKey(type)
                        ? ": this model is an encoder and cannot generate text; use it as a reward model (hone reward)"
                        : ". Hone does not know this family: choose a model of a listed one, or add the family (see"
                                + " \"Add a model family\" in CONTRIBUTING.md)")))
                .apply(config);
    }

    private static Map.Entry<String, Function<HubConfig, Family>> decoder(String type, String label, TensorNames names,
            Consumer<SpecBuilder> differences) {
        Family family = decoder(label, names, differences);
        return Map.entry(type, config -> family);
    }

    static Family decoder(String label, TensorNames names, Consumer<SpecBuilder> differences) {
        return new Family(config -> {
            SpecBuilder spec = new SpecBuilder(config);
            differences.accept(spec);
            return spec.build();
        }, names, label, config -> HeadPlan.SCORE);
    }

    private static void llama(SpecBuilder spec) {
        spec.rotary();
        spec.bias = spec.config.flag("attention_bias", false);
        spec.outputBias = spec.bias;
        spec.innerBias = spec.config.flag("mlp_bias", false);
        spec.windows(layer -> 0);
    }

    private static void qwen(SpecBuilder spec) {
        llama(spec);
        int full = (int) spec.config.number("max_window_layers", spec.layers);
        boolean slides = spec.config.flag("use_sliding_window", false);
        spec.windows(layer -> slides && layer >= full ? spec.window() : 0);
    }

    private static void qwen2(SpecBuilder spec) {
        qwen(spec);
        spec.bias = true;
    }

    private static void qwen3(SpecBuilder spec) {
        qwen(spec);
        spec.headNorm = HeadNorm.EACH;
    }

    static void granite(SpecBuilder spec) {
        spec.embeddingFactor = spec.config.positive("embedding_multiplier", 1);
        spec.residualFactor = spec.config.positive("residual_multiplier", 1);
        spec.scoreFactor = spec.config.positive("attention_multiplier", 1);
        spec.logitFactor = 1 / spec.config.positive("logits_scaling", 1);
    }

    /** MiniCPM 1, 2 and 4 (arXiv 2404.06395). */
    private static void minicpm(SpecBuilder spec) {
        llama(spec);
        spec.tiedHead = spec.config.flag("tie_word_embeddings", true);
        spec.embeddingFactor = spec.config.positive("scale_emb", 1);
        spec.residualFactor = spec.config.positive("scale_depth", 1) / Math.sqrt(spec.layers);
        spec.logitFactor = spec.config.positive("dim_model_base", 1) / spec.hidden;
    }

    /** ChatGLM 2 and 3. Their long-context variants use {@code rope_ratio} in two different ways, so it is refused. */
    private static void chatglm(SpecBuilder spec) {
        HubConfig config = spec.config;
        Stream.of("rmsnorm", "post_layer_norm").forEach(key -> config.requireFlag(key, true));
        config.requireFlag("position_encoding_2d", false); // the first ChatGLM
        spec.rotary(0.5).biased(config.flag("add_bias_linear", false)).adjacentPairs();
        spec.bias |= config.flag("add_qkv_bias", false);
        spec.epsilon = 1e-5;
        spec.interleaved = !config.flag("multi_query_attention", false);
        spec.keyHeads = spec.interleaved ? spec.heads : config.count("multi_query_group_num", 1);
    }

    /** In older files, {@code rope_scaling} applies only to the layers without a window. */
    private static void olmo3(SpecBuilder spec) {
        llama(spec);
        spec.headNorm = HeadNorm.ALL;
        spec.epsilon = 1e-5;
        spec.windows(layer -> (layer + 1) % 4 == 0 ? 0 : spec.window());
        RopeSpec full = spec.config.rope("full_attention", spec.headSize, spec.positions, 1);
        RopeSpec near = spec.config.json().path("rope_parameters").has("sliding_attention")
                ? spec.config.rope("sliding_attention", spec.headSize, spec.positions, 1)
                : new RopeSpec(full.base(), full.columns(), false, new RopeSpec.Linear(1));
        spec.ropes = spec.each(layer -> Optional.of(spec.windows.get(layer) == 0 ? full : near));
    }

    /** Settings shared by Gemma 1, 2 and 3 (arXiv 2408.00118). */
    private static void gemma(SpecBuilder spec) {
        spec.activation = spec.activation(Activation.GELU_TANH);
        spec.normConstant = 1;
        spec.tiedHead = spec.config.flag("tie_word_embeddings", true);
        spec.embeddingFactor = Math.sqrt(spec.hidden);
        spec.scoreFactor = 1 / Math.sqrt(spec.config.positive("query_pre_attn_scalar", 256));
        spec.logitCap = spec.config.number("final_logit_softcapping", 0);
    }

    private static void gemma3(SpecBuilder spec) {
        gemma(spec);
        spec.headNorm = HeadNorm.EACH;
        int pattern = spec.config.count(spec.config.named("sliding_window_pattern", "_sliding_window_pattern"), 6);
        spec.windows(layer -> (layer + 1) % pattern == 0 ? 0 : spec.window());
        RopeSpec full = spec.config.rope("full_attention", spec.headSize, spec.positions, 1);
        RopeSpec near = spec.config.optionalNumber("rope_local_base_freq")
                .map(base -> new RopeSpec(base, full.columns(), false, new RopeSpec.Linear(1)))
                .orElseGet(() -> spec.config.rope("sliding_attention", spec.headSize, spec.positions, 1));
        spec.ropes = spec.each(layer -> Optional.of(spec.windows.get(layer) == 0 ? full : near));
    }

    /** One norm for both halves of a layer and no biases, like PaLM (arXiv 2204.02311, section 2). */
    private static void cohere(SpecBuilder spec) {
        spec.rotary().layerNorm();
        spec.adjacentPairs();
        spec.normBias = false;
        spec.bias = spec.config.flag("attention_bias", false);
        spec.outputBias = spec.bias;
        spec.parallel = true;
        spec.tiedHead = spec.config.flag("tie_word_embeddings", true);
        spec.logitFactor = spec.config.positive("logit_scale", 0.0625);
    }

    private static void glm(SpecBuilder spec) {
        spec.rotary(0.5);
        spec.adjacentPairs();
        spec.bias = spec.config.flag("attention_bias", false);
    }

    private static void gpt(SpecBuilder spec) {
        spec.positions = spec.config.count(spec.config.named("max_position_embeddings", "n_positions"), 1024);
        spec.layerNorm().plainInner(Activation.GELU_TANH).biased(true);
        spec.learnedPositions = true;
        spec.tiedHead = spec.config.flag("tie_word_embeddings", true);
    }

    /**
     * T5 1.0, or 1.1 with gated feed-forward networks and a separate head (also Flan-T5). Some configurations of 1.1
     * declare a tied head; {@code scale_decoder_outputs} identifies them.
     */
    private static Family t5(HubConfig config) {
        String inner = config.text("feed_forward_proj").orElse("relu");
        boolean gated = inner.startsWith("gated-");
        return decoder(config.modelType().toUpperCase(Locale.ROOT), gated ? TensorNames.T5_GATED : TensorNames.T5,
                spec -> {
                    spec.activation = switch (inner.substring(gated ? "gated-".length() : 0)) {
                        case "relu" -> Activation.RELU;
                        case "gelu" -> Activation.GELU_TANH;
                        case "silu" -> Activation.SILU;
                        default ->
                            throw config.wrong("feed_forward_proj", inner,
                                    "relu, gelu or silu, optionally with the prefix gated-");
                    };
                    spec.gated = gated;
                    spec.scoreFactor = 1;
                    boolean tied = config.flag("tie_word_embeddings", true);
                    boolean scaled = config.flag("scale_decoder_outputs", tied);
                    spec.tiedHead = tied && scaled;
                    spec.logitFactor = scaled ? 1 / Math.sqrt(spec.hidden) : 1;
                    spec.positions = 2 * config.count("n_positions", 512); // encoder and decoder positions
                    double dropout = config.probability("dropout_rate", 0.1);
                    spec.dropout = new Dropout(dropout, dropout, dropout);
                    int encoder = spec.layers;
                    spec.layers += config.count("num_decoder_layers", encoder);
                    spec.windows = spec.everywhere(0);
                    spec.architecture = new ModelSpec.Architecture.EncoderDecoder(encoder,
                            config.count("relative_attention_num_buckets", 32),
                            config.count("relative_attention_max_distance", 128),
                            config.tokenIds("decoder_start_token_id").stream().findFirst().orElse(0));
                });
    }

    /**
     * Falcon has three architectures: parallel halves of a layer with one norm, parallel halves with two norms, or
     * sequential halves.
     */
    private static Family falcon(HubConfig config) {
        boolean grouped = config.flag("new_decoder_architecture", false);
        boolean parallel = grouped || config.flag("parallel_attn", true);
        boolean twoNorms = grouped && config.count("num_ln_in_parallel_attn", 2) == 2;
        TensorNames names = twoNorms
                ? TensorNames.FALCON_TWO_NORMS
                : parallel ? TensorNames.FALCON_PARALLEL : TensorNames.FALCON;
        return decoder("Falcon", names, spec -> {
            spec.layerNorm().plainInner(Activation.GELU).biased(config.flag("bias", false));
            spec.tiedHead = config.flag("tie_word_embeddings", true);
            spec.parallel = parallel;
            boolean oneKey = !grouped && config.flag("multi_query", true);
            spec.keyHeads = grouped ? config.count("num_kv_heads", spec.heads) : oneKey ? 1 : spec.heads;
            spec.interleaved = !oneKey;
            if (config.flag("alibi", false)) {
                spec.alibi = spec.scoreFactor;
            } else {
                spec.rotary();
            }
        });
    }

    private static Map.Entry<String, Function<HubConfig, Family>> recurrent(String type, String label,
            TensorNames names, ToIntFunction<HubConfig> heads, Consumer<SpecBuilder> differences) {
        Family family = new Family(config -> {
            SpecBuilder spec = new SpecBuilder(config, heads.applyAsInt(config)).layerNorm();
            int inner = config.count("attention_hidden_size", spec.hidden);
            if (inner != spec.hidden) {
                throw config.wrong("attention_hidden_size", inner, "hidden_size " + spec.hidden);
            }
            spec.gated = false;
            spec.keyHeads = spec.heads;
            differences.accept(spec);
            return spec.build();
        }, names, label, config -> HeadPlan.SCORE);
        return Map.entry(type, config -> family);
    }

    private static int rwkvHeads(HubConfig config) {
        int hidden = config.count("hidden_size");
        String key = config.named("head_size", "head_dim");
        int size = config.count(key, 64);
        if (hidden % size != 0) { throw config.wrong(key, size, "a divisor of hidden_size " + hidden); }
        return hidden / size;
    }

    /** RWKV 5 and 6. Models with 4096 columns have low-rank matrices of twice the rank. */
    private static void rwkv(SpecBuilder spec, Memory memory) {
        int wider = spec.hidden == 4096 ? 2 : 1;
        spec.architecture = new Recurrent(memory,
                1e-5 * Math.pow(spec.config.positive("head_size_divisor", 8), 2), List.of(64 * wider, 32 * wider));
        spec.positions = spec.config.count("context_length", 4096);
        spec.width = spec.config.count("intermediate_size", spec.hidden * 7 / 64 * 32);
    }

    private static void rwkv7(SpecBuilder spec) {
        HubConfig config = spec.config;
        config.requireFlag("norm_first", true);
        config.requireOneOf("hidden_act", "sqrelu");
        if (config.json().hasNonNull("attn")) {
            throw config.wrong("attn", config.json().get("attn"),
                    "null: hybrid models with attention layers are not supported");
        }
        config.numbers("value_dim").stream().filter(width -> width != spec.hidden).findFirst()
                .ifPresent(width -> {
                    throw config.wrong("value_dim", width, "hidden_size " + spec.hidden);
                });
        spec.normBias = config.flag("norm_bias", true);
        spec.width = config.count("intermediate_size",
                Math.ceilDiv((int) (spec.hidden * config.positive("hidden_ratio", 4)), 32) * 32);
        spec.architecture = new Recurrent(Memory.DELTA_MATRICES, spec.headSize * config.positive("norm_eps", 1e-5),
                List.of(config.count("decay_low_rank_dim", 64), config.count("a_low_rank_dim", 64),
                        config.count("v_low_rank_dim", 16), config.count("gate_low_rank_dim", 128)));
    }
}
