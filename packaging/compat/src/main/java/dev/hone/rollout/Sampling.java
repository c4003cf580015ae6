package dev.hone.rollout;

/** @deprecated Use {@link dev.hone.rollout.sampling.Sampling}. */
@Deprecated
public final class Sampling {
    public static final dev.hone.rollout.sampling.Sampling GREEDY = dev.hone.rollout.sampling.Sampling.GREEDY;

    private Sampling() {}

    public static dev.hone.rollout.sampling.Sampling of(double temperature, long seed) {
        return dev.hone.rollout.sampling.Sampling.of(temperature, seed);
    }
}
