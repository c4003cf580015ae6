package dev.hone.train.choice;

import dev.hone.train.task.AnswerForm;

/** The settings for demonstrations. */
final class DemonstrationRules {
    private DemonstrationRules() {}

    static void choose(SettingRules run) {
        if (run.task.facts()) {
            // 12 epochs are measured. Very few facts need more epochs to get enough steps. Many facts take too long.
            run.schedule(run.batch(), run.toSee(6000, Math.max(12, run.toSee(240, 30))), 1);
        } else if (run.task.answers().isSpecialist()) {
            // 1,200 rows are measured. A wider model learns a format from fewer.
            double seen = Math.max(200, 1200 * Math.pow(Math.min(1, LearningRate.narrowness(run)), 1.5));
            run.schedule(run.batch(), run.toSee(seen, 12), 1);
            run.chosen.put(SettingRules.BEST, false); // exact answers still rise after the held-out loss stops falling
        } else if (run.task.answers() == AnswerForm.SHORT) {
            // Unsloth's guide advises at most 3 epochs. The factor is between facts and long answers.
            run.schedule(run.batch(), run.toSee(2000, 3), 0.5);
        } else {
            // The 2 epochs and the factor are measured. Large data needs only one epoch.
            run.schedule(run.widerBatch(), run.toSee(5000, 2), 0.2);
        }
        run.rehearse();
    }
}
