package dev.hone.train.verdict;

import module java.base;

/** The checks of a verdict. */
public enum CheckName {
    /** Compares the model with the initial model. */
    TASK,
    /** Compares the model with the one that it replaces. */
    REPLACED,
    /** Whether the model keeps the rows that the replaced one has learned. */
    OLDER_ROWS,
    /** Compares the model with an answer that ignores the input. */
    CHANCE,
    /** Compares the model with another way to do the task without training. */
    ALTERNATIVE,
    FORGETTING,
    /** Whether the model newly refuses harmless requests outside its task. */
    EVERYDAY,
    COLLAPSE,
    GAMING,
    /** Whether the policy refuses or copies far more often than the preferred answers. */
    SHORTCUT,
    /** The task in one group of {@code group_by}. */
    GROUP,
    /** Whether a reward model prefers spoiled answers to good ones. */
    EXPLOITABLE,
    COST,
    /** Whether the answers have moved far from the held-out preferred ones. */
    DRIFT,
    /** A written guideline, or all together. */
    GUIDELINE,
    /** Whether a gain by a learned reward has other evidence. */
    EVIDENCE,
    /** A judge that has failed, or ratings that are missing. */
    JUDGE,
    /** What one stage of a pipeline has added to the best model before it. */
    STEP,
    /** A remark on the length and variety of the answers. */
    ANSWERS,
    /** A remark on how the model was measured. */
    NOTE;

    /** The name in {@code verdict.json}. */
    public String key() { return name().toLowerCase(Locale.ROOT); }
}
