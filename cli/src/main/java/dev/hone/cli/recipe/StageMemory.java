package dev.hone.cli.recipe;

import module java.base;
import dev.hone.cli.ModelNames;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.StageEstimator;
import dev.hone.train.settings.ForecastSettings.DeviceKind;

/**
 * The least memory that a training stage needs on each device, by the estimate of {@code hone plan}. A run reaches it
 * with small micro-batches and recomputed layers, which it selects itself if memory is short.
 */
record StageMemory(String stage, int devices, double bytes) {
    /** Estimates all training stages. Only the configurations of their models are downloaded. */
    static List<StageMemory> of(PipelinePlan plan, DeviceKind device, Consumer<String> notes) {
        PipelineSite site = PipelineSite
                .local(config -> ModelNames.configurations(config, Models.names(notes)), plan.out(), Optional.empty());
        return new StageEstimator(plan, site.on(device), StageEstimator.Rows.LIMITS).estimate(PipelineStage::makesModel)
                .requireComplete().stages().stream()
                .map(stage -> new StageMemory(stage.name(), stage.devices(), stage.memory().least())).toList();
    }

    String gigabytes() { return String.format(Locale.ROOT, "%.1f GB", bytes / 1e9); }
}
