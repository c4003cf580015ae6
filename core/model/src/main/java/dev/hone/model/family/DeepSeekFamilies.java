package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Experts.Form;
import dev.hone.model.family.Families.Family;

/** The families with the experts of DeepSeek V3 (arXiv 2412.19437). */
final class DeepSeekFamilies {
    private DeepSeekFamilies() {}

    static Family deepseek(HubConfig config) {
        return latent(config, "DeepseekV3", spec -> {
            int dense = config.wholeNumber("first_k_dense_replace", 3);
            experts(spec, layer -> layer >= dense, new ModelSpec.Grouped(8, 4, 2.5));
        });
    }

    /** GLM-4.7-Flash. */
    static Family glmLite(HubConfig config) {
        return latent(config, "Glm4MoeLite", spec -> {
            List<String> kinds = spec.kinds("mlp_layer_types", layer -> layer == 0 ? "dense" : "sparse");
            spec.epsilon = 1e-5;
            experts(spec, layer -> kinds.get(layer).equals("sparse"), new ModelSpec.Grouped(1, 1, 1.8));
        });
    }

    /** GLM 4.5 to 4.7, with ordinary attention. */
    static Family glm(HubConfig config) {
        TensorNames names = TensorNames.LLAMA.with(TensorNames.DEEPSEEK.layer().inner().experts().orElseThrow(),
                ExpertLayout.SEPARATE);
        return Families.decoder("Glm4Moe", withPrediction(names, config), spec -> {
            spec.rotary(0.5);
            spec.bias = config.flag("attention_bias", false);
            spec.headNorm = config.flag("use_qk_norm", false) ? ModelSpec.HeadNorm.EACH : ModelSpec.HeadNorm.NONE;
            spec.epsilon = 1e-5;
            int dense = config.wholeNumber("first_k_dense_replace", 1);
            experts(spec, layer -> layer >= dense, new ModelSpec.Grouped(1, 1, 1));
        });
    }

    private static Family latent(HubConfig config, String label, Consumer<SpecBuilder> differences) {
        int queryRank = config.count("q_lora_rank", 0);
        TensorNames names = queryRank == 0 ? TensorNames.DEEPSEEK_PLAIN : TensorNames.DEEPSEEK;
        return Families.decoder(label, withPrediction(names, config), spec -> {
            int turned = config.count("qk_rope_head_dim", 64);
            spec.headSize = config.count("qk_nope_head_dim", 128) + turned;
            spec.keyHeads = spec.heads;
            spec.latent = Optional.of(new ModelSpec.Latent(queryRank, config.count("kv_lora_rank", 512), turned,
                    config.count("v_head_dim", 128)));
            spec.ropes = spec.everywhere(Optional.of(config.rope(turned, spec.positions, 1)));
            if (config.flag("rope_interleave", true)) { spec.adjacentPairs(); }
            spec.scoreFactor = config.softmaxFactor() / Math.sqrt(spec.headSize);
            differences.accept(spec);
        });
    }

    private static void experts(SpecBuilder spec, IntPredicate inLayer, ModelSpec.Grouped usual) {
        int shared = spec.config.count("moe_intermediate_size", 2048) * spec.config.wholeNumber("n_shared_experts", 1);
        spec.groupedExperts(shared, inLayer, usual, new Form.Plain());
    }

    /** The layers for multi-token prediction follow the model's own. */
    private static TensorNames withPrediction(TensorNames names, HubConfig config) {
        int layers = config.count("num_hidden_layers");
        return names.keeping(IntStream.range(layers, layers + config.wholeNumber("num_nextn_predict_layers", 1))
                .mapToObj(names.layer().prefix()::formatted).toList());
    }
}
