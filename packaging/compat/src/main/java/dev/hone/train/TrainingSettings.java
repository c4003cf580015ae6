package dev.hone.train;

import module java.base;
import dev.hone.config.Setting;

/** @deprecated Give the keys to {@link dev.hone.train.settings.Methods#settings}. */
@Deprecated
public record TrainingSettings(
        @Setting(value = "8", doc = SftJob.SETTINGS)
        int perDeviceTrainBatchSize,
        @Setting(value = "1", doc = SftJob.SETTINGS)
        int gradientAccumulationSteps,
        @Setting(value = "3", doc = SftJob.SETTINGS)
        double numTrainEpochs,
        @Setting(value = "-1", doc = SftJob.SETTINGS)
        long maxSteps,
        @Setting(value = "1", doc = SftJob.SETTINGS)
        double maxGradNorm,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double neftuneNoiseAlpha,
        @Setting(value = "42", doc = SftJob.SETTINGS)
        long seed,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        int microbatchTokens,
        @Setting(value = "auto", doc = SftJob.SETTINGS)
        String gradientCheckpointing,
        @Setting(value = "-1", doc = SftJob.SETTINGS)
        int gradientCheckpointingLayers,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean activationOffloading,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean optimFusedBackward,
        @Setting(value = "3", doc = SftJob.SETTINGS)
        int maxSkippedSteps) {}
