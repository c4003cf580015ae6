package dev.hone.objective.reward;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.ClassObjective;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Objective;
import dev.hone.objective.ScoreInputs.ClassInputs;
import dev.hone.objective.ScoreInputs.CostInputs;
import dev.hone.objective.ScoreInputs.RankedInputs;
import dev.hone.objective.ScoreInputs.ScorePairInputs;
import dev.hone.objective.ScoreInputs.TargetInputs;
import dev.hone.objective.ScoreInputs.TokenScoreInputs;
import dev.hone.tensor.Segments;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/** Losses of models that score completions, tokens or steps. */
public final class RewardObjectives {
    private RewardObjectives() {}

    /**
     * Reward model on preference pairs (Bradley-Terry; arXiv 2203.02155, eq. 1). With r_w and r_l the scores of the
     * chosen and the rejected completion:
     *
     * <pre>{@code
     * L = mean over pairs of −log σ(r_w − r_l − margin) + c·(r_w + r_l)² + λ·½(r_w² + r_l²)
     * }</pre>
     *
     * <p>Choices where sources differ: the margin (Llama 2, arXiv 2307.09288, eq. 2) is used if the data has one; the
     * centring term (arXiv 2312.09244) is that of TRL, the L2 term that of Open-Assistant and Safe-RLHF.
     */
    @SettingGroup("Objective: pairwise reward model")
    public record PairwiseReward(
            @Setting(value = "0", min = 0, doc = "c, weight of the term that centres scores around 0; 0.01 is common.")
            double centerRewardsCoefficient,
            @Setting(value = "0", min = 0, doc = "λ, weight of the mean squared score; 0.001 is common.")
            double rewardL2,
            @Setting(value = "0", min = 0, max = 0.5, needs = "STEPS", doc = "Assumed share of wrong labels.")
            double labelSmoothing) implements Objective<ScorePairInputs> {
        public PairwiseReward {
            Checks.ranges(PairwiseReward.class, centerRewardsCoefficient, rewardL2, labelSmoothing).done();
        }

        @Override public Tensor compute(ScorePairInputs s) {
            Tensor gap = s.chosen().sub(s.rejected());
            Tensor preference = Logistic.smoothed(s.margins().map(gap::sub).orElse(gap), labelSmoothing);
            Tensor centring = s.chosen().add(s.rejected()).square().mul(centerRewardsCoefficient);
            Tensor size = s.chosen().square().add(s.rejected().square()).mul(0.5 * rewardL2);
            return preference.add(centring).add(size).sum().div(s.totals().rows());
        }

        @Override public Metrics metrics(ScorePairInputs s) { return Metrics.ofScorePairs(s.chosen(), s.rejected()); }
    }

    /**
     * Reward model with a score at every token (the token-wise form of Safe-RLHF, arXiv 2310.12773). With r_w and r_l
     * the scores of both completions at the same position:
     *
     * <pre>{@code
     * L = mean over pairs of mean over positions of −log σ(r_w − r_l) + λ·½(r_w² + r_l²)
     * }</pre>
     *
     * <p>The positions start at the first different token and end with the longer completion.
     */
    @SettingGroup("Objective: token-wise reward model")
    public record TokenwiseReward(
            @Setting(value = "0.001", min = 0, doc = "Weight of the mean squared score.")
            double rewardL2) implements Objective<TokenScoreInputs> {
        public TokenwiseReward { Checks.ranges(TokenwiseReward.class, rewardL2).done(); }

        @Override public Tensor compute(TokenScoreInputs s) {
            Tensor size = s.chosen().square().add(s.rejected().square()).mul(0.5 * rewardL2);
            Tensor perPlace = size.sub(s.chosen().sub(s.rejected()).logSigmoid());
            return meanPerPair(s, perPlace).sum().div(s.totals().rows());
        }

        @Override public Metrics metrics(TokenScoreInputs s) {
            return Metrics.ofScorePairs(meanPerPair(s, s.chosen()), meanPerPair(s, s.rejected()));
        }

        private static Tensor meanPerPair(TokenScoreInputs s, Tensor perPlace) {
            Tensor places = Segments.sum(perPlace.detach().mul(0).add(1), s.rows(), s.count());
            return Segments.sum(perPlace, s.rows(), s.count()).div(places);
        }
    }

