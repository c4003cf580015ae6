package dev.hone.objective;

/**
 * Divisors of a loss: counts over the whole optimizer step with all micro-batches and ranks, so that the parts add up
 * to the loss of one large batch.
 *
 * @param rows number of pairs, completions, lists or scores
 * @param tokens number of tokens in the likelihood term: of the gold completions if the objective has {@link
 *         Need#GOLD}, otherwise of the chosen completions (with prompts for {@link Need#PROMPT_TOKENS}); for rollouts,
 *         tokens with a weight; 0 if the inputs have no tokens
 */
public record LossDivisors(double rows, double tokens) {
    public LossDivisors {
        if (!(rows > 0) || !(tokens >= 0)) {
            throw new IllegalArgumentException("a step of " + rows + " rows and " + tokens
                    + " tokens: expected more than 0" + " rows and at least 0 tokens");
        }
    }
}
