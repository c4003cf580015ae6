package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Attention;
import dev.hone.model.ModelSpec.Dropout;
import dev.hone.model.ModelSpec.Embedding;
import dev.hone.model.ModelSpec.FeedForward;
import dev.hone.model.ModelSpec.HeadNorm;
import dev.hone.model.ModelSpec.Multipliers;
import dev.hone.model.ModelSpec.Norm;
import dev.hone.model.ModelSpec.Size;
import dev.hone.model.RopeSpec;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.kernel.AttentionShape.Scores;

/**
 * Builds a {@link ModelSpec} from a configuration. The defaults are Llama's architecture; each family overrides the
 * values that differ.
 */
final class SpecBuilder {
    final HubConfig config;
    final int hidden;
    int layers;
    final int heads;
    ModelSpec.Architecture architecture = new ModelSpec.Architecture.Transformer();
    int positions;
    int keyHeads;
    int headSize;
    int width;

    boolean bias;
    boolean outputBias;
    HeadNorm headNorm = HeadNorm.NONE;
    boolean interleaved;
    Optional<ModelSpec.Latent> latent = Optional.empty();
    double scoreFactor;
    double scoreCap;
    boolean sinks;
    /** Factor on ALiBi's slopes; 0 = no ALiBi. */
    double alibi;
    List<Optional<RopeSpec>> ropes = List.of();
    List<Integer> windows;

    Activation activation = Activation.SILU;
    boolean gated = true;
    boolean innerBias;
    boolean parallel;
    Optional<ModelSpec.Experts> experts = Optional.empty();

    boolean rms = true;
    boolean normBias;
    double normConstant;
    /** The family's default for the norms' epsilon; 0 = that of the kind of norm. */
    double epsilon;
    boolean normFirst = true;

    boolean learnedPositions;
    boolean tiedHead;
    boolean headBias;
    int firstPosition;
    int tokenTypes;
    int taskTypes;
    double embeddingFactor = 1;
    double residualFactor = 1;
    double logitFactor = 1;
    double logitCap;
    Dropout dropout;

    SpecBuilder(HubConfig config) {
        this(config, config.count(config.named("num_attention_heads", "n_head", "n_heads", "num_heads")));
    }

    /** @param heads H, for configurations that do not contain it directly */
    SpecBuilder(HubConfig config, int heads) {
        this.config = config;
        String ofHidden = config.named("hidden_size", "n_embd", "n_embed", "dim", "d_model");
        String ofHeads = config.named("num_attention_heads", "n_head", "n_heads", "num_heads");
        this.hidden = config.count(ofHidden);
        int listed = config.texts("layers_block_type").size();
        this.layers = listed > 0
                ? listed
                : config.count(config.named("num_hidden_layers", "n_layer", "n_layers", "num_layers"));
        this.heads = heads;
        this.positions = config.count(config.named("max_position_embeddings", "n_positions", "seq_length"), 2048);
        this.keyHeads = config.count("num_key_value_heads", heads);
        String ofHead = config.named("head_dim", "d_kv", "kv_channels", "qk_rope_head_dim");
        this.headSize = config.optionalCount(ofHead).orElseGet(() -> {
            if (hidden % heads != 0) { throw config.wrong(ofHeads, heads, "a divisor of " + ofHidden + " " + hidden); }
            return hidden / heads;
        });
        this.width = config.count(config.named("intermediate_size", "n_inner", "ffn_dim", "hidden_dim",
                "ffn_hidden_size", "d_ff"), 4 * hidden);
        this.scoreFactor = 1 / Math.sqrt(headSize);
        this.windows = everywhere(0);
        this.tiedHead = config.flag("tie_word_embeddings", false);
        double residual = config.probability(config.named("resid_pdrop", "resid_dropout", "residual_dropout",
                "hidden_dropout", "hidden_dropout_prob", "dropout_rate"), 0);
        this.dropout = new Dropout(
                config.probability(config.named("embd_pdrop", "embed_dropout", "embedding_dropout"), 0),
                config.probability(config.named("attention_dropout", "attn_pdrop", "attention_probs_dropout_prob"), 0),
                residual);
    }

