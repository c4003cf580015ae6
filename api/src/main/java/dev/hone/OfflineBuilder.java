package dev.hone;

import module java.base;

/**
 * A builder of a method that learns from given rows.
 *
 * @param <B> type of the builder
 * @param <R> type of the rows
 */
public abstract class OfflineBuilder<B extends OfflineBuilder<B, R>, R extends Record> extends TrainingBuilder<B> {
    OfflineBuilder(String method) { super(method); }

    /** Trains on the rows of a stream. It is read once and closed when the run starts, and need not fit the heap. */
    public final B data(Stream<? extends R> rows) { return records(rows); }

    /** Trains on the rows of a collection, in its order. */
    public final B data(Collection<? extends R> rows) { return records(rows); }

    /** Evaluates on the rows of a stream. */
    public final B evalData(Stream<? extends R> rows) {
        inputs.records(Inputs.EVAL_DATA, RowSource.of(rows));
        return self();
    }

    /** Evaluates on the rows of a collection. */
    public final B evalData(Collection<? extends R> rows) {
        inputs.records(Inputs.EVAL_DATA, RowSource.of(rows));
        return self();
    }
}
