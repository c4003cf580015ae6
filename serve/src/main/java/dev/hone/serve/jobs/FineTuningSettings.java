package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Base models and training settings of fine-tuning jobs. Requests cannot change them. */
@SettingGroup("Fine-tuning jobs")
public record FineTuningSettings(
        @Setting(value = "jobs", doc = "Folder with uploaded files, jobs and the models that they trained.")
        Path jobs,
        @Setting(doc = "Maps the model names that clients use to open models, such as gpt-4.1-mini: ORG/MODEL. A *"
                + " matches any characters, and the longest matching name wins. Other names are"
                + " refused.")
        Map<String, String> baseModels,
        @Setting(value = "1", min = 1, doc = "Number of jobs that train at the same time; further jobs are"
                + " queued.")
        int parallelJobs,
        @Setting(doc = "Training settings for all jobs, such as train_mode: full or max_length: 4096. By default, jobs"
                + " train LoRA adapters on rows of up to 2048 tokens.")
        Map<String, String> jobSettings,
        @Setting(value = "false", doc = "Send result files as plain CSV. OpenAI sends them in Base64.")
        boolean plainResults) {
    /** Settings that only the request or the job's folder determines. */
    private static final Set<String> RESERVED = Set.of("model", "data", "eval_data", "out", "resume", "overwrite",
            "seed", "num_train_epochs", "reward", "save_strategy");

    public FineTuningSettings {
        baseModels = Map.copyOf(baseModels);
        jobSettings = Map.copyOf(jobSettings);
        Checks checks = new Checks();
        baseModels.forEach((name, model) -> checks.require(!name.isBlank() && !model.isBlank(), "base_models",
                name + ": " + model, "a client-facing name and a model"));
        jobSettings.keySet().stream().filter(RESERVED::contains).sorted().forEach(key -> checks.require(false,
                "job_settings", key, "settings that a job does not set itself"));
        checks.done();
    }

    /** Returns a copy with further training settings. Those of {@code job_settings} take precedence. */
    public FineTuningSettings withDefaults(Map<String, String> defaults) {
        Map<String, String> all = new HashMap<>(defaults);
        all.putAll(jobSettings);
        return new FineTuningSettings(jobs, baseModels, parallelJobs, all, plainResults);
    }

    /** Returns the base model for a requested name, according to the longest matching pattern. */
    Optional<String> base(String name) { return named(baseModels, name); }

    /** Returns the value of the longest matching pattern. */
    static Optional<String> named(Map<String, String> patterns, String name) {
        return patterns.entrySet().stream().filter(entry -> fits(entry.getKey(), name))
                .max(Comparator.comparingInt(entry -> entry.getKey().length() + (entry.getKey().equals(name) ? 1 : 0)))
                .map(Map.Entry::getValue);
    }

    private static boolean fits(String pattern, String name) {
        String regex = Arrays.stream(pattern.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        return name.matches(regex);
    }
}
