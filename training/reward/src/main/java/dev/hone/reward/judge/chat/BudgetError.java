package dev.hone.reward.judge.chat;

import module java.base;

/**
 * The token budget of a judge is used up. It is an {@link Error} because exceptions of rewards only make completions
 * unusable, and this must end the run.
 */
public final class BudgetError extends Error {
    BudgetError(long spent, long budget) {
        super(String.format(Locale.ROOT, "the judge has used %,d of its %,d tokens, and the next request could exceed"
                + " them. Raise token_budget and start again with --resume: replies in the judge's cache cost nothing",
                spent, budget));
    }
}
