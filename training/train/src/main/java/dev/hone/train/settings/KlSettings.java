package dev.hone.train.settings;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.advantage.KlController;

/** The KL penalty on rewards, which keeps the policy close to the reference model. */
@SettingGroup("KL penalty")
public record KlSettings(
        @Setting(value = "0.05", min = 0, aliases = {
                "init_kl_coef", "beta"}, doc = "Weight of the KL penalty in the rewards; 0 = no penalty.")
        double klCoef,
        @Setting(value = "0", min = 0, needs = "kl_coef above 0", doc = "Target KL divergence from the reference"
                + " model, in nats per completion, to which kl_coef adapts; 0 = constant kl_coef.")
        double klTarget,
        @Setting(value = "10000", above = 0, needs = {"kl_coef above 0", "kl_target"}, doc = "Completions over which"
                + " kl_coef changes by 20 %, if the KL divergence is at least 20 % off target.")
        double klHorizon,
        @Setting(value = "0", min = 0, doc = KlSettings.LIMIT)
        double klLimit) {
    private static final String LIMIT = "Above this KL divergence from the reference model, in nats per completion, the"
            + " run restores its last good checkpoint and ends. 0 = no limit.";

    public KlController controller() { return new KlController(klCoef, klTarget, klHorizon); }

    /** The limit alone, for methods without a KL penalty in their rewards. */
    @SettingGroup("KL limit")
    public record KlBound(
            @Setting(value = "0", min = 0, doc = LIMIT)
            double klLimit) {}

    /** The measurement of the KL divergence, which all methods on rewards have. */
    @SettingGroup("KL metric")
    public record KlMetric(
            @Setting(value = "0", min = 0, needs = "SAMPLED_KL", doc = "Completions of each generation on which"
                    + " objective/kl is measured, unless kl_limit or a penalty measures all. 0 = none, which can save"
                    + " the reference model. New runs default to 8.")
            int klSamples) {}
}
