package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Estimate;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.advantage.Experience;
import dev.hone.objective.advantage.Statistics;

/**
 * The cost constraint of PPO-Lagrangian (Safe-RLHF, arXiv 2310.12773, eq. 11 and appendix B.4). The multiplier λ = e^η
 * increases while the mean cost of episodes is above the threshold and decreases while it is below.
 */
@SettingGroup("Cost constraint")
public record Lagrangian(
        @Setting(value = "0", doc = "Maximum mean cost per episode.")
        double threshold,
        @Setting(value = "1", above = 0, needs = "a run without cost_penalty", doc = "Initial value of the multiplier"
                + " λ.")
        double lambdaInit,
        @Setting(value = "10", above = 0, needs = "a run without cost_penalty", doc = "Maximum value of λ.")
        double lambdaMax,
        @Setting(value = "0.1", above = 0, needs = "a run without cost_penalty", doc = "Learning rate of log λ.")
        double lambdaLr,
        @Setting(value = "0", min = 0, needs = "a run without cost_penalty", doc = "Steps before the first update of"
                + " λ.")
        int lambdaUpdateDelaySteps,
        @Setting(value = "128", min = 1, doc = "Number of recent episodes whose mean cost is compared with"
                + " threshold.")
        int episodeCostWindowSize) {
    /** The least λ for standardised costs. Without it, λ would need long to recover from a time below the threshold. */
    private static final double LEAST_LAMBDA = 0.01;
    /** The largest excess that counts in an update, in standard deviations. */
    private static final double LARGEST_EXCESS = 2;

    public Lagrangian {
        Checks.ranges(Lagrangian.class, threshold, lambdaInit, lambdaMax, lambdaLr, lambdaUpdateDelaySteps,
                episodeCostWindowSize)
                .require(!(lambdaInit > lambdaMax), "lambda_init", lambdaInit, "at most lambda_max (" + lambdaMax + ")")
                .done();
    }

    /** The multiplier before the first step. */
    public Multiplier start() { return new Multiplier(this, Math.log(lambdaInit), 0, List.of()); }

    /**
     * The state of the multiplier.
     *
     * @param settings the update rule
     * @param eta η = log λ
     * @param steps number of steps so far
     * @param costs of the most recent episodes, oldest first
     */
    public record Multiplier(Lagrangian settings, double eta, long steps, List<Double> costs) {
        public Multiplier { costs = List.copyOf(costs); }

        /** λ */
        public double lambda() { return Math.exp(eta); }

        /**
         * Updates the multiplier with the costs of a step, before the policy learns from them: η + lr·(mean of the
         * recent costs − threshold)·λ, at most log λ_max. The costs exclude the KL penalty; NaN is ignored.
         */
        public Multiplier after(double... episodeCosts) {
            return updated(episodeCosts, excess -> eta + settings.lambdaLr * excess * lambda());
        }

        /**
         * Like {@link #after}, at a speed that does not depend on the unit of the costs: η + lr·excess/deviation.
         *
         * @param deviation standard deviation of the costs; if it is 0, only the sign of the excess counts
         */
        public Multiplier afterStandardised(double deviation, double[] episodeCosts) {
            double least = Math.log(Math.min(LEAST_LAMBDA, settings.lambdaInit));
            return updated(episodeCosts, excess -> {
                double standardised = deviation > 0 ? excess / deviation : Math.signum(excess);
                return Math.max(least,
                        eta + settings.lambdaLr * Math.clamp(standardised, -LARGEST_EXCESS, LARGEST_EXCESS));
            });
        }

        /** @param rule computes the next η from the excess of the mean cost over the threshold */
        private Multiplier updated(double[] episodeCosts, DoubleUnaryOperator rule) {
            List<Double> all = new ArrayList<>(costs);
            for (double cost : episodeCosts) { if (!Double.isNaN(cost)) { all.add(cost); } }
            List<Double> newest = all.subList(Math.max(0, all.size() - settings.episodeCostWindowSize), all.size());
            boolean moves = steps >= settings.lambdaUpdateDelaySteps && !newest.isEmpty();
            double excess = newest.stream().mapToDouble(cost -> cost).average().orElse(0) - settings.threshold;
            double next = moves ? rule.applyAsDouble(excess) : eta;
            return new Multiplier(settings, Math.min(next, Math.log(settings.lambdaMax)), steps + 1, newest);
        }

        /** @param scale converts the advantages of the costs to the unit of the rewards */
        public Estimates estimate(Gae gae, Experience rewards, Experience costs, double scale) {
            Estimate rewardEstimate = gae.unwhitened().of(rewards);
            Estimate caused = gae.unwhitened().of(costs);
            double[][] scaled = Arrays.stream(caused.advantages())
                    .map(tokens -> Arrays.stream(tokens).map(each -> each * scale).toArray()).toArray(double[][]::new);
            double[][] advantages = combined(rewardEstimate.advantages(), scaled);
            return new Estimates(List.of(rewardEstimate, caused),
                    gae.whitenAdvantages() ? Statistics.whitened(advantages, true) : advantages);
        }

        /** (A of the rewards − λ·A of the costs)/(1 + λ) for each token */
        double[][] combined(double[][] rewardAdvantages, double[][] costAdvantages) {
            double[][] all = new double[rewardAdvantages.length][];
            for (int i = 0; i < all.length; i++) {
                all[i] = new double[rewardAdvantages[i].length];
                for (int t = 0; t < all[i].length; t++) {
                    all[i][t] = (rewardAdvantages[i][t] - lambda() * costAdvantages[i][t]) / (1 + lambda());
                }
            }
            return all;
        }
    }

    /**
     * Training targets for a policy with a reward critic and, if costs are limited, a cost critic.
     *
     * @param all one estimate for each critic, rewards first; the returns are the critics' targets
     * @param advantages of each completion
     */
    public record Estimates(List<Estimate> all, double[][] advantages) {
        public Estimates { all = List.copyOf(all); }

        public Estimate rewards() { return all.getFirst(); }
    }
}
