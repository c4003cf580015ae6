package dev.hone.cli.recipe;

import module java.base;
import dev.hone.cli.ModelNames;
import dev.hone.config.Config;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.PipelinePlan;
import dev.hone.pipeline.PipelineStage;
import dev.hone.train.settings.ForecastSettings.DeviceKind;

/**
 * The least memory that a training stage needs on each device, by the estimate of {@code hone plan}. A run reaches it
 * with small micro-batches and recomputed layers, which it selects itself if memory is short.
 */
record StageMemory(String stage, int devices, double bytes) {
    /** Estimates all training stages. Only the configurations of their models are downloaded. */
    static List<StageMemory> of(PipelinePlan plan, DeviceKind device, Consumer<String> notes) {
        List<StageMemory> all = new ArrayList<>();
        for (PipelineStage stage : plan.stages().stream().filter(PipelineStage::makesModel).toList()) {
            Config config = ModelNames.configurations(plan.provisional(stage), Models.names(notes));
            all.add(new StageMemory(stage.name(), plan.devices(stage),
                    plan.forecast(stage, config, device).peak().total()));
        }
        return all;
    }

    String gigabytes() { return String.format(Locale.ROOT, "%.1f GB", bytes / 1e9); }
}
