package dev.hone.train.memory;

import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.TeacherSettings;

/**
 * The rows of a step, which are all equally long.
 *
 * @param rows texts, pairs, or the completions of a generation
 * @param length tokens of a prompt and one completion
 * @param completion tokens of a completion
 * @param headShare the share of the tokens that have a loss, and so pass the output layer
 */
public record StepShape(int rows, int length, int completion, double headShare) {
    /**
     * The shape for rows of data. Generated completions are as long as the settings allow.
     *
     * @param length tokens of a row, which is only a prompt for an online method
     */
    public static StepShape of(RunPlan plan, int length, int completion, double headShare) {
        int rows = plan.settings().training().rowsPerStep();
        if (plan.online().isPresent()) {
            RolloutSettings rollouts = plan.online().map(OnlinePlan::rollouts).orElseThrow();
            return new StepShape(rows * rollouts.numMiniBatches(), length + rollouts.maxCompletionLength(),
                    rollouts.maxCompletionLength(), 1);
        }
        double generated = plan.generatedShare() * plan.distillation().map(TeacherSettings::maxNewTokens).orElse(0);
        int mixed = (int) Math.ceil(generated + (1 - plan.generatedShare()) * completion);
        return new StepShape(rows, Math.max(1, length - completion) + mixed, mixed, headShare);
    }
}
