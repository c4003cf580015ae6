package dev.hone.rollout;

import dev.hone.rollout.sampling.Sampling;

/**
 * Additional log-probs for a {@link TokenListener}.
 *
 * @param prompt whether to report the tokens of the prompt
 * @param top number of most probable tokens to report at each position
 */
public record ReportedLogProbs(boolean prompt, int top) {
    /** Reports only the chosen tokens. */
    public static final ReportedLogProbs CHOSEN = new ReportedLogProbs(false, 0);

    public ReportedLogProbs { Sampling.require(top >= 0, "top log-probs", top, "0 (none) or more"); }
}
