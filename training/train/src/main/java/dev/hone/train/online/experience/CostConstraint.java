package dev.hone.train.online.experience;

import module java.base;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.advantage.Experience;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.objective.policy.Lagrangian.Estimates;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.plan.AdvantagePlan.CostLimit;

/**
 * Keeps the mean cost below a threshold with a Lagrange multiplier λ.
 *
 * <p>With standardised costs, the policy maximises E[r − μ·c] − β·KL, where μ = λ·max(σ_r, β)/σ_c. The standard
 * deviations are those of all completions so far. In Safe-RLHF's form, it maximises E[r − λ·c]/(1 + λ) − β·KL. There the
 * weight of the costs stays below 1, which may be too little to meet the threshold.
 */
final class CostConstraint implements Stateful {
    /** Standard errors in half of a 95 % interval. */
    private static final double Z = 1.96;

    private final boolean standardised;
    private Lagrangian.Multiplier multiplier;
    private RunningMeanStd rewardMoments = RunningMeanStd.NONE;
    private RunningMeanStd costMoments = RunningMeanStd.NONE;

    CostConstraint(CostLimit limit) {
        this.standardised = limit.standardised();
        this.multiplier = limit.lagrangian().start();
    }

    /** Updates λ with the completions of a generation, and returns its metrics. */
    Map<String, Double> update(double[] rewards, double[] costs) {
        rewardMoments = rewardMoments.plus(rewards);
        costMoments = costMoments.plus(costs);
        multiplier = standardised
                ? multiplier.afterStandardised(costMoments.standardDeviation(), costs)
                : multiplier.after(costs);
        return new TreeMap<>(Map.of("train/lambda", multiplier.lambda(), "train/episode_cost",
                recentCosts().average().orElse(0)));
    }

    private DoubleStream recentCosts() { return multiplier.costs().stream().mapToDouble(cost -> cost); }

    /** The costs of a completion's tokens, which the cost critic learns. */
    double[] tokenCosts(RewardShaping shaping, double cost, double beta, double[] kl) {
        if (!standardised) { return shaping.rewards(cost, -beta, kl); }
        double deviation = costMoments.standardDeviation();
        return shaping.rewards(deviation > 0 ? (cost - costMoments.mean()) / deviation : 0, 0, kl);
    }

    /** The costs must be able to outweigh both the rewards and the KL penalty, so the larger one sets their scale. */
    Estimates estimate(Gae gae, Experience rewards, Experience costs, double beta) {
        boolean converts = standardised && !gae.whitenRewards();
        return multiplier.estimate(gae, rewards, costs, converts ? Math.max(rewardMoments.divisor(), beta) : 1);
    }

    /** A warning if the mean of the recent costs is above the threshold. */
    Optional<String> warning() {
        RunningMeanStd recent = RunningMeanStd.NONE.plus(recentCosts().toArray());
        double threshold = multiplier.settings().threshold();
        if (recent.count() == 0 || recent.mean() <= threshold) { return Optional.empty(); }
        double interval = Z * recent.standardDeviation() / Math.sqrt(recent.count());
        return Optional.of(String.format(Locale.ROOT,
                "the run ends above its cost limit: the last %.0f completions cost %.3g ± %.2g, expected at most"
                        + " threshold (%.3g). %s",
                recent.count(), recent.mean(), interval, threshold, remedy(recent.mean() - interval <= threshold)));
    }

    private String remedy(boolean withinNoise) {
        if (withinNoise) { return "The cost settles around the threshold, so set a lower one for a margin"; }
        if (!standardised) { return "Train for more steps, or start a new run with standardise_costs true"; }
        return multiplier.eta() < Math.log(multiplier.settings().lambdaMax())
                ? "Train for more steps, or raise lambda_init or learning_rate"
                : "The multiplier has reached lambda_max, so the limit may be impossible to meet. If some completions in"
                        + " rollouts.jsonl meet it, train for more steps; otherwise raise threshold";
    }

    @Override public StateDict stateDict() {
        StateDict state = StateDict
                .ofValues(Map.of("eta", multiplier.eta(), "steps", multiplier.steps(), "costs", multiplier.costs()));
        return standardised
                ? state.with("reward_moments", StateDict.of(rewardMoments)).with("cost_moments",
                        StateDict.of(costMoments))
                : state;
    }

    @Override public void loadStateDict(StateDict state) {
        multiplier = new Lagrangian.Multiplier(multiplier.settings(), state.number("eta"), state.whole("steps"),
                Arrays.stream(state.numbers("costs")).boxed().toList());
        rewardMoments = state.part("reward_moments").runningMeanStd();
        costMoments = state.part("cost_moments").runningMeanStd();
    }
}
