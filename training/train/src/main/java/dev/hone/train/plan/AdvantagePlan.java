package dev.hone.train.plan;

import module java.base;
import dev.hone.objective.KlEstimator;
import dev.hone.objective.Need;
import dev.hone.objective.advantage.Advantage;
import dev.hone.objective.advantage.Advantage.GroupRelative;
import dev.hone.objective.advantage.KlController;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.KlSettings;

/**
 * How a method computes advantages.
 *
 * @param shaping converts scores to rewards
 * @param kl weight of the KL divergence in the rewards; 0 if it is in the loss, or not used
 * @param advantage converts rewards to advantages
 * @param bins value bins of the critics
 * @param referenceInLoss whether the loss reads the reference's log-probs
 * @param scales whether scores are divided by the standard deviation of all scores so far
 * @param costPrice penalty in the reward per unit of cost
 * @param costBound limits costs with a multiplier that is updated before each generation
 * @param searches whether one step tries several policies, as TRPO does
 */
public record AdvantagePlan(RewardShaping shaping, KlController kl, Advantage advantage, ValueBins bins,
        boolean referenceInLoss, boolean scales, double costPrice, Optional<CostLimit> costBound, boolean searches) {
    /** @param standardised whether costs count in standard deviations */
    public record CostLimit(Lagrangian lagrangian, boolean standardised) {}

    /** Whether each reward is normalised before the sum. */
    public boolean normalisesEachReward() {
        return advantage instanceof GroupRelative relative
                && relative.multiObjectiveAggregation() == GroupRelative.Aggregation.NORMALIZE_THEN_SUM;
    }

    /**
     * Whether the policy recomputes the log-probs of its completions. It does if several policies are compared with
     * them, or if a shared critic needs the forward pass, too. It also does if the sampler computes differently, and
     * the KL penalty would carry this difference into the rewards. Otherwise the log-probs of the sampler are used.
     *
     * @param steps that train on one generation
     */
    public boolean readsAgain(long steps, boolean samplerDiffers, boolean sharedCritic) {
        return steps > 1 || searches || samplerDiffers && kl.beta() != 0 || sharedCritic;
    }

    static AdvantagePlan of(JobSettings settings, Advantage advantage, Optional<KlSettings> kl, RewardPlan rewards) {
        Optional<Double> price = rewards.costSettings().flatMap(CostSettings::costPenalty);
        RewardShaping shaping = settings.find(RewardShaping.class).orElseGet(() -> new RewardShaping(KlEstimator.K1,
                OnlinePlan.penalty(settings).missingEosPenalty(), List.of(), Optional.empty()));
        return new AdvantagePlan(shaping,
                kl.map(KlSettings::controller).orElse(KlController.fixed(0)), advantage,
                settings.find(ValueBins.class).orElse(ValueBins.NONE),
                settings.objective().needs().contains(Need.REFERENCE),
                rewards.settings().scaleRewardsRunning(), price.orElse(0.0),
                settings.find(Lagrangian.class).filter(bound -> price.isEmpty()).map(bound -> new CostLimit(bound,
                        rewards.costSettings().filter(CostSettings::standardiseCosts).isPresent())),
                settings.objective() instanceof TrustRegionObjective);
    }
}
