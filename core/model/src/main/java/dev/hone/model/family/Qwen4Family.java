package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.RopeSpec;

/** Qwen 4: the layers of Qwen 3.5 with several residual streams and an indexer. Those with experts may embed n-grams. */
final class Qwen4Family {
    private static final String NGRAM_LAYERS = "ple_layer_ids";

    private Qwen4Family() {}

    static Families.Family of(HubConfig config, boolean experts) {
        TensorNames older = experts ? MixedFamilies.QWEN_MOE : MixedFamilies.QWEN;
        TensorNames.Layer layer = older.layer().norms(TensorNames.Norms.before("attn_hyper_connection.hc_norm"),
                TensorNames.Norms.before("mlp_hyper_connection.hc_norm"));
        TensorNames names = new TensorNames(older.stored(), older.words(), Optional.empty(), Optional.empty(),
                Optional.empty(),
                "model.hyper_connection_mixer.hc_norm", older.head(), layer, false);
        // the files repeat the constants of the hashes, which follow from the configuration
        List<String> constants = new ArrayList<>();
        for (int number : experts ? config.numbers(NGRAM_LAYERS) : List.<Integer>of()) {
            String prefix = layer.prefix().formatted(number - 1) + "ple.ple_embedding.";
            constants.addAll(List.of(prefix + "layer_multipliers", prefix + "ngram_heads_"));
        }
        return Families.decoder(experts ? "Qwen4Moe" : "Qwen4", names.keeping(constants),
                spec -> describe(spec, experts));
    }

    private static void describe(SpecBuilder spec, boolean experts) {
        HubConfig config = spec.config;
        config.requireOneOf("output_gate_type", "silu", "sigmoid");
        if (experts) { spec.experts("moe_intermediate_size", true); }
        spec.rotary();
        spec.architecture = new ModelSpec.Architecture.Mixed(
                MixedFamilies.qwenLayers(spec, false, Optional.of(indexer(spec, experts ? 4 : 16))), false,
                Optional.empty(),
                Optional.of(new ModelSpec.Streams(config.count("hc_count", 4), config.count("hc_lowrank", 320),
                        experts ? nGrams(spec) : Optional.empty())));
    }

    private static LayerSpec.Indexer indexer(SpecBuilder spec, int heads) {
        HubConfig config = spec.config;
        RopeSpec rope = spec.ropes.getFirst().orElseThrow();
        int size = config.count("indexer_head_dim", 256);
        int budget = config.count("indexer_budget", 2048);
        int block = config.count("indexer_compress_ratio", 4);
        if (config.count("indexer_kv_heads", 1) != 1) {
            throw config.wrong("indexer_kv_heads", config.count("indexer_kv_heads"), "1");
        }
        if (size % 2 != 0 || size < rope.columns()) {
            throw config.wrong("indexer_head_dim", size, "an even number of at least " + rope.columns());
        }
        if (budget % block != 0) {
            throw config.wrong("indexer_budget", budget, "a multiple of indexer_compress_ratio " + block);
        }
        if (spec.dropout.attention() > 0) {
            throw config.wrong("attention_dropout", spec.dropout.attention(), "0 with an indexer");
        }
        if (rope.dependsOnLength(Integer.MAX_VALUE)) {
            throw config.wrong("rope_type", "dynamic or longrope", "default, linear or yarn with an indexer");
        }
        return new LayerSpec.Indexer(config.count("indexer_n_heads", heads), size, budget, block);
    }

    private static Optional<ModelSpec.NGrams> nGrams(SpecBuilder spec) {
        HubConfig config = spec.config;
        List<Integer> layers = config.numbers(NGRAM_LAYERS).stream().map(number -> number - 1).distinct().sorted()
                .toList();
        if (layers.isEmpty()) { return Optional.empty(); }
        if (layers.getFirst() < 0 || layers.getLast() >= spec.layers) {
            throw config.wrong(NGRAM_LAYERS, config.numbers(NGRAM_LAYERS), "numbers from 1 to " + spec.layers);
        }
        int longest = config.count("ngram_size", 3);
        int heads = config.count("heads_per_ngram", 8);
        int width = config.count("ple_embed_dim", spec.hidden);
        if (longest < 2) { throw config.wrong("ngram_size", longest, "at least 2"); }
        if (width % ((longest - 1L) * heads) != 0) {
            throw config.wrong("ple_embed_dim", width, "a multiple of (ngram_size - 1) · heads_per_ngram");
        }
        int end = config.tokenIds("eos_token_id").stream().findFirst()
                .orElseThrow(() -> config.wrong("eos_token_id", "missing", "the token at which n-grams restart"));
        return Optional.of(new ModelSpec.NGrams(layers, width, config.count("ple_conv_kernel_size", 4), longest, heads,
                config.count("ngram_vocab_size_base", 20_000_000),
                config.count("make_ngram_vocab_size_divisible_by", 128),
                config.count("split_ngram_parts", 512), config.wholeNumber("seed", 1234), end,
                config.count(config.named("ngram_hash_vocab_size", "vocab_size"))));
    }
}
