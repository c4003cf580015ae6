package dev.hone.train;

import module java.base;
import dev.hone.config.Setting;

/** @deprecated Give the keys to {@link dev.hone.train.settings.Methods#settings}. */
@Deprecated
public record DataSettings(
        @Setting(required = true, doc = SftJob.SETTINGS)
        List<String> data,
        @Setting(doc = SftJob.SETTINGS)
        List<String> evalData,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        double evalSplit,
        @Setting(doc = SftJob.SETTINGS)
        String datasetTextField,
        @Setting(doc = SftJob.SETTINGS)
        String messagesField,
        @Setting(doc = SftJob.SETTINGS)
        String promptField,
        @Setting(doc = SftJob.SETTINGS)
        String completionField,
        @Setting(value = "none", doc = SftJob.SETTINGS)
        String dialogueFormat,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean skipBadRows,
        @Setting(doc = SftJob.SETTINGS)
        String chatTemplate,
        @Setting(value = "1024", doc = SftJob.SETTINGS)
        int maxLength,
        @Setting(value = "keep_start", doc = SftJob.SETTINGS)
        String truncationMode,
        @Setting(doc = SftJob.SETTINGS)
        Optional<Boolean> completionOnlyLoss,
        @Setting(doc = SftJob.SETTINGS)
        Optional<Boolean> assistantOnlyLoss,
        @Setting(value = "false", doc = SftJob.SETTINGS)
        boolean packing,
        @Setting(value = "bfd", doc = SftJob.SETTINGS)
        String packingStrategy,
        @Setting(value = "true", doc = SftJob.SETTINGS)
        boolean shuffleDataset) {}
