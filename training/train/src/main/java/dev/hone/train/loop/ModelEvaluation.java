package dev.hone.train.loop;

import module java.base;

/** Evaluates the current weights. */
@FunctionalInterface
public interface ModelEvaluation {
    /**
     * @param loss value to select the best checkpoint; lower is better
     * @param metrics all metrics, with the prefix {@code eval_}
     */
    record Result(double loss, Map<String, Double> metrics) {}

    Result evaluate();

    /** Identifies the data, because results on other data cannot be compared; empty if it is unknown. */
    default String data() { return ""; }

    /** Whether the weights before the first step can be the best ones, because they already do the task. */
    default boolean countsStart() { return false; }
}
