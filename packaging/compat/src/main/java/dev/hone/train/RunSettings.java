package dev.hone.train;

import module java.base;
import dev.hone.config.Setting;

/** @deprecated Give the keys to {@link dev.hone.train.settings.Methods#settings}. */
@Deprecated
public record RunSettings(
        @Setting(required = true, doc = SftJob.SETTINGS)
        Path out,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean resume,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean resumeAnyway,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean overwrite,
        @Setting(value = "500", doc = SftJob.SETTINGS)
        long saveSteps,
        @Setting(value = "2", doc = SftJob.SETTINGS)
        int saveTotalLimit,
        @Setting(value = "fp32", doc = SftJob.SETTINGS)
        String saveDtype,
        @Setting(value = "5", doc = SftJob.SETTINGS)
        double maxShardSize,
        @Setting(value = "10", doc = SftJob.SETTINGS)
        long loggingSteps,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        long evalSteps,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        int earlyStoppingPatience,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double earlyStoppingThreshold,
        @Setting(value = "true", doc = SftJob.SETTINGS)
        boolean loadBestModelAtEnd,
        @Setting(value = "3", doc = SftJob.SETTINGS)
        int samples,
        @Setting(value = "true", doc = SftJob.SETTINGS)
        boolean tensorboard) {}
