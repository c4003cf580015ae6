package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec.Dropout;
import dev.hone.model.RopeSpec;
import dev.hone.model.family.Families.Family;
import dev.hone.tensor.autograd.Activation;

/** The bidirectional encoders, each with the head that transformers gives it for sequence classification. */
final class EncoderFamilies {
    private static final String FULL = "full_attention";
    private static final String SLIDING = "sliding_attention";
    private static final String DEBERTA = "deberta-v2";
    private static final String MPNET = "mpnet";
    /** transformers computes MPNet's buckets with these numbers, and ignores the configuration. */
    private static final RelativePositions MPNET_BIAS = new RelativePositions.Bias(
            "mpnet.encoder.relative_attention_bias.weight", 32, 128);

    static final Map<String, Function<HubConfig, Family>> ALL = new TreeMap<>(Map.of(
            "bert", encoder(config -> bert(config, 0), TensorNames.BERT, "Bert", config -> head(
                    "bert.pooler.dense", Activation.TANH, false, bertHeadDropout(config), "classifier")),
            DEBERTA, config -> encoder(EncoderFamilies::deberta, TensorNames.deberta(
                    config.flag("position_biased_input", true), config.wholeNumber("type_vocab_size", 0) > 0),
                    "DebertaV2", EncoderFamilies::debertaHead).apply(config),
            MPNET, encoder(EncoderFamilies::mpnet, TensorNames.MPNET, "MPNet", EncoderFamilies::robertaHead),
            "ernie", encoder(EncoderFamilies::ernie, TensorNames.ERNIE, "Ernie", config -> head(
                    "ernie.pooler.dense", Activation.TANH, false, bertHeadDropout(config), "classifier")),
            "modernbert", encoder(EncoderFamilies::modernBert, TensorNames.MODERNBERT, "ModernBert",
                    EncoderFamilies::modernBertHead),
            "roberta", encoder(EncoderFamilies::roberta, TensorNames.ROBERTA, "Roberta", EncoderFamilies::robertaHead),
            "xlm-roberta",
            encoder(EncoderFamilies::roberta, TensorNames.ROBERTA, "XLMRoberta", EncoderFamilies::robertaHead),
            "distilbert", encoder(EncoderFamilies::distilbert, TensorNames.DISTILBERT, "DistilBert", config -> head(
                    "pre_classifier", Activation.RELU, false, config.probability("seq_classif_dropout", 0.2),
                    "classifier"))));

    private EncoderFamilies() {}

    private static Function<HubConfig, Family> encoder(Function<HubConfig, SpecBuilder> spec, TensorNames names,
            String label, Function<HubConfig, HeadPlan> head) {
        Family family = new Family(config -> spec.apply(config).build(), names, label, head);
        return config -> MeanLayer.isIn(config) ? MeanLayer.skipped(family, config) : family;
    }

    private static HeadPlan head(String dense, Activation activation, boolean dropoutBefore, double dropout,
            String output) {
        return new HeadPlan(
                Optional.of(new HeadPlan.Dense(dense, activation, dropoutBefore, 1, true, Optional.empty())), output,
                true,
                dropout);
    }

    private static HeadPlan robertaHead(HubConfig config) {
        return head("classifier.dense", Activation.TANH, true, bertHeadDropout(config), "classifier.out_proj");
    }

    private static double bertHeadDropout(HubConfig config) {
        return config.probability("classifier_dropout", config.probability("hidden_dropout_prob", 0.1));
    }

    /** Positions start at the row after the padding token's. */
    private static SpecBuilder roberta(HubConfig config) {
        return bert(config, config.tokenIds("pad_token_id").stream().findFirst().orElse(1) + 1);
    }

