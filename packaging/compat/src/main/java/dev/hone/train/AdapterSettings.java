package dev.hone.train;

import module java.base;
import dev.hone.config.Setting;

/** @deprecated Give the keys to {@link dev.hone.train.settings.Methods#settings}. */
@Deprecated
public record AdapterSettings(
        @Setting(value = "full", doc = SftJob.SETTINGS)
        String trainMode,
        @Setting(value = "16", doc = SftJob.SETTINGS)
        int loraR,
        @Setting(value = "32", doc = SftJob.SETTINGS)
        double loraAlpha,
        @Setting(value = "0.05", doc = SftJob.SETTINGS)
        double loraDropout,
        @Setting(value = "all-linear", doc = SftJob.SETTINGS)
        List<String> loraTargetModules,
        @Setting(doc = SftJob.SETTINGS)
        List<String> loraExcludeModules,
        @Setting(doc = SftJob.SETTINGS)
        List<Integer> loraLayersToTransform,
        @Setting(doc = SftJob.SETTINGS)
        List<String> loraModulesToSave,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean useRslora,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean useDora,
        @Setting(value = "true", doc = SftJob.SETTINGS)
        String initLoraWeights,
        @Setting(doc = SftJob.SETTINGS)
        Map<String, String> loraRankPattern,
        @Setting(doc = SftJob.SETTINGS)
        Map<String, String> loraAlphaPattern,
        @Setting(value = "20", doc = SftJob.SETTINGS)
        int numVirtualTokens,
        @Setting(value = "random", doc = SftJob.SETTINGS)
        String promptTuningInit,
        @Setting(doc = SftJob.SETTINGS)
        Optional<String> promptTuningInitText,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean prefixProjection,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        int encoderHiddenSize,
        @Setting(doc = SftJob.SETTINGS)
        Optional<Path> adapter,
        @Setting(value = "nf4", doc = SftJob.SETTINGS)
        String quantisation,
        @Setting(value = "true", doc = SftJob.SETTINGS)
        boolean doubleQuant,
        @Setting(value = "64", doc = SftJob.SETTINGS)
        int quantBlockSize,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean mergeAdapter) {}
