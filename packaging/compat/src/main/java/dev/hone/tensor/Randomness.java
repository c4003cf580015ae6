package dev.hone.tensor;

/** @deprecated Use {@link RandomKey}. */
@Deprecated
public final class Randomness {
    private Randomness() {}

    public static RandomKey of(long... keys) { return RandomKey.of(keys); }
}
