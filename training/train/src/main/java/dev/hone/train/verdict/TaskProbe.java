package dev.hone.train.verdict;

import java.util.function.Supplier;

/** Measures how well the model in memory does the task of its run. Only the first rank calls it. */
public interface TaskProbe {
    /**
     * Selects the rows that fit a budget. The result measures the current weights on these rows, any number of times.
     *
     * @throws NoVerdictException if the task cannot be measured
     */
    Supplier<Measurement> open(CheckBudget budget);

    /** The mean number of tokens that the run computes for a row. */
    double trainedTokens();

    /** Whether all expected answers are JSON, calls or labels. Such a model is meant to give up general answers. */
    default boolean isSpecialist() { return false; }
}
