package dev.hone.train.choice;

import dev.hone.objective.registry.Supervision;

/** The settings for distillation. No run has measured them. */
final class TeacherRules {
    static final String HYBRID = "uld_use_hybrid_loss";

    private TeacherRules() {}

    static void choose(SettingRules run) {
        // Without it, the student learns the sizes of the probabilities, but not their tokens.
        if (run.task.supervision() == Supervision.FOREIGN_TEACHER) { run.chosen.put(HYBRID, true); }
        // The run is as long as one on pairs. The rate is close to the rate for long answers.
        run.schedule(run.widerBatch(), run.toSee(1000, 3), 0.25);
    }
}
