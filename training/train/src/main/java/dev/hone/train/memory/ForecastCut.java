package dev.hone.train.memory;

import module java.base;
import dev.hone.train.settings.ForecastSettings;

/**
 * How a forecast divides a step. On a GPU, it fills the memory as {@link MemoryPlan} does in the run.
 *
 * @param rows per micro-batch
 * @param recomputed layers that backward computes again
 */
record ForecastCut(long rows, int recomputed) {
    /** The gigabytes in the name of a GPU are gibibytes. */
    private static final double GIBIBYTES = (1L << 30) / 1e9;

    /**
     * @param again whether all layers are recomputed
     * @param bytes computes the peak of tensors in a step
     */
    static ForecastCut of(ForecastSettings settings, long rowTokens, long rows, int layers, boolean again,
            ToDoubleFunction<ForecastCut> bytes) {
        int asked = settings.microbatchTokens();
        if (settings.device() == ForecastSettings.DeviceKind.CPU) {
            return new ForecastCut(Math.clamp((asked > 0 ? asked : StepMemory.MOST_TOKENS) / rowTokens, 1, rows),
                    again ? Integer.MAX_VALUE : 0);
        }
        double room = MemoryPlan.GPU_SHARE * GIBIBYTES * settings.device().memory();
        long together = Math.clamp((asked > 0 ? asked : StepMemory.MOST_TOKENS_ON_GPU) / rowTokens, 1, rows);
        while (asked == 0 && together > 1 && bytes.applyAsDouble(new ForecastCut(together, 0)) > room) { together--; }
        int recomputed = again ? Integer.MAX_VALUE : 0;
        while (recomputed < layers && bytes.applyAsDouble(new ForecastCut(together, recomputed)) > room) {
            recomputed++;
        }
        return new ForecastCut(together, recomputed);
    }
}
