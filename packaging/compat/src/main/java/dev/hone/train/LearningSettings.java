package dev.hone.train;

import module java.base;
import dev.hone.config.Setting;

/** @deprecated Give the keys to {@link dev.hone.train.settings.Methods#settings}. */
@Deprecated
public record LearningSettings(
        @Setting(value = "2e-5", doc = SftJob.SETTINGS)
        double learningRate,
        @Setting(value = "adamw", doc = SftJob.SETTINGS)
        String optim,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean optimOffload,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double weightDecay,
        @Setting(value = "0.9", doc = SftJob.SETTINGS)
        double adamBeta1,
        @Setting(value = "0.999", doc = SftJob.SETTINGS)
        double adamBeta2,
        @Setting(value = "1e-8", doc = SftJob.SETTINGS)
        double adamEpsilon,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double momentum,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean nesterov,
        @Setting(value = "linear", doc = SftJob.SETTINGS)
        String lrSchedulerType,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double warmupSteps,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double warmupRatio,
        @Setting(doc = SftJob.SETTINGS)
        Map<String, String> lrSchedulerKwargs,
        @Setting(value = "1", doc = SftJob.SETTINGS)
        double layerwiseLrDecay,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double headLearningRate,
        @Setting(value = "-1", doc = SftJob.SETTINGS)
        int numLayersUnfrozen,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        int lisaActivatedLayers,
        @Setting(value = "20", doc = SftJob.SETTINGS)
        int lisaIntervalSteps) {}
