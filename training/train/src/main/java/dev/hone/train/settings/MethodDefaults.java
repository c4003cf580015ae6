package dev.hone.train.settings;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.Defaults;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.optim.LearningSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.json.JsonMapper;

/**
 * The defaults of one method, from {@code defaults.yaml}. LoRA has a higher learning rate. If {@code out} contains a
 * run, the defaults of that run apply, so that runs and pipelines can resume after defaults have
 * changed.
 */
record MethodDefaults(Map<String, String> ofMethod) implements Defaults {
    private static final Map<String, Map<String, String>> ALL = all();

    private static final String RATE = "learning_rate";
    private static final String CRITIC_RATE = "critic_learning_rate";
    /** The most steps of a short run. Adam's usual momentum would use only a part of its last batches. */
    private static final int SHORT_RUN = 50;
    private static final BigDecimal LORA_FACTOR = BigDecimal.TEN;
    /** TRL's keys for an adapter. A configuration with one of them keeps TRL's learning rate. */
    private static final List<String> TRL_ADAPTERS = List.of("use_peft", "load_in_4bit", "load_in_8bit");

    static MethodDefaults of(String method) { return new MethodDefaults(ALL.getOrDefault(method, Map.of())); }

    private static Map<String, Map<String, String>> all() {
        Map<String, Map<String, String>> all = new HashMap<>();
        Object yaml = new Load(LoadSettings.builder().build())
                .loadFromString(Methods.resource("defaults.yaml"));
        ((Map<?, ?>) yaml).forEach((methods, values) -> {
            Map<String, String> texts = new LinkedHashMap<>();
            ((Map<?, ?>) values).forEach((key, value) -> texts.put(key.toString(), value.toString()));
            for (String method : methods.toString().split("\\s+", -1)) {
                all.computeIfAbsent(method, _ -> new LinkedHashMap<>()).putAll(texts);
            }
        });
        return all;
    }

    @Override public Map<String, String> of(Function<String, Optional<String>> given) {
        Map<String, String> defaults = new LinkedHashMap<>(forTrainMode(given));
        defaults.put("max_length", "");
        StoredManifest former = given.apply("out").filter(folder -> !isTrue(given.apply("overwrite")))
                .map(MethodDefaults::manifest).orElse(StoredManifest.NONE);
        Set<String> stated = former.origins().keySet();
        defaults.replaceAll((key, text) -> {
            if (former.hasSettings() && !stated.contains(key)) { return former.text(key); }
            return applies(key, given) ? text : "";
        });
        if (isTrue(given.apply("resume"))) {
            former.settings().forEach((key, value) -> {
                if (DataSettings.MAPPING.contains(key) && !value.equals(List.of())) {
                    defaults.put(key, JsonMapper.shared().writeValueAsString(value));
                }
            });
        }
        defaults.values().removeIf(String::isEmpty); // these keep the default of their record
        return defaults;
    }

    /** Whether a default fits the user's other settings. */
    private static boolean applies(String key, Function<String, Optional<String>> given) {
        boolean fromTrl = given.apply("sft_model_path").isPresent();
        return switch (key) {
            case "value_head_init" -> given.apply("critic").filter("shared"::equalsIgnoreCase).isPresent();
            case "critic_init", "clip_critic_separately" -> !fromTrl;
            case CRITIC_RATE -> !fromTrl && given.apply(RATE).isEmpty();
            case "adam_beta1" -> !fromTrl && given.apply("optim").isEmpty() && given.apply("max_steps")
                    .filter(steps -> steps.matches("[1-9]\\d?") && Integer.parseInt(steps) <= SHORT_RUN).isPresent();
            default -> true;
        };
    }

    private Map<String, String> forTrainMode(Function<String, Optional<String>> given) {
        boolean lora = given.apply("train_mode").filter(mode -> mode.matches("(?i)q?lora")).isPresent();
        if (!lora || TRL_ADAPTERS.stream().map(given).anyMatch(MethodDefaults::isTrue)) { return ofMethod; }
        String full = ofMethod.getOrDefault(RATE,
                Double.toString(ConfigReader.record(LearningSettings.class, Map.of()).learningRate()));
        Map<String, String> raised = new LinkedHashMap<>(ofMethod);
        raised.put(RATE, full);
        for (String key : List.of(RATE, CRITIC_RATE)) {
            raised.computeIfPresent(key, (_, rate) -> new BigDecimal(rate).multiply(LORA_FACTOR).toPlainString());
        }
        return raised;
    }

    private static boolean isTrue(Optional<String> value) { return value.filter("true"::equalsIgnoreCase).isPresent(); }

    private static StoredManifest manifest(String out) {
        // the setting reports an invalid path
        return TryParse.path(out).map(EarlierRun::manifest).orElse(StoredManifest.NONE);
    }
}
