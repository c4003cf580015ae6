package dev.hone.train.plan;

import module java.base;
import dev.hone.objective.Need;
import dev.hone.objective.advantage.Advantage;
import dev.hone.objective.advantage.Advantage.OptimalValue;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.policy.MixturePolicy;
import dev.hone.objective.policy.SolutionHint;
import dev.hone.objective.policy.TopMask;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.KlSettings;
import dev.hone.train.settings.PtxSettings;

/**
 * The parts of a method that follows the gradient of rewards. A part is present only if the run uses it.
 *
 * @param advantages empty if the policy learns from comparisons with an opponent
 * @param opponent a mixture of policy and reference (Nash-MD)
 * @param mask limits the tokens that can be sampled (NLPO)
 * @param hint for a teacher that reads correct solutions (SDPO)
 * @param optimalValue estimates the values of prompts from completions of the reference (A*PO)
 * @param demonstrations are added to each step (PPO-ptx)
 * @param onPolicyReason why the method cannot learn from completions of other weights
 */
public record PolicyGradientPlan(Optional<AdvantagePlan> advantages, Optional<KlSettings> kl,
        Optional<CriticSettings> critic,
        Optional<MixturePolicy> opponent, Optional<TopMask> mask, Optional<SolutionHint> hint,
        Optional<OptimalValue> optimalValue, Optional<PtxSettings> demonstrations, Optional<String> onPolicyReason) {
    static PolicyGradientPlan of(JobSettings settings, RewardPlan rewards) {
        Set<Need> needs = settings.objective().needs();
        Optional<Advantage> advantage = settings.find(Advantage.class);
        Optional<KlSettings> kl = settings.find(KlSettings.class);
        boolean readsValues = needs.contains(Need.VALUES) || advantage.filter(Advantage::readsValues).isPresent();
        Optional<MixturePolicy> opponent = settings.find(MixturePolicy.class);
        Optional<TopMask> mask = settings.find(TopMask.class).filter(each -> each.topMask() < 1);
        Optional<SolutionHint> hint = settings.find(SolutionHint.class).filter(each -> needs.contains(Need.TEACHER));
        Optional<String> reason = settings.objective() instanceof TrustRegionObjective
                ? Optional.of("The line search needs completions of the current policy.")
                : opponent.map(
                        any -> "The method compares completions of the current policy with those of a mixture policy.")
                        .or(() -> hint.map(any -> "The method's teacher needs completions of the current policy."))
                        .or(() -> mask.map(
                                any -> "The token mask is updated from the current policy before each generation."));
        return new PolicyGradientPlan(advantage.map(each -> AdvantagePlan.of(settings, each, kl, rewards)), kl,
                readsValues ? Optional.of(settings.own(CriticSettings.class)) : Optional.empty(), opponent, mask, hint,
                settings.find(OptimalValue.class),
                settings.find(PtxSettings.class).filter(ptx -> !ptx.ptxData().isEmpty()), reason);
    }

    public ValueBins bins() { return advantages.map(AdvantagePlan::bins).orElse(ValueBins.NONE); }
}
