package dev.hone.objective.advantage;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Estimate;
import dev.hone.objective.MetricTotals;
import dev.hone.tensor.RunningMeanStd;

/**
 * Computes the advantage of each sampled token from rewards, on the host. Implementations are records whose components
 * are settings.
 */
public sealed interface Advantage {
    /** The advantages of a step; completions without a reward have 0. */
    Estimate of(Experience experience);

    /** Whether the critic's values ({@link Experience#values}) are required. */
    default boolean readsValues() { return false; }

    /** Default number of completions per prompt; above 1 if they are compared with each other. */
    default int usualAnswers() { return 1; }

    /**
     * Generalised advantage estimation (arXiv 1506.02438, eq. 16): δ_t = r_t + γ·V_{t+1} − V_t and A_t = δ_t +
     * γλ·A_{t+1}, with V = 0 after the end. The critic's target is G_t = A_t + V_t, computed before whitening.
     */
    @SettingGroup("Advantage: generalised estimation")
    record Gae(
            @Setting(value = "1", min = 0, max = 1, doc = "Discount factor per token.")
            double gamma,
            @Setting(value = "0.95", min = 0, max = 1, doc = "λ of generalised advantage estimation: 0 relies"
                    + " on the critic, 1 on the rewards.")
            double lam,
            @Setting(value = "false", doc = "Scale the token rewards to standard deviation 1; their mean does"
                    + " not change.")
            boolean whitenRewards,
            @Setting(value = "true", doc = "Normalise advantages to mean 0 and standard deviation 1.")
            boolean whitenAdvantages,
            @Setting(value = "false", doc = "Subtract the mean reward of the prompt's completions, or of the generation"
                    + " if the prompt has only one. The critic then need not learn the level of the rewards.")
            boolean centerRewards) implements Advantage {
        public Gae { Checks.ranges(Gae.class, gamma, lam, whitenRewards, whitenAdvantages, centerRewards).done(); }

        @Override public boolean readsValues() { return true; }

        /** The same estimation without whitening. */
        public Gae unwhitened() { return new Gae(gamma, lam, whitenRewards, false, centerRewards); }

        @Override public Estimate of(Experience e) {
            if (e.values().length != e.count()) {
                throw new IllegalArgumentException(
                        "experience without values: generalised estimation requires a critic");
            }
            double[][] rewards = centerRewards ? Statistics.centered(e) : e.rewards();
            if (whitenRewards) { rewards = Statistics.whitened(rewards, false); }
            double[][] advantages = new double[e.count()][];
            double[][] returns = new double[e.count()][];
            for (int i = 0; i < e.count(); i++) {
                advantages[i] = estimate(rewards[i], e.values()[i]);
                returns[i] = advantages[i].clone();
                for (int t = 0; t < returns[i].length; t++) { returns[i][t] += e.values()[i][t]; }
            }
            return Statistics.perToken(e, whitenAdvantages ? Statistics.whitened(advantages, true) : advantages,
                    returns, Statistics.rewards(e));
        }

        private double[] estimate(double[] rewards, double[] values) {
            double[] advantages = new double[rewards.length];
            double next = 0;
            for (int t = rewards.length - 1; t >= 0; t--) {
                double after = t + 1 < values.length ? values[t + 1] : 0;
                next = rewards[t] + gamma * after - values[t] + gamma * lam * next;
                advantages[t] = next;
            }
            return advantages;
        }
    }

    /**
     * The return from each token to the end, normalised to mean 0 and standard deviation 1 over all tokens of the step
     * (REINFORCE++, eq. 7 and 8).
     */
    @SettingGroup("Advantage: normalised over the batch")
    record BatchNormalized(
            @Setting(value = "1", min = 0, max = 1, doc = "Discount factor per token.")
            double gamma) implements Advantage {
        public BatchNormalized { Checks.ranges(BatchNormalized.class, gamma).done(); }

        @Override public Estimate of(Experience e) {
            double[][] returns = Statistics.toGo(e, gamma);
            return Statistics.perToken(e, Statistics.whitened(returns, true), returns, Statistics.rewards(e));
        }
    }

