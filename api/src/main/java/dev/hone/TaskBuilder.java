package dev.hone;

import module java.base;
import dev.hone.objective.registry.Objectives;

/**
 * Chooses the method and the settings that you leave open from the data and the model, as {@code hone train} does. Give
 * the settings of a particular method to {@link #with}.
 */
public final class TaskBuilder extends OfflineBuilder<TaskBuilder, Record> {
    TaskBuilder() { super(Objectives.DEMONSTRATIONS); }

    /**
     * Teaches the model to answer a text with a value. The run refuses a type that cannot be described.
     *
     * @param answer returns a record, an enum constant, a record of a sealed interface, or a string
     */
    public <T> TaskBuilder examples(Collection<? extends T> rows, Function<? super T, String> text,
            Function<? super T, ?> answer) {
        inputs.examples(Inputs.DATA, RowSource.<T>of(rows), text, answer);
        return this;
    }

    /** Like {@link #examples(Collection, Function, Function)}. The stream is read once, when the run starts. */
    public <T> TaskBuilder examples(Stream<? extends T> rows, Function<? super T, String> text,
            Function<? super T, ?> answer) {
        inputs.examples(Inputs.DATA, RowSource.<T>of(rows), text, answer);
        return this;
    }

    /** Evaluates on these examples during training. */
    public <T> TaskBuilder evalExamples(Collection<? extends T> rows, Function<? super T, String> text,
            Function<? super T, ?> answer) {
        inputs.examples(Inputs.EVAL_DATA, RowSource.<T>of(rows), text, answer);
        return this;
    }
}
