package dev.hone.train.memory;

import module java.base;
import dev.hone.train.settings.TrainMode;
import dev.hone.train.settings.TrainingSettings;

/**
 * How a forecast divides a step. It fills the memory as {@link MemoryPlan} does in the run.
 *
 * @param rows per micro-batch
 * @param recomputed layers that backward computes again
 */
record ForecastCut(long rows, int recomputed) {
    /**
     * @param fixed bytes of weights and optimizer state
     * @param again whether all layers are recomputed
     * @param bytes computes the peak of tensors in a step
     */
    static ForecastCut of(ForecastRun run, long fixed, long rowTokens, long rows, int layers, boolean again,
            ToDoubleFunction<ForecastCut> bytes) {
        TrainingSettings training = run.training();
        long asked = training.optimFusedBackward() ? Long.MAX_VALUE : training.microbatchTokens();
        double room = run.hardware().stepMemory();
        if (run.hardware().onHost() && run.trainMode() == TrainMode.QLORA && Double.isFinite(room)) {
            room = Math.min(room, (double) fixed + MemoryPlan.quantisedStep(fixed));
        }
        long most = run.hardware().onHost() ? StepMemory.MOST_TOKENS : StepMemory.MOST_TOKENS_ON_GPU;
        long together = Math.clamp((asked > 0 ? asked : most) / rowTokens, 1, rows);
        if (asked == 0 && room == 0) { together = 1; } // without room, the search would end there
        while (asked == 0 && together > 1 && bytes.applyAsDouble(new ForecastCut(together, 0)) > room) { together--; }
        if (training.gradientCheckpointing().never() || training.gradientCheckpointingLayers() >= 0) {
            return new ForecastCut(together, Math.max(0, training.gradientCheckpointingLayers()));
        }
        int recomputed = again ? Integer.MAX_VALUE : room == 0 ? layers : 0;
        while (recomputed < layers && bytes.applyAsDouble(new ForecastCut(together, recomputed)) > room) {
            recomputed++;
        }
        return new ForecastCut(together, recomputed);
    }
}
