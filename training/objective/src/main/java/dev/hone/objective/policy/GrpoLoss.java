package dev.hone.objective.policy;

import dev.hone.objective.Metrics;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.policy.PolicyGradient.Clip;
import dev.hone.tensor.Tensor;

/** Variants of the {@link Grpo} loss. The step has T trained tokens and N completions. */
public enum GrpoLoss {
    /** −min(ρA, clip(ρ)A); mean over the tokens of each completion, then over completions (arXiv 2402.03300, eq. 3). */
    GRPO(Share.ROWS),
    /** Equal to dapo. TRL divides by the tokens of a micro-batch instead. */
    BNPO(Share.TOKENS),
    /** As grpo, but the sum divided by N·max_completion_length (arXiv 2503.20783). */
    DR_GRPO(Share.LIMIT),
    /** As grpo, but the sum divided by T (arXiv 2503.14476, eq. 8). */
    DAPO(Share.TOKENS),
    /**
     * As grpo, but the sum divided by N, so that long completions have more weight (LUSPO); intended for sequence-level
     * ratios.
     */
    LUSPO(Share.SUMS),
    /** −sg(min(ρ, ε_high))·A·log π; sum divided by T (arXiv 2506.13585, eq. 4). */
    CISPO(Share.TOKENS),
    /** −A·σ(τ(ρ − 1))·4/τ with separate temperatures τ for A > 0 and A ≤ 0; mean as in grpo (arXiv 2511.20347). */
    SAPO(Share.ROWS),
    /**
     * −sg(φ)·A·log π with φ = e^(λ + k·log W − λW), W the ratio of the whole completion, and k and λ depending on the
     * sign of A; sum divided by T.
     */
    VESPO(Share.TOKENS),
    /**
     * −(ρA − |A|·(ρ − 1)²/(2ε)); sum divided by T: simple policy optimisation (arXiv 2401.16025, eq. 9). Its gradient
     * is 0 at ρ = 1 ± ε and leads back beyond that.
     */
    SPO(Share.TOKENS);

    /** Divisor of the sum over tokens. */
    private enum Share {
        ROWS, TOKENS, LIMIT, SUMS
    }

    private static final double LEAST_LOG_WEIGHT = Math.log(1e-8);
    private static final double MOST_LOG_WEIGHT = 20;
    private static final double MOST_SQUARED = 1e15;
    private final Share share;

    GrpoLoss(Share share) { this.share = share; }

    /** Whether importance ratios are clipped to a range around 1. */
    boolean clips() { return this != CISPO && this != SAPO && this != VESPO && this != SPO; }

    /** [P] loss of each token, from the ratios [P] of the selected level */
    Tensor perToken(RolloutInputs s, Tensor ratios, Grpo settings) {
        return switch (this) {
            case GRPO, BNPO, DR_GRPO, DAPO, LUSPO -> {
                Clip clip = settings.clip();
                Tensor capped = settings.delta().map(ratios::clampMax).orElse(ratios);
                yield capped.mul(s.advantages()).minimum(clip.apply(ratios).mul(s.advantages())).neg();
            }
            case CISPO -> ratios.clampMax(settings.epsilonHigh().orElseThrow()).detach().mul(likelihood(s));
            case SAPO -> gate(ratios, bySign(s.advantages().gt(0), settings.sapoTemperaturePos(),
                    settings.sapoTemperatureNeg(), ratios)).mul(s.advantages()).neg();
            case VESPO -> s.spread(phi(s, settings)).mul(likelihood(s));
            case SPO -> {
                Tensor finite = ratios.clampMax(MOST_SQUARED); // the square must fit into float32
                yield finite.sub(1).square().mul(s.advantages().abs()).div(2 * settings.epsilon())
                        .sub(finite.mul(s.advantages()));
            }
        };
    }

    /** [] this part's share of the step's loss */
    Tensor reduce(RolloutInputs s, Tensor perToken) {
        return switch (share) {
            case ROWS -> s.rowMean(s.rowMeans(perToken));
            case TOKENS -> s.tokenMean(perToken);
            case LIMIT -> s.rowMean(s.rowSums(perToken)).div(s.limit());
            case SUMS -> s.rowMean(s.rowSums(perToken));
        };
    }

    /** Reports the result of {@link #reduce} as a metric. */
    Metrics report(Metrics metrics, String name, RolloutInputs s, Tensor perToken) {
        return switch (share) {
            case ROWS -> metrics.mean(name, s.rowMeans(perToken));
            case TOKENS -> metrics.mean(name, perToken, s.weights());
            case LIMIT -> metrics.mean(name, s.rowSums(perToken).div(s.limit()));
            case SUMS -> metrics.mean(name, s.rowSums(perToken));
        };
    }

    /** [n] VESPO's weight of each completion; 1 if the policy has not changed */
    static Tensor phi(RolloutInputs s, Grpo settings) {
        Tensor steps = s.logRatios().detach().clamp(-MOST_LOG_WEIGHT, MOST_LOG_WEIGHT);
        Tensor logWeight = s.rowSums(steps).clamp(LEAST_LOG_WEIGHT, MOST_LOG_WEIGHT);
        Tensor up = s.rowMeans(s.advantages()).lt(0).not();
        Tensor k = bySign(up, settings.vespoKPos(), settings.vespoKNeg(), steps);
        Tensor lambda = bySign(up, settings.vespoLambdaPos(), settings.vespoLambdaNeg(), steps);
        return lambda.add(k.mul(logWeight)).sub(lambda.mul(logWeight.exp())).exp();
    }

    private static Tensor likelihood(RolloutInputs s) { return s.completions().logProbs().mul(s.advantages()).neg(); }

    private static Tensor gate(Tensor ratios, Tensor temperature) {
        return ratios.sub(1).mul(temperature).sigmoid().mul(4).div(temperature);
    }

    private static Tensor bySign(Tensor up, double positive, double other, Tensor like) {
        return up.to(like.dtype()).mul(positive - other).add(other);
    }
}
