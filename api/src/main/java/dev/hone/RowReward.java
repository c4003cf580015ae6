package dev.hone;

/**
 * Scores a completion with the row of its prompt. It runs on a separate thread, one completion at a time. If it throws
 * an exception, returns NaN or exceeds {@code reward_timeout}, the completion is left out and counted.
 *
 * @param <T> your type of the prompts; for prompts from a file or a query, a map of their other columns
 */
@FunctionalInterface
public interface RowReward<T> {
    /** Returns the score; higher is better. */
    double score(T row, Completion reply);
}
