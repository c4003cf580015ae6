package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Whether a run on judged answers first learns to write the chosen or good completions. */
@SettingGroup("Imitation")
public record ImitationSettings(
        @Setting(value = "0", doc = "Share of the steps that only imitate the chosen or good completions, from 0 to"
                + " below 1. They have 2.5 times the learning rate. The later steps add the method's loss. auto = 0.75"
                + " for labels and ratings, and for pairs whose chosen completions the model cannot write yet;"
                + " otherwise 0.")
        String imitationShare) {
    private static final String AUTO = "auto";

    public ImitationSettings {
        new Checks().require(imitationShare.matches(AUTO + "|0|0?\\.\\d+"), "imitation_share", imitationShare,
                "auto, or a number from 0 to below 1").done();
    }

    /** The share; empty if a measurement decides. */
    public OptionalDouble share() {
        return imitationShare.equals(AUTO)
                ? OptionalDouble.empty()
                : OptionalDouble.of(Double.parseDouble(imitationShare));
    }
}
