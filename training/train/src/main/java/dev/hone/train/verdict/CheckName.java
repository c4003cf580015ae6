package dev.hone.train.verdict;

import module java.base;

/** The checks of a verdict. */
public enum CheckName {
    /** The task's measure, beside that of the initial model. */
    TASK,
    /** The model beside an answer that ignores the input. */
    CHANCE,
    /** The model beside another way to do the task without training. */
    ALTERNATIVE,
    FORGETTING,
    COLLAPSE,
    GAMING,
    /** Whether a reward model prefers spoiled answers to good ones. */
    EXPLOITABLE,
    COST,
    /** A remark on the length and variety of the answers. */
    ANSWERS;

    /** The name in {@code verdict.json}. */
    public String key() { return name().toLowerCase(Locale.ROOT); }
}
