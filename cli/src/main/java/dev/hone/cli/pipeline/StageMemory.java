package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.hub.Models;
import dev.hone.train.memory.Forecast;
import dev.hone.train.memory.ForecastSpeed;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.TrainingSettings;

/**
 * The least memory that a training stage needs on each device, by the estimate of {@code hone plan}. A run reaches it
 * with small micro-batches and recomputed layers, which it selects itself if memory is short.
 */
record StageMemory(String stage, int devices, double bytes) {
    /** Keys with the same meaning in a run and in {@code hone plan}. */
    private static final List<String> SAME = List.of("model", "train_mode", "num_layers_unfrozen", "lora_r", "dtype",
            "optim", "num_generations", "max_staleness", "critic", "num_value_layers_unfrozen", "sharding",
            "tensor_parallel_size", "model_placement", "reward_model", "teacher_model");
    /** Memory does not depend on the speed. */
    private static final ForecastSpeed ANY = new ForecastSpeed(1, 1, 1, "");

    /** Estimates all training stages. Only the configurations of their models are downloaded. */
    static List<StageMemory> of(PipelinePlan plan, DeviceKind device, Consumer<String> notes) {
        List<StageMemory> all = new ArrayList<>();
        for (PipelineStage stage : plan.stages().stream().filter(PipelineStage::makesModel).toList()) {
            ForecastSettings settings = Models.names(notes).resolve(settings(plan, stage, device));
            Forecast forecast = Forecast.of(settings, ANY);
            all.add(new StageMemory(stage.name(), settings.devices(), forecast.peak().total()));
        }
        return all;
    }

    private static ForecastSettings settings(PipelinePlan plan, PipelineStage stage, DeviceKind device) {
        Map<String, Object> run = plan.provisional(stage).toMap();
        TrainingSettings training = stage.config().get(TrainingSettings.class);
        int length = number(run, "max_length");
        int completion = Math.max(1, length / 2);
        int rows = training.rowsPerStep();
        if (stage.command().settings().contains(RolloutSettings.class)) { // max_length limits only the prompt
            completion = number(run, "max_completion_length");
            length = completion + (number(run, "prompt_tokens") > 0 ? number(run, "prompt_tokens") : length);
            rows *= number(run, "num_mini_batches");
        }
        Map<String, Object> values = new HashMap<>(run);
        values.keySet().retainAll(SAME);
        values.putAll(Map.of("objective", stage.command().name(), "max_length", length, "max_completion_length",
                completion, "rows", rows, "microbatch_tokens", length, "gradient_checkpointing",
                !training.gradientCheckpointing().never(), "devices", plan.devices(stage), "device",
                device.name().toLowerCase(Locale.ROOT).replace('_', '-')));
        return ConfigReader.record(ForecastSettings.class, values);
    }

    private static int number(Map<String, Object> settings, String key) {
        return ((Number) settings.getOrDefault(key, 0)).intValue();
    }

    String gigabytes() { return String.format(Locale.ROOT, "%.1f GB", bytes / 1e9); }
}
