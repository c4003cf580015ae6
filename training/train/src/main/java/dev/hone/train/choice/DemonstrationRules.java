package dev.hone.train.choice;

import dev.hone.train.task.AnswerForm;

/** The settings for demonstrations. */
final class DemonstrationRules {
    private DemonstrationRules() {}

    static void choose(SettingRules run) {
        if (run.task.facts()) {
            // 12 epochs are measured. Very few facts need more epochs to get enough steps. Many facts take too long.
            run.schedule(run.batch(), run.toSee(6000, Math.max(12, run.toSee(240, 30))), rate(run, 1));
        } else if (run.task.answers().isSpecialist()) {
            // 1,200 rows are measured. A wider model learns a format from fewer.
            double seen = Math.max(200, 1200 * Math.pow(Math.min(1, LearningRate.narrowness(run)), 1.5));
            run.schedule(run.batch(), run.toSee(seen, 12), rate(run, 1));
            run.chosen.put(SettingRules.BEST, false); // exact answers still rise after the held-out loss stops falling
        } else if (run.task.answers() == AnswerForm.SHORT) {
            // Unsloth's guide advises at most 3 epochs. The factor is between facts and long answers.
            run.schedule(run.batch(), run.toSee(2000, 3), rate(run, 0.5));
        } else {
            // The 2 epochs and the factor are measured. Large data needs only one epoch.
            run.schedule(run.widerBatch(), run.toSee(5000, 2), rate(run, 0.2));
        }
        if (!run.task.answers().isSpecialist()) { run.limitForgetting(); }
    }

    private static LearningRate rate(SettingRules run, double factor) {
        return (run.task.answers() == AnswerForm.LONG
                ? new LearningRate(factor, 3e-4, "tinker-cookbook")
                : new LearningRate(factor, 2e-4, "Unsloth's guide to LoRA")).orFull(run);
    }
}