    private static SpecBuilder bert(HubConfig config, int firstPosition) {
        config.requireFlag("is_decoder", false);
        config.requireOneOf("position_embedding_type", "absolute");
        SpecBuilder spec = encoder(config, config.probability("hidden_dropout_prob", 0.1),
                config.probability("attention_probs_dropout_prob", 0.1));
        spec.firstPosition = firstPosition;
        spec.tokenTypes = config.count("type_vocab_size", 2);
        return spec;
    }

    private static SpecBuilder distilbert(HubConfig config) {
        return encoder(config, config.probability("dropout", 0.1), config.probability("attention_dropout", 0.1));
    }

    private static SpecBuilder encoder(HubConfig config, double dropout, double attentionDropout) {
        SpecBuilder spec = new SpecBuilder(config).layerNorm().plainInner(Activation.GELU).biased(true);
        spec.normFirst = false;
        spec.positions = config.count("max_position_embeddings", 512);
        spec.learnedPositions = true;
        spec.dropout = new Dropout(dropout, attentionDropout, dropout);
        return spec;
    }

    private static SpecBuilder ernie(HubConfig config) {
        SpecBuilder spec = bert(config, 0);
        spec.taskTypes = config.flag("use_task_id", false) ? config.count("task_type_vocab_size", 3) : 0;
        return spec;
    }

    private static SpecBuilder mpnet(HubConfig config) {
        requireCount(config, "relative_attention_num_buckets", MPNET_BIAS.rows());
        SpecBuilder spec = bert(config, 2);
        spec.tokenTypes = 0;
        return spec;
    }

    private static void requireCount(HubConfig config, String key, int expected) {
        if (config.count(key, expected) != expected) {
            throw config.wrong(key, config.count(key), expected + ": other variants of this family are not supported");
        }
    }

    private static SpecBuilder deberta(HubConfig config) {
        SpecBuilder spec = encoder(config, config.probability("hidden_dropout_prob", 0.1),
                config.probability("attention_probs_dropout_prob", 0.1));
        requireCount(config, "embedding_size", spec.hidden);
        requireCount(config, "attention_head_size", spec.headSize);
        spec.epsilon = 1e-7;
        spec.learnedPositions = config.flag("position_biased_input", true);
        spec.tokenTypes = config.wholeNumber("type_vocab_size", 0);
        long terms = 1 + Stream.of("c2p", "p2c").filter(words(config, "pos_att_type")::contains).count();
        spec.scoreFactor = 1 / Math.sqrt((double) spec.headSize * terms);
        // these read their keys, which would otherwise count as foreign
        var _ = relativePositions(config);
        var _ = convolution(config);
        return spec;
    }

    /** A list of words, which older files join with bars. */
    private static List<String> words(HubConfig config, String key) {
        List<String> given = config.json().path(key).isArray() ? config.texts(key) : config.text(key).stream().toList();
        return given.stream().flatMap(Pattern.compile("\\|")::splitAsStream)
                .map(word -> word.strip().toLowerCase(Locale.ROOT)).toList();
    }

    static Optional<RelativePositions> relativePositions(HubConfig config) {
        if (config.modelType().equals(MPNET)) { return Optional.of(MPNET_BIAS); }
        if (!config.modelType().equals(DEBERTA)) { return Optional.empty(); }
        List<String> terms = words(config, "pos_att_type");
        int given = (int) config.number("max_relative_positions", -1);
        int farthest = given < 1 ? config.count("max_position_embeddings", 512) : given;
        int buckets = (int) Math.max(0, config.number("position_buckets", -1));
        if (buckets == 1 || buckets > 0 && buckets / 2 >= farthest - 1) {
            throw config.wrong("position_buckets", buckets, "-1, or 2 to " + (2 * farthest - 3));
        }
        RelativePositions form = new RelativePositions.Disentangled("deberta.encoder.rel_embeddings.weight",
                Optional.of("deberta.encoder.LayerNorm")
                        .filter(_ -> words(config, "norm_rel_ebd").contains("layer_norm")),
                buckets, farthest, terms.contains("c2p"), terms.contains("p2c"), config.flag("share_att_key", false));
        if (!config.flag("relative_attention", false)) { return Optional.empty(); }
        if (Collections.disjoint(terms, List.of("c2p", "p2c"))) {
            throw config.wrong("pos_att_type", terms, "c2p, p2c or both, because relative_attention is true");
        }
        return Optional.of(form);
    }