    /** A list with the same value for every layer. */
    <T> List<T> everywhere(T value) { return Collections.nCopies(layers, value); }

    <T> List<T> each(IntFunction<T> ofLayer) { return IntStream.range(0, layers).mapToObj(ofLayer).toList(); }

    /** Sets rotary positions in every layer. */
    SpecBuilder rotary() { return rotary(1); }

    /** @param share default for the share of a head's columns that are rotated */
    SpecBuilder rotary(double share) {
        ropes = everywhere(Optional.of(config.rope(headSize, positions, share)));
        return this;
    }

    /** Rotates pairs of adjacent columns. */
    void adjacentPairs() {
        ropes = ropes.stream().map(
                rope -> rope.map(one -> new RopeSpec(one.base(), one.columns(), true, one.scaling()))).toList();
    }

    /**
     * Adds a mixture of experts to some layers.
     *
     * @param inner configuration key of the experts' inner width
     * @param normalised default for {@code norm_topk_prob}
     */
    void experts(String inner, boolean normalised) {
        List<Integer> dense = config.numbers("mlp_only_layers");
        int every = config.count("decoder_sparse_step", 1);
        int count = config.count(config.named("num_experts", "num_local_experts"));
        int chosen = config.count("num_experts_per_tok", 2);
        experts = Optional.of(new ModelSpec.Experts(count, chosen, config.count(inner),
                config.flag("norm_topk_prob", normalised), config.wholeNumber("shared_expert_intermediate_size", 0),
                each(layer -> !dense.contains(layer) && (layer + 1) % every == 0),
                config.number("router_aux_loss_coef", 0.001), Optional.empty()));
    }

    /**
     * Adds experts with the router of DeepSeek V3.
     *
     * @param shared inner columns of the shared expert
     */
    void groupedExperts(int shared, IntPredicate inLayer, ModelSpec.Grouped usual, ModelSpec.Experts.Form form) {
        config.requireOneOf("scoring_func", "sigmoid");
        config.requireOneOf("topk_method", "noaux_tc");
        experts = Optional.of(new ModelSpec.Experts(config.count("n_routed_experts", 256),
                config.count("num_experts_per_tok", 8), config.count("moe_intermediate_size", 2048),
                config.flag("norm_topk_prob", true), shared, each(inLayer::test), 0,
                Optional.of(new ModelSpec.Grouped(config.count("n_group", usual.groups()),
                        config.count("topk_group", usual.chosen()),
                        config.positive("routed_scaling_factor", usual.factor()))),
                form));
    }

    private void requireChoice(ModelSpec.Experts all) {
        if (all.chosen() > all.count()) {
            throw config.wrong(config.named("num_experts_per_tok", "top_k_experts"), all.chosen(),
                    "at most the " + all.count() + " experts");
        }
        int groups = all.grouped().map(ModelSpec.Grouped::groups).orElse(1);
        if (all.count() % groups != 0) {
            throw config.wrong("n_group", groups, "a divisor of the " + all.count() + " experts");
        }
    }

    /** The entry of each layer in a list of the configuration, or the family's older rule if the list is missing. */
    List<String> kinds(String key, IntFunction<String> older) {
        List<String> kinds = config.texts(key);
        if (!kinds.isEmpty() && kinds.size() != layers) {
            throw config.wrong(key, kinds.size() + " entries", layers + ", one per layer");
        }
        return kinds.isEmpty() ? each(older) : kinds;
    }

    /** Uses layer norms with a bias. */
    SpecBuilder layerNorm() {
        rms = false;
        normBias = true;
        return this;
    }

    /** Enables or disables the biases of all projections in a layer. */
    SpecBuilder biased(boolean everywhere) {
        bias = everywhere;
        outputBias = everywhere;
        innerBias = everywhere;
        return this;
    }