    /** The reward minus the mean reward of all completions in the step. */
    @SettingGroup("Advantage: mean baseline")
    record MeanBaseline() implements Advantage {
        @Override public Estimate of(Experience e) {
            double mean = Statistics.moments(e.totals()).mean();
            return Statistics.perCompletion(e, i -> e.total(i) - mean, Statistics.rewards(e));
        }
    }

    /**
     * The reward minus the mean reward of the prompt's completions, divided by a standard deviation + 1e-4 (arXiv
     * 2402.03300, §4.1.2). Standard deviations are unbiased. Completions without a reward are ignored. If all rewards
     * of a group are equal, its advantages are 0; the metric {@code frac_reward_zero_std} has the share of such groups.
     */
    @SettingGroup("Advantage: relative to the group")
    record GroupRelative(
            @Setting(value = "group", doc = "Divisor of the advantages: group or batch = the standard deviation of its"
                    + " rewards; mean = the group's mean reward, which favours hard prompts (MaxRL, arXiv 2602.02710);"
                    + " none = no scaling (Dr. GRPO, arXiv 2503.20783).")
            Scale scaleRewards,
            @Setting(value = "sum_then_normalize", doc = "How several rewards are combined. normalize_then_sum"
                    + " normalises each reward within its group before the sum, so its scale does not matter"
                    + " (GDPO, arXiv 2601.05242).")
            Aggregation multiObjectiveAggregation) implements Advantage {
        private static final double SMALL = 1e-4;

        public GroupRelative {
            new Checks().require(
                    multiObjectiveAggregation == Aggregation.SUM_THEN_NORMALIZE || scaleRewards == Scale.GROUP
                            || scaleRewards == Scale.BATCH,
                    "scale_rewards", scaleRewards, "no value with multi_objective_aggregation normalize_then_sum",
                    "The sum of the normalised rewards is always divided by the standard deviation of the batch.")
                    .done();
        }

        /** How several rewards become the one reward of an {@link Experience}. */
        public enum Aggregation {
            /** The weighted sum of their scores. */
            SUM_THEN_NORMALIZE,
            /** The weighted sum of scores that each have mean 0 and standard deviation 1 in their group. */
            NORMALIZE_THEN_SUM
        }

        @Override public int usualAnswers() { return 8; }

        /** Divisors of the advantages. */
        public enum Scale {
            /** The standard deviation of the rewards of a prompt. */
            GROUP,
            /** The standard deviation of the rewards of a step. */
            BATCH,
            /** No scaling, so that easy and hard prompts have the same weight (arXiv 2503.20783). */
            NONE,
            /**
             * The mean reward of a prompt (MaxRL, arXiv 2602.02710). For rewards 0 and 1, the gradient is that of the
             * log-probability of a correct completion, so hard prompts have more weight.
             */
            MEAN
        }

        @Override public Estimate of(Experience e) {
            Map<Integer, RunningMeanStd> groups = Statistics.byGroup(e);
            RunningMeanStd batch = Statistics.moments(e.totals());
            Scale scale = multiObjectiveAggregation == Aggregation.NORMALIZE_THEN_SUM ? Scale.BATCH : scaleRewards;
            return Statistics.perCompletion(e, i -> {
                RunningMeanStd group = groups.getOrDefault(e.groups()[i], RunningMeanStd.NONE);
                double gap = Statistics.isFlat(group) ? 0 : e.total(i) - group.mean();
                return switch (scale) {
                    case GROUP -> gap / (group.standardDeviation() + SMALL);
                    case BATCH -> gap / (batch.standardDeviation() + SMALL);
                    case NONE -> gap;
                    case MEAN -> gap / (Math.abs(group.mean()) + SMALL);
                };
            }, metrics(e, groups));
        }

        /** Mean and standard deviation of the rewards, and the share of completions whose group has equal rewards. */
        static MetricTotals metrics(Experience e, Map<Integer, RunningMeanStd> groups) {
            double flat = 0;
            int usable = 0;
            for (int i = 0; i < e.count(); i++) {
                if (e.usable(i)) {
                    usable++;
                    flat += Statistics.isFlat(groups.getOrDefault(e.groups()[i], RunningMeanStd.NONE)) ? 1 : 0;
                }
            }
            return Statistics.rewards(e).plus(MetricTotals.mean("frac_reward_zero_std", flat, usable));
        }
    }