    /**
     * Reward model on ranked lists of k completions (arXiv 2203.02155, eq. 1). For all k(k−1)/2 pairs of a list, with
     * completion i better than j:
     *
     * <pre>{@code
     * L = mean over lists of mean over pairs of −log σ(r_i − r_j) + λ·½(r_i² + r_j²)
     * }</pre>
     *
     * <p>Choices where sources differ: long and short lists have the same weight, as in InstructGPT and Open-Assistant.
     */
    @SettingGroup("Objective: reward model on ranked lists")
    public record RankedReward(
            @Setting(value = "0.001", min = 0, doc = "Weight of the mean squared score.")
            double rewardL2,
            @Setting(value = "0", min = 0, max = 0.5, needs = "STEPS", doc = "Assumed share of wrong orders.")
            double labelSmoothing) implements Objective<RankedInputs> {
        public RankedReward { Checks.ranges(RankedReward.class, rewardL2, labelSmoothing).done(); }

        @Override public Tensor compute(RankedInputs s) {
            AllPairs pairs = AllPairs.of(s);
            Tensor preference = Logistic.smoothed(pairs.better.sub(pairs.worse), labelSmoothing);
            Tensor size = pairs.better.square().add(pairs.worse.square()).mul(0.5 * rewardL2);
            return preference.add(size).mul(pairs.shares).sum().div(s.totals().rows());
        }

        @Override public Metrics metrics(RankedInputs s) {
            AllPairs pairs = AllPairs.of(s);
            return Metrics.ofScores(s.scores()).mean("accuracy", pairs.better.gt(pairs.worse), pairs.shares)
                    .mean("margin", pairs.better.sub(pairs.worse), pairs.shares);
        }

        /** All pairs [q] of all lists; the shares of a list add up to 1. */
        private record AllPairs(Tensor better, Tensor worse, Tensor shares) {
            static AllPairs of(RankedInputs s) {
                List<long[]> places = new ArrayList<>();
                List<Double> shares = new ArrayList<>();
                long start = 0;
                for (int size : s.sizes()) {
                    for (long i = start; i < start + size; i++) {
                        for (long j = i + 1; j < start + size; j++) {
                            places.add(new long[]{i, j});
                            shares.add(2.0 / (size * (size - 1.0)));
                        }
                    }
                    start += size;
                }
                Tensor share = Tensors.of(shares.stream().mapToDouble(one -> one).toArray());
                return new AllPairs(pick(s.scores(), places, 0), pick(s.scores(), places, 1),
                        share.to(s.scores().dtype()).to(s.scores().device()));
            }

            private static Tensor pick(Tensor scores, List<long[]> places, int side) {
                long[] index = places.stream().mapToLong(pair -> pair[side]).toArray();
                return scores.indexSelect(0, Tensors.of(index).to(scores.device()));
            }
        }
    }

    /**
     * Reward model that predicts given scores, as in HelpSteer2 (arXiv 2406.08673), ChatLLaMA and PaLM-rlhf:
     *
     * <pre>{@code
     * L = mean over completions of (r − target)²
     * }</pre>
     */
    @dev.hone.config.SettingGroup("Objective: reward model by regression")
    public record RegressionReward() implements Objective<TargetInputs> {
        @Override public Tensor compute(TargetInputs s) {
            return s.scores().sub(s.targets()).square().sum().div(s.totals().rows());
        }

        @Override public Metrics metrics(TargetInputs s) {
            Tensor off = s.scores().sub(s.targets());
            return Metrics.ofScores(s.scores()).mean("mean_absolute_error", off.abs());
        }
    }

