package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.train.online.collect.OutlierPenalty;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;

/** Counts the answers that a rater gets, and keeps a policy that learns from the rater within {@code ratings}. */
final class RatingBudget {
    private RatingBudget() {}

    /** The completions for the policy's steps; empty unless the rater is its reward. */
    static OptionalInt completions(RlhfSettings settings) {
        return settings.raterRewards()
                ? OptionalInt.of(Math.max(1, settings.ratedAnswers() - OutlierPenalty.COMPLETIONS))
                : OptionalInt.empty();
    }

    /**
     * The lines of the pipeline's plan, and warnings.
     *
     * @throws dev.hone.config.ConfigException if the policy needs more ratings than the user allows
     */
    static List<Notice> plan(RlhfSettings settings, StageDraft policy, StageDraft comparison, int models,
            StageRows rows, int answerTokens) {
        int rounds = settings.ratingRounds();
        long training = rounds == 0 ? 0 : (long) rounds * settings.answersPerRound();
        if (settings.raterRewards()) {
            training = scored(policy.job(), rows.count(StageRows.PROMPTS));
            new Checks().require(settings.ratings().isEmpty() || training <= settings.ratedAnswers(), "ratings",
                    settings.ratedAnswers(), "at least " + training + " for the steps of " + policy.name(),
                    "Raise it, or give that stage fewer or smaller steps.").done();
        }
        int each = comparison.section().get("comparisons") instanceof Number given
                ? given.intValue()
                : CompareStage.comparisons(settings.byPeople());
        List<Notice> lines = new ArrayList<>(new RatingPlan(settings, rows, answerTokens, each, models).notices());
        if (settings.byPeople()) { return lines; }
        lines.addFirst(PipelineEstimate.summary(String.format(Locale.ROOT,
                "plan: the rater gets up to %,d answers for the training%s, and %,d for the comparison of %d models%s",
                training, rounds > 1 ? " in " + rounds + " rounds" : "", each * models, models,
                settings.raterRewards()
                        ? ". It also scores the evaluations and the verdict of " + policy.name()
                        : ". It also rates the reward model's picks")));
        return lines;
    }

    private static long scored(JobSettings job, int prompts) {
        OnlinePlan online = RunPlan.of(job).online().orElseThrow();
        long generations = Math.ceilDiv(job.totalSteps(online.stepsPerEpoch(prompts)), online.rollouts().steps());
        return generations * online.prompts() * online.samples() + OutlierPenalty.COMPLETIONS;
    }
}