    /**
     * The reward minus the mean reward of the prompt's other completions (arXiv 2402.14740, eq. 8). Completions without
     * a reward are ignored. The advantage is 0 if there is no other completion.
     */
    @SettingGroup("Advantage: leave one out")
    record LeaveOneOut(
            @Setting(value = "false", doc = "Normalise advantages to mean 0 and standard deviation 1 over the"
                    + " step.")
            boolean normalizeAdvantages) implements Advantage {
        private static final double SMALL = 1e-4;

        @Override public int usualAnswers() { return 2; }

        @Override public Estimate of(Experience e) {
            Map<Integer, RunningMeanStd> groups = Statistics.byGroup(e);
            double[] raw = new double[e.count()];
            for (int i = 0; i < raw.length; i++) {
                RunningMeanStd group = groups.getOrDefault(e.groups()[i], RunningMeanStd.NONE);
                double others = group.count() - 1;
                double reward = e.total(i);
                raw[i] = others > 0 || Double.isNaN(reward)
                        ? reward - (group.mean() * group.count() - reward) / others
                        : 0;
            }
            RunningMeanStd all = Statistics.moments(raw);
            return Statistics.perCompletion(e,
                    i -> normalizeAdvantages ? (raw[i] - all.mean()) / (all.standardDeviation() + SMALL) : raw[i],
                    GroupRelative.metrics(e, groups));
        }
    }

    /**
     * The reward minus V*, the expected reward of the optimal policy: V*(x) = β₁ · log mean_i e^(r_i/β₁) over
     * completions of the reference model, which are sampled before the first step. {@link Experience#values} has V* at
     * each token.
     */
    @SettingGroup("Advantage: optimal value")
    record OptimalValue(
            @Setting(value = "8", min = 1, doc = "Completions of the reference model per prompt.")
            int numValueSamples,
            @Setting(value = "0.5", above = 0, doc = "β₁: near 0, V* is the best reward; with large values it is the"
                    + " mean reward.")
            double beta1,
            @Setting(value = "true", doc = "Replace prompts whose reference completions all have reward 0.")
            boolean filterAllIncorrect,
            @Setting(doc = "Folder that caches the reference completions for runs with the same model, prompts and"
                    + " settings. Default: reference/ in --out.")
            Optional<Path> valueCache) implements Advantage {
        public OptimalValue {
            Checks.ranges(OptimalValue.class, numValueSamples, beta1, filterAllIncorrect, valueCache).done();
        }

        /**
         * V* from the rewards of the reference model's completions; empty if none has a reward, or if the prompt is
         * skipped.
         */
        public OptionalDouble value(double... rewards) {
            if (rewards.length == 0 || filterAllIncorrect && Arrays.stream(rewards).allMatch(reward -> reward == 0)) {
                return OptionalDouble.empty();
            }
            double most = Arrays.stream(rewards).max().orElseThrow();
            double mean = Arrays.stream(rewards).map(reward -> Math.exp((reward - most) / beta1)).average()
                    .orElseThrow();
            return OptionalDouble.of(most + beta1 * Math.log(mean));
        }

        @Override public Estimate of(Experience e) {
            double sum = Arrays.stream(e.values()).mapToDouble(values -> values[0]).sum();
            return Statistics.perCompletion(e, i -> e.total(i) - e.values()[i][0],
                    Statistics.rewards(e).plus(MetricTotals.mean("v_star", sum, e.count())));
        }
    }
}
