package dev.hone.train.settings;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Which completions of a group a step trains on. */
@SettingGroup("Trained completions")
public record GroupSettings(
        @Setting(value = "0", min = 0, doc = "Completions of each prompt to train on: half with the highest rewards, and"
                + " half with the lowest. Advantages and objective/kl use only these. 0 = all.")
        int trainedGenerations) {
    public GroupSettings {
        new Checks().require(trainedGenerations != 1, "trained_generations", trainedGenerations, "0, or at least 2",
                "A single completion has no advantage.").done();
    }

    /** The completions that a group of this size keeps. */
    public static int trained(JobSettings job, int samples) {
        return job.find(GroupSettings.class).map(GroupSettings::trainedGenerations)
                .filter(count -> count > 0 && count < samples).orElse(samples);
    }
}
