package dev.hone.objective.policy;

import module java.base;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.Tensor;

/** Common parts of the losses on rollouts. */
final class PolicyGradient {
    private PolicyGradient() {}

    /** Clip range of an importance ratio, 1 − low to 1 + high. */
    record Clip(double low, double high) {
        static Clip of(double epsilon, Optional<Double> high) { return new Clip(epsilon, high.orElse(epsilon)); }

        Tensor apply(Tensor ratios) { return ratios.clamp(1 - low, 1 + high); }

        /** 1 if the advantage is negative and the ratio below the range */
        Tensor below(Tensor ratios, Tensor advantages) { return and(ratios.lt(1 - low), advantages.lt(0), ratios); }

        /** 1 if the advantage is positive and the ratio above the range */
        Tensor above(Tensor ratios, Tensor advantages) {
            return and(ratios.gt(1 + high), advantages.gt(0), ratios);
        }
    }

    /** −min(ρA, clip(ρ)A): the clipped surrogate loss (arXiv 1707.06347, eq. 7) for each ratio. */
    static Tensor clipped(Tensor ratios, Tensor advantages, Clip clip) {
        return ratios.mul(advantages).minimum(clip.apply(ratios).mul(advantages)).neg();
    }

    /** Subtracts the entropy bonus. */
    static Tensor withEntropyBonus(Tensor loss, RolloutInputs s, double coefficient) {
        return coefficient == 0 ? loss : loss.sub(s.tokenMean(s.presentEntropy()).mul(coefficient));
    }

    /** TRL's {@code clip_ratio/*} metrics from values per token; minimum and maximum are taken over completions. */
    static Metrics clipRatios(Metrics metrics, RolloutInputs s, Tensor below, Tensor above) {
        metrics.mean("clip_ratio/low_mean", below, s.weights()).mean("clip_ratio/high_mean", above, s.weights())
                .mean("clip_ratio/region_mean", below.add(above), s.weights());
        return extremes(metrics, s, s.rowMeans(below), s.rowMeans(above));
    }

    /** The same metrics from values per completion. */
    static Metrics rowClipRatios(Metrics metrics, RolloutInputs s, Tensor below, Tensor above) {
        Tensor counted = s.counted();
        metrics.mean("clip_ratio/low_mean", below, counted).mean("clip_ratio/high_mean", above, counted)
                .mean("clip_ratio/region_mean", below.add(above), counted);
        return extremes(metrics, s, below, above);
    }

    /** Metrics of the policy's change: the mean ratio and ½·mean (log π − log π_old)². */
    static Metrics moved(Metrics metrics, RolloutInputs s) {
        return s.withApproximateKl(metrics).mean("val/ratio", Logistic.boundedExp(s.logRatios()), s.weights());
    }

    private static Metrics extremes(Metrics metrics, RolloutInputs s, Tensor below, Tensor above) {
        Tensor counted = s.counted();
        return metrics.min("clip_ratio/low_min", below.mul(counted).add(counted.neg().add(1)))
                .max("clip_ratio/high_max", above.mul(counted));
    }

    private static Tensor and(Tensor first, Tensor second, Tensor like) {
        return first.to(like.dtype()).mul(second.to(like.dtype()));
    }
}
