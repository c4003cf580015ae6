package dev.hone.rollout;

import dev.hone.rollout.sampling.Sampling;
import java.util.OptionalDouble;

/**
 * Additional log-probs for a {@link TokenListener}.
 *
 * @param prompt whether to report the tokens of the prompt
 * @param top number of most probable tokens to report at each position
 * @param temperature of the reported values; empty for that of the sampling
 */
public record ReportedLogProbs(boolean prompt, int top, OptionalDouble temperature) {
    /** Reports only the chosen tokens. */
    public static final ReportedLogProbs CHOSEN = new ReportedLogProbs(false, 0);

    public ReportedLogProbs { Sampling.require(top >= 0, "top log-probs", top, "0 (none) or more"); }

    public ReportedLogProbs(boolean prompt, int top) { this(prompt, top, OptionalDouble.empty()); }

    /** Reports the values that a request with this sampling would get. */
    public ReportedLogProbs like(Sampling other) {
        return new ReportedLogProbs(prompt, top, OptionalDouble.of(other.greedy() ? 1 : other.temperature()));
    }
}
