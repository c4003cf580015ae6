package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.GroupRelative;
import dev.hone.objective.policy.PolicyGradient.Clip;
import dev.hone.tensor.Tensor;

/**
 * Group-relative policy optimisation (arXiv 2402.03300, eq. 3) and its variants. The advantage compares a completion
 * with the others of its prompt ({@link GroupRelative}):
 *
 * <pre>{@code
 * L = mean(−min(ρ·A, clip(ρ, 1 − ε, 1 + ε_high)·A)) + β · mean(k3) − entropy_coef · mean(entropy)
 * }</pre>
 *
 * <p>{@link GrpoLoss} has the variants.
 */
@SettingGroup("Objective: group-relative policy optimisation")
public record Grpo(
        @Setting(value = "dapo", doc = "Form of the token loss and of its average.")
        GrpoLoss lossType,
        @Setting(value = "token", doc = "Level of the importance ratios.")
        ImportanceLevel importanceSamplingLevel,
        @Setting(value = "0.2", above = 0, below = 1, needs = {
                "loss_type other than sapo, vespo, cispo", "CLIPPING"}, doc = "Clip range of the importance ratio: 1 ±"
                        + " epsilon.")
        double epsilon,
        @Setting(value = "", above = 0, needs = {
                "loss_type other than sapo, vespo, spo", "CLIPPING"}, doc = "Upper clip range; with cispo the maximum"
                        + " ratio itself. Default: epsilon.")
        Optional<Double> epsilonHigh,
        @Setting(value = "", above = 1, needs = "CLIPPING", doc = "Maximum importance ratio of tokens with a negative"
                + " advantage (arXiv 2505.07291).")
        Optional<Double> delta,
        @Setting(value = "0", min = 0, doc = "Weight of the KL penalty; 0 = no penalty.")
        double beta,
        @Setting(value = "true", needs = "beta above 0", doc = "Multiply the KL penalty by the importance ratio (arXiv"
                + " 2512.02556).")
        boolean useBiasCorrectionKl,
        @Setting(value = "1", above = 0, max = 1, doc = "Limit the policy loss, but not the KL penalty, to this share"
                + " of the step's tokens with the highest entropy (arXiv 2506.01939).")
        double topEntropyQuantile,
        @Setting(value = "", min = 0, needs = "OFF_POLICY", doc = "Leave completions with a negative advantage out of"
                + " the policy loss if their mean of log π_old - log π exceeds this (arXiv 2512.02556).")
        Optional<Double> offPolicyMaskThreshold,
        @Setting(value = "0", min = 0, doc = "Weight of the entropy bonus.")
        double entropyCoef,
        @Setting(value = "1", above = 0, needs = "loss_type sapo", doc = "Temperature of sapo for positive advantages.")
        double sapoTemperaturePos,
        @Setting(value = "1.05", above = 0, needs = "loss_type sapo", doc = "Temperature of sapo for all other"
                + " advantages.")
        double sapoTemperatureNeg,
        @Setting(value = "2", min = 0, needs = "loss_type vespo", doc = "k of vespo for advantages of at least 0.")
        double vespoKPos,
        @Setting(value = "3", above = 0, needs = "loss_type vespo", doc = "λ of vespo for advantages of at least 0.")
        double vespoLambdaPos,
        @Setting(value = "3", min = 0, needs = "loss_type vespo", doc = "k of vespo for negative advantages.")
        double vespoKNeg,
        @Setting(value = "2", above = 0, needs = "loss_type vespo", doc = "λ of vespo for negative advantages.")
        double vespoLambdaNeg,
        @Setting(value = "0", min = 0, doc = "Add alpha times a token's entropy to its advantage (arXiv"
                + " 2506.14758, eq. 5); the authors use 0.4.")
        double entropyAdvantageAlpha,
        @Setting(value = "2", above = 1, needs = "entropy_advantage_alpha above 0", doc = "Limit this addition to the"
                + " absolute advantage divided by kappa.")
        double entropyAdvantageKappa) implements KlPenaltyObjective {
    /** Levels of the importance ratio π/π_old. */
    public enum ImportanceLevel {
        /** One ratio for each token. */
        TOKEN,
        /** One ratio for each completion, e^(mean of the tokens' log-ratios): GSPO (arXiv 2507.18071, eq. 7). */
        SEQUENCE,
        /**
         * The value of the completion's ratio with the gradient of each token's ratio: GSPO-token (eq. 13 and 14), for
         * advantages that differ between tokens.
         */
        SEQUENCE_TOKEN
    }

    public Grpo {
        Checks.ranges(Grpo.class, lossType, importanceSamplingLevel, epsilon, epsilonHigh, delta, beta,
                useBiasCorrectionKl, topEntropyQuantile, offPolicyMaskThreshold, entropyCoef, sapoTemperaturePos,
                sapoTemperatureNeg, vespoKPos, vespoLambdaPos, vespoKNeg, vespoLambdaNeg, entropyAdvantageAlpha,
                entropyAdvantageKappa)
                .require(lossType != GrpoLoss.CISPO || epsilonHigh.isPresent(), "epsilon_high", epsilonHigh,
                        "a number with loss_type cispo",
                        "With cispo, epsilon_high is the maximum importance ratio; the paper uses about 5.")
                .require(delta.isEmpty() || lossType.clips(), "delta", delta,
                        "no value with loss_type " + lossType.name().toLowerCase(Locale.ROOT),
                        "This loss type limits the importance ratios itself: remove delta.")
                .done();
    }

    @Override
    public Set<Need> needs() { return needs(beta, entropyCoef + entropyAdvantageAlpha, topEntropyQuantile); }

    @Override public Grpo withBeta(double other) { return Config.with(this, Map.of("beta", other)); }

    static Set<Need> needs(double beta, double entropyCoef, double topEntropyQuantile) {
        Set<Need> needs = EnumSet.noneOf(Need.class);
        if (beta > 0) { needs.add(Need.REFERENCE); }
        if (entropyCoef > 0 || topEntropyQuantile < 1) { needs.add(Need.ENTROPY); }
        if (topEntropyQuantile < 1) { needs.add(Need.WHOLE_STEP); }
        return needs;
    }

    /** Adds min(α·H, |A|/κ) to the advantages, so that tokens with high entropy H count more; H has no gradient. */
    private RolloutInputs shaped(RolloutInputs s) {
        if (entropyAdvantageAlpha == 0) { return s; }
        Tensor most = s.advantages().abs().div(entropyAdvantageKappa);
        return s.withAdvantages(
                s.advantages().add(s.presentEntropy().detach().mul(entropyAdvantageAlpha).minimum(most)));
    }

    @Override public boolean ignoresZeroAdvantages() { return needs().isEmpty(); }

    @Override public Tensor compute(RolloutInputs given) {
        RolloutInputs s = shaped(given);
        Tensor ratios = ratios(s);
        Tensor policy = policyLoss(s, ratios);
        Tensor tied = beta == 0 ? policy : policy.add(kl(s, ratios).mul(beta));
        return PolicyGradient.withEntropyBonus(lossType.reduce(s, tied), s, entropyCoef);
    }

    @Override public Metrics metrics(RolloutInputs given) {
        RolloutInputs s = shaped(given);
        Tensor ratios = ratios(s);
        Tensor policy = policyLoss(s, ratios);
        Metrics metrics = lossType.report(new Metrics(), "policy_loss", s, policy);
        if (beta > 0) { metrics.mean("kl", kl(s, ratios), s.weights()); }
        if (entropyCoef > 0) { metrics.mean("entropy_coef", s.weights().mul(0).add(entropyCoef)); }
        return clipping(metrics, s, ratios);
    }

    /** Metrics about clipping, which depend on the form of the loss. */
    private Metrics clipping(Metrics metrics, RolloutInputs s, Tensor ratios) {
        return switch (lossType) {
            case GRPO, BNPO, DR_GRPO, DAPO, LUSPO -> {
                Tensor below = clip().below(ratios, s.advantages());
                Tensor above = clip().above(ratios, s.advantages());
                yield importanceSamplingLevel == ImportanceLevel.SEQUENCE
                        ? PolicyGradient.rowClipRatios(metrics, s, s.rowMeans(below), s.rowMeans(above))
                        : PolicyGradient.clipRatios(metrics, s, below, above);
            }
            case CISPO -> metrics.mean("cispo_clip_ratio", ratios.gt(epsilonHigh.orElseThrow()).to(ratios.dtype())
                    .mul(s.advantages().gt(0).to(ratios.dtype())), s.weights());
            case SAPO, SPO -> metrics;
            case VESPO -> metrics.mean("vespo/phi_seq_mean", GrpoLoss.phi(s, this), s.counted());
        };
    }

    Clip clip() { return Clip.of(epsilon, epsilonHigh); }

    private Tensor ratios(RolloutInputs s) {
        Tensor perToken = s.logRatios();
        return Logistic.boundedExp(switch (importanceSamplingLevel) {
            case TOKEN -> perToken;
            case SEQUENCE -> s.spread(s.rowMeans(perToken));
            case SEQUENCE_TOKEN -> s.spread(s.rowMeans(perToken)).detach().add(perToken).sub(perToken.detach());
        });
    }

    private Tensor kl(RolloutInputs s, Tensor ratios) {
        return useBiasCorrectionKl ? s.referenceKl().mul(ratios) : s.referenceKl();
    }

    /** [P] 0 for masked tokens */
    private Tensor policyLoss(RolloutInputs s, Tensor ratios) {
        Tensor all = lossType.perToken(s, ratios, this);
        Tensor near = offPolicyMaskThreshold.map(most -> all.mul(near(s, most))).orElse(all);
        return topEntropyQuantile < 1 ? near.mul(uncertain(s)) : near;
    }

    /**
     * [P] 0 for the tokens of completions with a negative advantage from which the policy has moved further than {@code
     * most}
     */
    private static Tensor near(RolloutInputs s, double most) {
        Tensor far = s.rowMeans(s.logRatios().detach().neg()).gt(most).to(s.weights().dtype());
        Tensor bad = s.rowMeans(s.advantages()).lt(0).to(s.weights().dtype());
        return s.spread(far.mul(bad).neg().add(1));
    }

    /** [P] 1 for tokens whose entropy reaches the (interpolated) quantile of all tokens with a weight */
    private Tensor uncertain(RolloutInputs s) {
        Tensor entropy = s.presentEntropy().detach();
        long count = (long) s.weights().gt(0).to(entropy.dtype()).sum().item();
        if (count == 0) { return s.weights(); }
        Tensor sorted = entropy.maskedFill(s.weights().gt(0).not(), Double.POSITIVE_INFINITY).sort(0, false).values();
        double at = (1 - topEntropyQuantile) * (count - 1);
        long below = (long) Math.floor(at);
        Tensor low = sorted.select(0, below);
        Tensor high = sorted.select(0, Math.min(below + 1, count - 1));
        return entropy.ge(low.add(high.sub(low).mul(at - below))).to(entropy.dtype());
    }
}
