package dev.hone.train.report;

/** The origin of the rows of a check. Only held-out rows can show that a model is better. */
public enum RowKind {
    HELD_OUT,
    TRAINED,
    /** Trained rows that are facts, which no model could know otherwise. */
    FACTS,
    /** Trained rows, because every held-out row has a copy among them. */
    COPIES
}
