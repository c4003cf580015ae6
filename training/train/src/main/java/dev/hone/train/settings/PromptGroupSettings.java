package dev.hone.train.settings;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** The order of demonstrations that have the same prompt. */
@SettingGroup("Repeated prompts")
public record PromptGroupSettings(
        @Setting(value = "1", min = 1, doc = "Rows with the same prompt follow each other in groups of up to this size. A"
                + " step then computes their prompt once, but has fewer prompts.")
        int demonstrationsPerPrompt) {
    public static final String KEY = "demonstrations_per_prompt";

    /** The value of a run on demonstrations, or of a scorer's run. */
    public static int of(JobSettings job) {
        return job.find(PromptGroupSettings.class).map(PromptGroupSettings::demonstrationsPerPrompt)
                .or(() -> job.find(ScoreSettings.class).map(ScoreSettings::rowsPerPrompt)).orElse(1);
    }
}
