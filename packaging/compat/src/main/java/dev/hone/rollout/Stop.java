package dev.hone.rollout;

/** @deprecated Use {@link StoppingCriteria}. */
@Deprecated
public final class Stop {
    public static final StoppingCriteria NEVER = StoppingCriteria.NEVER;

    private Stop() {}

    public static StoppingCriteria at(int... tokens) { return StoppingCriteria.at(tokens); }
}
