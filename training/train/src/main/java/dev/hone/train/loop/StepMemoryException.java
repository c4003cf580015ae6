package dev.hone.train.loop;

import dev.hone.config.HoneException;

/** A step does not fit the memory, even in its smallest form. It has not changed the weights. */
public final class StepMemoryException extends HoneException {
    private static final long serialVersionUID = 1;

    StepMemoryException(String message) { super(message); }
}
