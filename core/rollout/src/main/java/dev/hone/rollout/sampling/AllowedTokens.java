package dev.hone.rollout.sampling;

/**
 * The tokens that can be sampled, in addition to the filters of {@link Sampling}. Each token has two log-probs: over
 * the allowed tokens, and over the whole vocabulary for the KL divergence of the policy.
 *
 * @param minNewTokens minimum length before an end token can be sampled, unless a constraint allows only end tokens;
 *         stop strings and length limits can end a completion earlier
 * @param constraint on the continuation
 * @param kept whether to store the allowed tokens of each position in {@link dev.hone.rollout.Rollout#supports}
 */
public record AllowedTokens(int minNewTokens, LogitsProcessor constraint, boolean kept) {
    /** Allows the whole vocabulary. */
    public static final AllowedTokens WHOLE = new AllowedTokens(0, LogitsProcessor.NONE, false);

    public AllowedTokens { Sampling.require(minNewTokens >= 0, "min_new_tokens", minNewTokens, "0 (off) or more"); }

    public AllowedTokens withMinNewTokens(int tokens) { return new AllowedTokens(tokens, constraint, kept); }

    public AllowedTokens withConstraint(LogitsProcessor other) { return new AllowedTokens(minNewTokens, other, kept); }

    /** A copy that stores {@link dev.hone.rollout.Rollout#supports}. */
    public AllowedTokens keeping() { return new AllowedTokens(minNewTokens, constraint, true); }
}
