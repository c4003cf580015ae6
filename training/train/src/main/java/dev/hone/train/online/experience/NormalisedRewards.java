package dev.hone.train.online.experience;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.reward.Score;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.train.online.collect.OutlierPenalty;
import dev.hone.train.online.collect.RolloutGroup;

/**
 * Normalises each reward among the completions of a prompt, and then computes their weighted sum (GDPO, arXiv
 * 2601.05242). A missing score adds 0.
 *
 * @param outlierPenalty the weight of the {@link OutlierPenalty}, which is not normalised: its unit is already one
 *         standard deviation
 */
public record NormalisedRewards(List<NamedReward> rewards,
        double outlierPenalty) implements UnaryOperator<RolloutGroup> {
    private static final double SMALL = 1e-4;

    /** @param group has only completions with a total */
    @Override public RolloutGroup apply(RolloutGroup group) {
        double[] totals = new double[group.scores().size()];
        for (NamedReward reward : rewards) {
            List<Score> scores = Objects.requireNonNull(group.byName().get(reward.name()), reward.name());
            DoubleUnaryOperator weighted = weighted(reward, scores);
            for (int i = 0; i < totals.length; i++) {
                if (scores.get(i).usable()) { totals[i] += weighted.applyAsDouble(scores.get(i).total()); }
            }
        }
        return group.with(DoubleStream.of(totals).mapToObj(Score::of).toList());
    }

    private DoubleUnaryOperator weighted(NamedReward reward, List<Score> scores) {
        if (reward.function() instanceof OutlierPenalty) { return score -> outlierPenalty * score; }
        RunningMeanStd moments = RunningMeanStd.NONE
                .plus(scores.stream().filter(Score::usable).mapToDouble(Score::total).toArray());
        return score -> reward.weight() * (score - moments.mean()) / (moments.standardDeviation() + SMALL);
    }
}
