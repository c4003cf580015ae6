package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.distillation.Sdft.Mode;
import dev.hone.objective.distillation.Support;
import dev.hone.objective.policy.PolicyGradient.Clip;
import dev.hone.tensor.Tensor;

/**
 * Self-distillation policy optimisation (SDPO, arXiv 2601.20802). The teacher is the model itself with a correct
 * completion in its prompt ({@link SolutionHint}). With c {@code distillation_is_clip}:
 *
 * <pre>{@code
 * D = min(ρ, c) · d(t),  mean over tokens, then over completions
 * L = λ·D + (1 − λ)·(clipped policy loss of hone grpo)
 * }</pre>
 *
 * <p>For sampled tokens, d is sg(log π(y_t) − log p_T(y_t)) · log π(y_t). Otherwise d is the divergence D_α(p_T, π) of
 * {@code hone gkd} over the policy's most probable tokens or the whole vocabulary. D is 0 if no completion of the
 * prompt was correct.
 *
 * <p>Choices where sources differ: names and defaults are those of TRL's SDPOTrainer; for sampled tokens the teacher
 * reads each completion once, when it is scored, and for whole distributions in each step.
 */
@SettingGroup("Objective: self-distillation from rewards")
public record Sdpo(
        @Setting(value = "1", min = 0, max = 1, doc = "λ, weight of the self-distillation loss.")
        double distillationWeight,
        @Setting(value = "sampled_token", needs = "distillation_weight above 0", doc = "Tokens at which policy and"
                + " teacher are compared.")
        Mode distillationMode,
        @Setting(value = "1", min = 0, max = 1, needs = "distillation_weight above 0", doc = "Divergence between"
                + " policy and teacher, as beta in hone gkd; must be 1 with sampled_token.")
        double distillationAlpha,
        @Setting(value = "100", min = 1, needs = {
                "distillation_mode topk_logits", "distillation_weight above 0"}, doc = "Number of tokens that"
                        + " topk_logits compares.")
        int distillationTopk,
        @Setting(value = "false", needs = {
                "distillation_mode topk_logits", "distillation_weight above 0"}, doc = "With topk_logits: keep all"
                        + " other tokens as one class.")
        boolean distillationAddTail,
        @Setting(value = "2", above = 0, needs = "distillation_weight above 0", doc = "Maximum importance weight"
                + " π/π_old of a token.")
        double distillationIsClip,
        @Setting(value = "dapo", needs = "distillation_weight below 1", doc = "Average of the clipped policy loss:"
                + " dapo, grpo, bnpo, dr_grpo or luspo.")
        GrpoLoss lossType,
        @Setting(value = "0.2", above = 0, below = 1, needs = {
                "distillation_weight below 1", "CLIPPING"}, doc = "Clip range of the importance ratio: 1 ± epsilon.")
        double epsilon,
        @Setting(value = "", above = 0, needs = {"distillation_weight below 1", "CLIPPING"}, doc = "Upper clip range."
                + " Default: epsilon.")
        Optional<Double> epsilonHigh) implements TaughtObjective {
    public Sdpo {
        Checks.ranges(Sdpo.class, distillationWeight, distillationMode, distillationAlpha, distillationTopk,
                distillationAddTail, distillationIsClip, lossType, epsilon, epsilonHigh)
                .require(distillationMode != Mode.SAMPLED_TOKEN || distillationAlpha == 1, "distillation_alpha",
                        distillationAlpha, "1 with distillation_mode sampled_token",
                        "Only the reverse divergence can be estimated from one token.")
                .require(lossType.clips(), "loss_type", lossType, "a clipped form: dapo, grpo, bnpo, dr_grpo or"
                        + " luspo")
                .done();
    }

    @Override public Set<Need> needs() { return distillationWeight > 0 ? Set.of(Need.TEACHER) : Set.of(); }

    @Override
    public boolean comparesAll() { return distillationWeight > 0 && distillationMode != Mode.SAMPLED_TOKEN; }

    @Override public Tensor distance(Tensor student, Tensor teacher) {
        return new Support(student, teacher).distance(distillationMode, distillationAlpha, distillationTopk,
                distillationAddTail);
    }

    @Override public Tensor compute(RolloutInputs s) {
        Tensor rewardLoss = distillationWeight < 1
                ? lossType.reduce(s, policyLoss(s)).mul(1 - distillationWeight)
                : s.completions().logProbs().mul(0).sum();
        return distillationWeight > 0
                ? rewardLoss.add(s.rowMean(s.rowMeans(distance(s))).mul(distillationWeight))
                : rewardLoss;
    }

    @Override public Metrics metrics(RolloutInputs s) {
        Metrics metrics = new Metrics();
        if (distillationWeight < 1) { lossType.report(metrics, "self_distillation/policy_loss", s, policyLoss(s)); }
        if (distillationWeight > 0) {
            Tensor known = Need.TEACHER.in(s.taught()).known();
            metrics.mean("self_distillation/distillation_loss", distance(s), s.weights().mul(known))
                    .mean("self_distillation/reprompt_sample_fraction", s.rowMeans(known), s.counted());
        }
        return metrics;
    }

    private Tensor policyLoss(RolloutInputs s) {
        return PolicyGradient.clipped(Logistic.boundedExp(s.logRatios()), s.advantages(),
                Clip.of(epsilon, epsilonHigh));
    }

    /** [P] */
    private Tensor distance(RolloutInputs s) {
        RolloutInputs.Taught teacher = Need.TEACHER.in(s.taught());
        Tensor student = s.completions().logProbs();
        Tensor weight = Logistic.boundedExp(s.logRatios().detach()).clampMax(distillationIsClip).mul(teacher.known());
        return teacher.distances().orElseGet(() -> student.sub(teacher.logProbs()).detach().mul(student)).mul(weight);
    }
}
