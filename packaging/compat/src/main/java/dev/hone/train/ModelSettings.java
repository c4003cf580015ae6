package dev.hone.train;

import module java.base;
import dev.hone.config.Setting;

/** @deprecated Give the keys to {@link dev.hone.train.settings.Methods#settings}. */
@Deprecated
public record ModelSettings(
        @Setting(required = true, doc = SftJob.SETTINGS)
        Path model,
        @Setting(value = "bf16", doc = SftJob.SETTINGS)
        String dtype,
        @Setting(value = "auto", doc = SftJob.SETTINGS)
        String device,
        @Setting(value = "0", doc = SftJob.SETTINGS)
        int threads) {}
