package dev.hone.train.plan;

import module java.base;
import dev.hone.train.settings.RolloutSettings.Asynchronous;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;
import dev.hone.train.settings.SamplerSettings;

/**
 * How a run treats completions that other weights than the policy's have sampled: earlier ones, rounded ones, or those
 * of a server. The steps do not know which of these it is.
 *
 * @param offPolicy whether there are such completions
 * @param importance how importance weights correct the gradient
 * @param cap largest importance weight
 * @param tolerance present if the sampler differs from the policy even before the first step
 */
public record Corrections(boolean offPolicy, Correction importance, double cap, Optional<Tolerance> tolerance) {
    public static final Corrections NONE = new Corrections(false, Correction.NONE, 1, Optional.empty());
    /** Default tolerance in nats per token. A ratio of e^0.2 is about the range that PPO leaves unclipped. */
    public static final double TOLERANCE = 0.2;

    /** The largest mean difference between the log-probs of sampler and trainer, with the advice if it is passed. */
    public record Tolerance(double nats, String remedy) {}

    /** @param weighs whether the method can use importance weights */
    static Corrections of(Asynchronous settings, SamplerSettings samplers, boolean weighs) {
        Optional<Tolerance> tolerance = Optional.empty();
        if (samplers.isOn()) {
            tolerance = Optional.of(new Tolerance(samplers.samplerTolerance().orElse(TOLERANCE),
                    "Start the samplers with the model of the run. If they are quantised on purpose, raise"
                            + " sampler_tolerance"));
        } else if (settings.int8Rollouts()) {
            tolerance = Optional.of(new Tolerance(TOLERANCE, "Set int8_rollouts to false"));
        }
        boolean offPolicy = settings.isOn() || tolerance.isPresent();
        Correction usual = offPolicy && weighs ? Correction.TOKEN_TRUNCATE : Correction.NONE;
        return new Corrections(offPolicy, settings.importanceSamplingMode().orElse(usual),
                settings.importanceSamplingCap(), tolerance);
    }
}