    /** Uses a feed-forward network without a gate, with the activation from the configuration. */
    SpecBuilder plainInner(Activation otherwise) {
        gated = false;
        activation = activation(otherwise);
        return this;
    }

    Activation activation(Activation otherwise) {
        String key = config.named("hidden_act", "hidden_activation", "activation_function", "activation",
                "mlp_hidden_act");
        return config.text(key).map(name -> switch (name) {
            case "silu", "swish" -> Activation.SILU;
            case "gelu" -> Activation.GELU;
            case "gelu_new", "gelu_pytorch_tanh", "gelu_fast" -> Activation.GELU_TANH;
            case "relu" -> Activation.RELU;
            case "relu2" -> Activation.SQUARED_RELU;
            default -> throw config.wrong(key, name, "silu, gelu, gelu_new, gelu_pytorch_tanh, relu or relu2");
        }).orElse(otherwise);
    }

    /**
     * Sets each layer's sliding window from {@code layer_types}, or from the family's older rule if that key is
     * missing.
     */
    void windows(IntUnaryOperator older) {
        List<String> types = config.texts("layer_types");
        if (!types.isEmpty() && types.size() != layers) {
            throw config.wrong("layer_types", types.size() + " entries", layers + ", one per layer");
        }
        windows = each(layer -> types.isEmpty() ? Integer.valueOf(older.applyAsInt(layer)) : switch (types.get(layer)) {
            case "full_attention", "global" -> 0;
            case "sliding_attention", "local" -> window();
            default -> throw config.wrong("layer_types", types.get(layer), "full_attention or sliding_attention");
        });
    }

    int window() { return config.count(config.named("sliding_window", "window_size")); }

    ModelSpec build() {
        if (heads % keyHeads != 0) {
            throw config.wrong("num_key_value_heads", keyHeads, "a divisor of num_attention_heads " + heads);
        }
        if (gated && activation == Activation.SILU) { activation = activation(Activation.SILU); }
        experts.ifPresent(this::requireChoice);
        ModelSpec spec = new ModelSpec(architecture, new Size(config.count("vocab_size"), hidden, layers, positions),
                new Attention(heads, keyHeads, headSize, bias, outputBias, headNorm,
                        ropes.isEmpty() ? everywhere(Optional.empty()) : ropes, windows, interleaved,
                        new Scores(scoreFactor, scoreCap, alibi == 0 ? List.of() : slopes(), sinks), latent),
                new FeedForward(width, activation, gated, innerBias, parallel, experts),
                new Norm(rms, normBias,
                        config.positive(config.named("rms_norm_eps", "layer_norm_epsilon", "layer_norm_eps",
                                "norm_epsilon", "norm_eps", "layernorm_epsilon"),
                                epsilon > 0 ? epsilon : rms ? 1e-6 : normFirst ? 1e-5 : 1e-12),
                        normConstant, normFirst),
                new Embedding(learnedPositions, tiedHead, headBias, firstPosition, tokenTypes, taskTypes),
                new Multipliers(embeddingFactor, residualFactor, logitFactor, logitCap), dropout,
                config.positive(config.named("initializer_range", "init_std"), 0.02));
        if (headNorm != HeadNorm.NONE) { config.requireFlag("use_qk_norm", true); }
        ForeignKeys.refuse(config);
        return spec;
    }

    /**
     * ALiBi's slopes (arXiv 2108.12409): the powers of 2^(-8/n), with n the largest power of two up to H. The remaining
     * heads get values between them.
     */
    private List<Double> slopes() {
        int whole = Integer.highestOneBit(heads);
        return IntStream.range(0, heads).mapToObj(head -> head < whole
                ? alibi * Math.pow(2, -8.0 * (head + 1) / whole)
                : alibi * Math.pow(2, -4.0 * (2 * (head - whole) + 1) / whole)).toList();
    }
}
