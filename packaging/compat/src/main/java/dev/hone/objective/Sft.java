package dev.hone.objective;

import dev.hone.config.Setting;

/** @deprecated Use {@link dev.hone.objective.policy.Sft}. */
@Deprecated
public record Sft(
        @Setting(value = "nll", doc = "See docs/objectives/sft.md.")
        String lossType,
        @Setting(value = "0", doc = "See docs/objectives/sft.md.")
        double labelSmoothing) {}
