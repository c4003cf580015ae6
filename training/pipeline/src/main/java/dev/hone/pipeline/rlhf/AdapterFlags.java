package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.YamlFile.Section;
import dev.hone.pipeline.plan.Overrides;

/** Interprets the user's flags for stages that hand on one adapter. */
final class AdapterFlags {
    static final String MERGE = "merge_adapter";
    private static final String MODE = "train_mode";
    /** A run that continues an adapter cannot change these settings, nor those that begin with {@code lora_}. */
    private static final Set<String> FIXED = Set.of("use_rslora", "use_dora", "init_lora_weights",
            "num_layers_unfrozen",
            "lisa_activated_layers", "layerwise_lr_decay");

    private AdapterFlags() {}

    /**
     * Whether the flags let the other stages continue the adapter of an SFT stage.
     *
     * @param given the user's values for that stage
     */
    static boolean allowContinuing(Section given, Overrides overrides, ConfigReader reader) {
        return Stream.concat(Stream.of("reward"), overrides.stages()).distinct()
                .map(stage -> overrides.unread().values(stage, reader, List.of()))
                .allMatch(other -> other.text(MODE).orElse("lora").matches("(?i)q?lora") && other.keys().stream()
                        .filter(key -> FIXED.contains(key) || key.startsWith("lora_"))
                        .allMatch(key -> Objects.equals(other.toMap().get(key), given.toMap().get(key))));
    }

    /** With QLoRA, {@code merge_adapter true} for all stages applies only to the policy and the result. */
    static Section withoutCommonMerge(Section given, Overrides overrides, String stage, ConfigReader reader) {
        boolean quantised = given.text(MODE).map("qlora"::equalsIgnoreCase)
                .orElseGet(() -> given.keys().contains("quantisation"));
        return quantised && given.text(MERGE).filter(value -> !value.equalsIgnoreCase("false")).isPresent()
                && !overrides.values(stage, reader, List.of(MERGE)).keys().contains(MERGE)
                        ? given.without(MERGE)
                        : given;
    }
}
