package dev.hone.train.settings;

import module java.base;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** How a run on rewards keeps its policy from degenerating. */
@SettingGroup("Protection")
public record ProtectionSettings(
        @Setting(value = "0", min = 0, needs = "NO_ENVIRONMENT", doc = "Penalty for completions that are cut off, copy their prompt, or are"
                + " much longer, shorter or more repetitive than usual, in standard deviations of the first rewards."
                + " Usual are the answers that the reward model was trained on, or else the first completions. 0 ="
                + " none.")
        double outlierPenalty,
        @Setting(value = "true", needs = "outlier_penalty", doc = "Apply outlier_penalty to copies of the prompt even if more"
                + " than a tenth of the preferred answers are copies.")
        boolean penaliseCopies,
        @Setting(value = "false", freeOnResume = true, doc = "End the run when its completions collapse, and save the"
                + " last healthy weights as the model.")
        boolean stopOnCollapse,
        @Setting(value = "0", min = 0, needs = {
                "EVALUATION", "KL_METRIC"}, doc = "Prefer checkpoints near the"
                        + " reference. Each doubling of objective/kl beyond 1 divides the gain of an evaluation by 1 plus this"
                        + " value. 0 = the highest reward is the best.")
        double klDiscount,
        @Setting(freeOnResume = true, doc = "Folder that stores each completion with its scores at once. A fault of a"
                + " reward then ends the run.")
        Optional<Path> ratingsFolder) {
    /** The {@code outlier_penalty} that Hone chooses and advises. */
    public static final double USUAL_PENALTY = 2;
}
