package dev.hone.objective;

import dev.hone.objective.ScoreInputs.ClassInputs;

/** A classification objective for completions or for their steps. */
public interface ClassObjective extends Objective<ClassInputs> {
    /** Number of classes. */
    int classes();

    /** The objective for the number of classes in the data. By default the number is fixed. */
    default ClassObjective withClasses(int count) { return this; }

    /** Whether each step has a class, instead of the whole completion. */
    boolean ofSteps();
}
