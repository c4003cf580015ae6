package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.train.verdict.CheckBudget;
import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.teach.TeachSettings;
import dev.hone.pipeline.teach.TeachStage;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.train.online.collect.OutlierPenalty;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ProtectionSettings;

/** Counts the answers that a rater gets, and keeps a policy that learns from the rater within {@code ratings}. */
final class RatingBudget {
    private RatingBudget() {}

    /** The completions for the policy's steps; empty unless the rater is its reward. */
    static OptionalInt completions(RlhfSettings settings) {
        return settings.raterRewards()
                ? OptionalInt.of(Math.max(1,
                        settings.ratedAnswers() - (settings.followsGuidelines() ? 0 : OutlierPenalty.COMPLETIONS)))
                : OptionalInt.empty();
    }

    /**
     * The lines of the pipeline's plan, and warnings.
     *
     * @throws dev.hone.config.ConfigException if the policy needs more ratings than the user allows
     */
    static List<Notice> plan(RlhfSettings settings, List<StageDraft> stages, StageDraft comparison, int models,
            StageRows rows, int answerTokens) {
        StageDraft policy = stages.getLast();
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
        int compared = Math.min(each, rows.count(StageRows.heldOut(StageRows.PROMPTS))) * models;
        if (settings.followsGuidelines()) {
            int tokens = answerTokens + RowSize.UNWRITTEN.orRead(List.of(), rows::prompts).tokens();
            int given = rows.count(StageRows.PROMPTS);
            // The policy is evaluated up to three times, and its verdict measures two models.
            long checks = 3L * rows.count(StageRows.heldOut(StageRows.PROMPTS)) + 2L * CheckBudget.mostRows(training);
            Optional<TeachSettings> teach = stages.stream().filter(stage -> stage.name().equals(TeachStage.NAME))
                    .findFirst()
                    .map(stage -> stage.settings(TeachSettings.class));
            Stream.of(teach.flatMap(stage -> stage.forecast(given, tokens)),
                    new GuidelineReward.Settings(settings.guidelines().orElseThrow(), settings.rater()).forecast(
                            "all stages",
                            teach.map(stage -> stage.replies(given)).orElse(0) + training + checks + compared, tokens))
                    .flatMap(Optional::stream).forEach(line -> lines.add(PipelineEstimate.summary("plan: " + line)));
            return lines;
        }
        lines.addFirst(PipelineEstimate.summary(String.format(Locale.ROOT,
                "plan: the rater gets up to %,d answers for the training%s, and %,d for the comparison of %d models%s",
                training, rounds > 1 ? " in " + rounds + " rounds" : "", compared, models,
                settings.raterRewards()
                        ? ". It also scores the evaluations and the verdict of " + policy.name()
                        : ". It also rates the reward model's best of several answers")));
        return lines;
    }

    private static long scored(JobSettings job, int prompts) {
        OnlinePlan online = RunPlan.of(job).online().orElseThrow();
        long generations = Math.ceilDiv(job.totalSteps(online.stepsPerEpoch(prompts)), online.rollouts().steps());
        return generations * online.prompts() * online.samples()
                + (job.find(ProtectionSettings.class).filter(each -> each.outlierPenalty() > 0).isPresent()
                        ? OutlierPenalty.COMPLETIONS
                        : 0);
    }
}