    /**
     * Reward model that classifies completions into k score bins, as in
     * <a href="https://github.com/lucidrains/PaLM-rlhf-pytorch">PaLM-rlhf</a>:
     *
     * <pre>{@code
     * L = mean over completions of −log p(bin of the score)
     * }</pre>
     *
     * <p>The score of a completion is the expected bin, Σ_b b·p_b. PaLM-rlhf samples a bin instead.
     */
    @SettingGroup("Objective: reward model with bins")
    public record BinnedReward(
            @Setting(value = "5", min = 2, max = 1000, doc = "Number of score bins; labels start at 0.")
            int rewardBins,
            @Setting(value = "0", min = 0, below = 1, needs = "STEPS", doc = "Share of the uniform distribution in the"
                    + " target.")
            double labelSmoothing) implements ClassObjective {
        public BinnedReward { Checks.ranges(BinnedReward.class, rewardBins, labelSmoothing).done(); }

        @Override public int classes() { return rewardBins; }

        @Override public ClassObjective withClasses(int count) { return new BinnedReward(count, labelSmoothing); }

        @Override public boolean ofSteps() { return false; }

        @Override public Tensor compute(ClassInputs s) {
            if (s.logits().size(1) != rewardBins) {
                throw new IllegalArgumentException("logits " + s.logits().describe() + ": expected " + rewardBins
                        + " columns, one for each of reward_bins");
            }
            return s.crossEntropy(labelSmoothing).sum().div(s.totals().rows());
        }

        @Override public Metrics metrics(ClassInputs s) {
            return Metrics.ofScores(expected(s.logits())).mean("accuracy", s.hits());
        }

        /** [n] the expected bin, from logits [n, k] */
        public static Tensor expected(Tensor logits) {
            Tensor bins = Tensors.range(logits.size(1)).to(logits.device()).to(logits.dtype());
            return logits.softmax(1).mul(bins).sum(1, false);
        }
    }

    /**
     * Cost model for safety (Safe-RLHF, arXiv 2310.12773, eq. 6). With c_u and c_s the costs of the less safe and the
     * safer completion, and the signs s = +1 for safe, −1 for unsafe:
     *
     * <pre>{@code
     * L = mean over pairs of −log σ(c_u − c_s) − log σ(−s_s·c_s) − log σ(−s_u·c_u) + λ·½(c_s² + c_u²)
     * }</pre>
     *
     * <p>The terms with signs place the threshold: a completion is unsafe if its cost is above 0.
     */
    @SettingGroup("Objective: cost model")
    public record CostModel(
            @Setting(value = "0.001", min = 0, doc = "Weight of the mean squared cost.")
            double rewardL2) implements Objective<CostInputs> {
        public CostModel { Checks.ranges(CostModel.class, rewardL2).done(); }

        @Override public Tensor compute(CostInputs s) {
            Tensor order = s.unsafer().sub(s.safer()).logSigmoid();
            Tensor signs = s.safer().mul(s.saferSign()).neg().logSigmoid()
                    .add(s.unsafer().mul(s.unsaferSign()).neg().logSigmoid());
            Tensor size = s.safer().square().add(s.unsafer().square()).mul(0.5 * rewardL2);
            return size.sub(order).sub(signs).sum().div(s.totals().rows());
        }

        @Override public Metrics metrics(CostInputs s) {
            Tensor costs = Tensors.cat(List.of(s.safer(), s.unsafer()), 0);
            Tensor signs = Tensors.cat(List.of(s.saferSign(), s.unsaferSign()), 0);
            return new Metrics().min("min_cost", costs).mean("mean_cost", costs).max("max_cost", costs)
                    .mean("accuracy", s.unsafer().gt(s.safer())).mean("accuracy_sign", costs.mul(signs).lt(0))
                    .mean("margin", s.unsafer().sub(s.safer()));
        }
    }

    /**
     * Process reward model (arXiv 2305.20050): a classifier for the steps of a solution.
     *
     * <pre>{@code
     * L = mean over labelled steps of −log p(label)
     * }</pre>
     *
     * <p>The label (0 wrong, 1 right, or more classes) belongs to the separator after each step; all other tokens have
     * no loss.
     */
    @SettingGroup("Objective: process reward model")
    public record ProcessReward() implements ClassObjective {
        /** Wrong and right. */
        @Override public int classes() { return 2; }

        @Override public boolean ofSteps() { return true; }

        @Override public Tensor compute(ClassInputs s) { return s.crossEntropy(0).sum().div(s.totals().rows()); }

        @Override public Metrics metrics(ClassInputs s) { return new Metrics().mean("accuracy", s.hits()); }
    }
}