    static Optional<InputConvolution> convolution(HubConfig config) {
        if (!config.modelType().equals(DEBERTA)) { return Optional.empty(); }
        requireCount(config, "conv_groups", 1);
        Activation activation = activation(config, "conv_act", "tanh");
        int taps = config.wholeNumber("conv_kernel_size", 0);
        if (taps == 0) { return Optional.empty(); }
        if (taps % 2 == 0) { throw config.wrong("conv_kernel_size", taps, "0 or an odd number"); }
        return Optional.of(
                new InputConvolution("deberta.encoder.conv.conv", "deberta.encoder.conv.LayerNorm", taps, activation));
    }

    private static Activation activation(HubConfig config, String key, String otherwise) {
        config.requireOneOf(key, "gelu", "tanh", "relu");
        return Activation.valueOf(config.text(key).orElse(otherwise).toUpperCase(Locale.ROOT));
    }

    private static HeadPlan debertaHead(HubConfig config) {
        return head("pooler.dense", activation(config, "pooler_hidden_act", "gelu"),
                config.probability("pooler_dropout", 0) > 0,
                config.probability("cls_dropout", config.probability("hidden_dropout_prob", 0.1)), "classifier");
    }

    private static SpecBuilder modernBert(HubConfig config) {
        config.requireOneOf("classifier_pooling", "cls", "mean");
        if (config.probability("mlp_dropout", 0) > 0) {
            throw config.wrong("mlp_dropout", config.probability("mlp_dropout", 0), "0: this dropout is not supported");
        }
        SpecBuilder spec = new SpecBuilder(config).layerNorm().biased(config.flag("attention_bias", false));
        spec.innerBias = config.flag("mlp_bias", false);
        spec.normBias = config.flag("norm_bias", false);
        spec.activation = spec.activation(Activation.GELU);
        int every = config.count("global_attn_every_n_layers", 3);
        int window = config.count("local_attention", 128) / 2 + 1; // to each side, with the token itself
        List<String> kinds = spec.kinds("layer_types", layer -> layer % every == 0 ? FULL : SLIDING);
        spec.windows = spec.each(layer -> switch (kinds.get(layer)) {
            case FULL -> 0;
            case SLIDING -> window;
            default -> throw config.wrong("layer_types", kinds.get(layer), FULL + " or " + SLIDING);
        });
        spec.ropes = spec.each(layer -> Optional.of(modernBertRope(spec, kinds.get(layer))));
        return spec;
    }

    private static RopeSpec modernBertRope(SpecBuilder spec, String kind) {
        HubConfig config = spec.config;
        RopeSpec rope = config.rope(kind, spec.headSize, spec.positions, 1);
        if (config.json().path("rope_parameters").has(kind)) { return rope; }
        double base = kind.equals(FULL)
                ? config.positive("global_rope_theta", 160_000)
                : config.positive("local_rope_theta", 10_000);
        return new RopeSpec(base, rope.columns(), false, rope.scaling());
    }

    private static HeadPlan modernBertHead(HubConfig config) {
        config.requireOneOf("classifier_activation", "gelu", "silu");
        Activation activation = config.text("classifier_activation").filter("silu"::equals).isPresent()
                ? Activation.SILU
                : Activation.GELU;
        return new HeadPlan(Optional.of(new HeadPlan.Dense("head.dense", activation, false, 1,
                config.flag("classifier_bias", false),
                Optional.of(new HeadPlan.Norm("head.norm", modernBert(config).build().norm())))), "classifier", true,
                config.probability("classifier_dropout", 0));
    }
}
