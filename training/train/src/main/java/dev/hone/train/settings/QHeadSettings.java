package dev.hone.train.settings;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Settings of the Q heads, named as in trlX. */
@SettingGroup("Q heads")
public record QHeadSettings(
        @Setting(value = "true", doc = "Learn two Q heads and use the smaller value of their target copies;"
                + " false = one head.")
        boolean twoQs,
        @Setting(value = "0.001", above = 0, max = 1, doc = "Share of the Q head's weights in each update of"
                + " its target copy.")
        double alpha,
        @Setting(value = "5", min = 1, doc = "Optimizer steps between updates of the target copies.")
        int stepsForTargetQSync,
        @Setting(value = "true", doc = "Normalise the total rewards of the training completions to mean 0 and"
                + " standard deviation 1.")
        boolean normaliseRewards) {
    /** Number of Q heads. */
    public int heads() { return twoQs ? 2 : 1; }
}
