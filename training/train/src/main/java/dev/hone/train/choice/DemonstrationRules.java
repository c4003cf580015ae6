package dev.hone.train.choice;

import module java.base;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.PromptGroupSettings;
import dev.hone.train.task.AnswerForm;

/** The settings for demonstrations. */
final class DemonstrationRules {
    private static final int PROMPT_GROUP = 4;
    /** A step on fewer prompts must save this share of its tokens. */
    private static final double LEAST_SAVED_SHARE = 1.0 / 6;
    /** With short rows, the time of a step depends little on its tokens. */
    private static final int LEAST_SAVED_TOKENS = 12;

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

    /** Groups the rows of each prompt if long prompts repeat often. docs/results.md has the effect on the answers. */
    static LengthRules.Chosen groupedByPrompt(RunPlan plan, LengthRules.Chosen separate) {
        JobSettings job = plan.settings();
        if (job.find(PromptGroupSettings.class).isEmpty() || job.data().packing() || job.data().hasStreams()) {
            return separate;
        }
        Map<String, Object> settings = new LinkedHashMap<>(separate.settings());
        settings.put(PromptGroupSettings.KEY, PROMPT_GROUP);
        RowLengths grouped = RowLengths.read(plan.with(settings));
        double saved = grouped.shared() - separate.lengths().shared();
        return saved >= Math.max(LEAST_SAVED_TOKENS, LEAST_SAVED_SHARE * grouped.tokens())
                ? new LengthRules.Chosen(settings, grouped)
                : separate;
    }
}
