package dev.hone.train.online.remote;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.tensor.safetensors.SafetensorsFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What decides whether a server can use a saved LoRA adapter.
 *
 * @param rank the largest one in the file; PiSSA doubles that of the settings
 * @param stackedExperts whether all experts of a projection share one pair of tensors
 * @param tables whether the embedding or the head has factors
 * @param extras keys of the configuration that make it more than factors with one scale
 */
record SamplerAdapter(int rank, boolean stackedExperts, boolean tables, List<String> extras) {
    private static final Pattern FACTOR = Pattern
            .compile("base_model\\.model\\.(.*)\\.lora_(embedding_)?A(\\.weight)?");

    /**
     * Rewrites the configuration of a saved adapter so that all servers read it alike. SGLang always scales by
     * {@code lora_alpha / r}, and refuses a regular expression as the targets.
     */
    static SamplerAdapter prepare(Path folder) {
        Path file = folder.resolve(AdapterFolder.CONFIG);
        ObjectNode config = HubConfig.readFile(file).json();
        List<Matcher> factors;
        try (SafetensorsFile weights = SafetensorsFile.open(folder.resolve(AdapterFolder.WEIGHTS))) {
            factors = weights.names().stream().map(FACTOR::matcher).filter(Matcher::matches).toList();
        }
        if (config.path("target_modules").isString()) {
            factors.stream().map(factor -> factor.group(1)).forEach(config.putArray("target_modules")::add);
        }
        List<String> extras = Stream
                .of("rank_pattern", "alpha_pattern", "use_dora", "modules_to_save", "trainable_token_indices")
                .filter(key -> !config.path(key).isEmpty() || config.path(key).booleanValue(false)).toList();
        int rank = config.path("r").intValue(0);
        if (config.path("use_rslora").booleanValue(false) && extras.isEmpty()) {
            config.put("use_rslora", false).put("lora_alpha",
                    config.path("lora_alpha").doubleValue() * Math.sqrt(rank));
        }
        HubFolder.write(file, config);
        return new SamplerAdapter(
                config.path("rank_pattern").valueStream().mapToInt(JsonNode::intValue).reduce(rank, Math::max),
                !config.path("target_parameters").isEmpty(),
                factors.stream().anyMatch(factor -> factor.group(2) != null || factor.group(1).endsWith("lm_head")),
                extras);
    }
}
