package dev.hone.train.choice;

import module java.base;
import dev.hone.config.ConfigWriter;
import dev.hone.config.io.Notice;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.hub.GpuWeights;
import dev.hone.text.encode.LossMode;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.task.TaskReader;

/** Formats the most important settings at the start of a run, separated into chosen values and defaults. */
public final class MainSettings {
    private static final List<String> OF_ALL = List.of("learning_rate", "num_train_epochs", "max_steps", "max_length");
    private static final List<String> OF_METHOD = List.of("loss_type", "beta", "simpo_gamma", "kl_coef", "lmbda",
            "num_generations", "max_completion_length", "max_new_tokens", "temperature", "num_iterations");
    private static final List<String> OF_ADAPTER = List.of("train_mode", "lora_r", "lora_alpha", "lora_target_modules");
    static final double USUAL_LORA_RATE = 1e-4;
    /** The rate of Tülu 3 for all weights. */
    private static final double LARGE_FULL_RATE = 5e-6;
    private static final List<String> ROWS = List.of("per_device_train_batch_size", "gradient_accumulation_steps");

    private final JobSettings settings;
    private final Set<String> given;

    /** @param given keys that the user chose, in addition to those that the settings know of */
    public MainSettings(JobSettings settings, Set<String> given) {
        this.settings = settings;
        this.given = new HashSet<>(given);
        this.given.addAll(settings.origins().keySet());
    }

    /** @param ranks number of devices that share a step */
    public List<String> lines(Optional<LossMode> learned, int ranks) {
        if (settings.totalSteps(1) == 0) { return List.of(); } // these settings are about steps
        Map<String, Object> values = new LinkedHashMap<>();
        settings.own().forEach(record -> values.putAll(ConfigWriter.toMap(record)));
        Map<String, String> chosen = new LinkedHashMap<>();
        Map<String, String> usual = new LinkedHashMap<>();
        int rows = settings.training().rowsPerStep();
        (ROWS.stream().anyMatch(given::contains) ? chosen : usual).put("rows per step",
                rows + (ranks > 1 ? " on " + ranks + " devices together" : ""));
        Map<String, Object> common = new HashMap<>(settings.toMap());
        settings.formerAdapter().map(Adapter::spec).ifPresent(saved -> {
            common.remove("lora_target_modules");
            if (saved instanceof LoraSpec lora) {
                common.put("lora_r", lora.ranks().r());
                common.put("lora_alpha", lora.ranks().alpha());
            }
        });
        Stream.of(OF_ALL, OF_METHOD, settings.adapter().trainMode().ranked() ? OF_ADAPTER : List.<String>of())
                .flatMap(List::stream)
                .filter(key -> common.containsKey(key) && (!OF_METHOD.contains(key) || values.containsKey(key)))
                .filter(key -> !key.equals(settings.training().maxSteps() > 0 ? "num_train_epochs" : "max_steps"))
                .filter(key -> !key.equals("max_length") || settings.find(RolloutSettings.class).isEmpty())
                .forEach(key -> (given.contains(key) ? chosen : usual).put(key, formatValue(common.get(key))));
        List<String> lines = new ArrayList<>();
        if (!chosen.isEmpty()) { lines.add("settings: " + text(chosen)); }
        // Records that were made in code do not tell which of their values are defaults.
        if (!usual.isEmpty()) { lines.add((given.isEmpty() ? "settings: " : "defaults: ") + text(usual)); }
        learned.filter(mode -> mode == LossMode.ASSISTANT_ONLY && !given.contains("assistant_only_loss"))
                .ifPresent(
                        mode -> lines.add("in dialogues only the assistant's replies are trained; assistant_only_loss"
                                + " false trains on every token, as TRL does by default"));
        return lines;
    }

    /** A warning if the user's rate is usual for LoRA, but the run trains all weights of a model that is not tiny. */
    public static Optional<Notice> loraRate(JobSettings settings) {
        double rate = settings.learning().learningRate();
        String origin = settings.origins().getOrDefault(SettingRules.RATE, TrainingChoice.ORIGIN);
        if (TrainingChoice.isChosen(origin) || rate < USUAL_LORA_RATE
                || settings.adapter().trainMode().adapts() || settings.origins().containsKey("train_mode")
                || !settings.learning().optim().contains("adam") || TaskReader.isEncoder(settings.model().model())
                || GpuWeights.count(settings.model().model()).parameters() < SettingRules.TINY_PARAMETERS) {
            return Optional.empty();
        }
        return Optional.of(Notice.warning("lora_rate", "learning_rate " + formatValue(rate) + " is usual for LoRA, but"
                + " this run trains all weights, for which large models use about "
                + formatValue(LARGE_FULL_RATE) + ". Set train_mode lora, or train_mode full if"
                + " you mean all weights."));
    }

    private static String text(Map<String, String> values) {
        return values.entrySet().stream().map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }

    public static String formatValue(@org.jspecify.annotations.Nullable Object value) {
        return switch (value) {
            case Double number when number == Math.rint(number) && Math.abs(number) < 1e15 ->
                Long.toString(number.longValue());
            case Double number -> number.toString().replace(".0E", "e").replace('E', 'e');
            case List<?> list -> list.stream().map(String::valueOf).collect(Collectors.joining(","));
            case Map<?, ?> map -> map.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue())
                    .collect(Collectors.joining(","));
            case null -> "none";
            default -> value.toString();
        };
    }
}
