package dev.hone.train.data;

import module java.base;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Column;

/** Adds columns to rows before a step learns from them, such as the log-probs of a reference model. */
@FunctionalInterface
public interface RowColumns {
    /** Adds nothing. */
    RowColumns NONE = rows -> rows;

    /** Returns the same rows in the same order, with additional columns. */
    List<Example> fill(List<Example> rows);

    /** Whether rows can be filled shortly before their step. Otherwise all rows are filled before the first step. */
    default boolean canWait() { return true; }

    /** A column with the same value for each token. */
    static float[] constant(int tokens, float value) {
        float[] column = new float[tokens];
        Arrays.fill(column, value);
        return column;
    }

    /** Whether a row has advantages, and all of them are 0. */
    public static boolean isFlat(Example row) {
        if (!row.has(Column.ADVANTAGE)) { return false; }
        for (float advantage : row.column(Column.ADVANTAGE)) { if (advantage != 0) { return false; } }
        return true;
    }

    /** A column with the values rounded to float32. */
    static float[] narrow(double[] values) {
        float[] column = new float[values.length];
        for (int i = 0; i < column.length; i++) { column[i] = (float) values[i]; }
        return column;
    }
}
