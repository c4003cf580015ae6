package dev.hone.train.loop;

import dev.hone.config.HoneException;

/** Thrown if the loss or the gradient was not finite in too many successive steps. */
public final class NonFiniteException extends HoneException {
    public NonFiniteException(String message) { super(message); }
}
