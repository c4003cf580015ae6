package dev.hone.train.data;

import module java.base;
import dev.hone.text.encode.Example;

/** Adds columns to rows before a step learns from them, such as the log-probs of a reference model. */
@FunctionalInterface
public interface RowColumns {
    /** Adds nothing. */
    RowColumns NONE = rows -> rows;

    /** Returns the same rows in the same order, with additional columns. */
    List<Example> fill(List<Example> rows);

    /** Whether rows can be filled shortly before their step. Otherwise all rows are filled before the first step. */
    default boolean canWait() { return true; }
}
