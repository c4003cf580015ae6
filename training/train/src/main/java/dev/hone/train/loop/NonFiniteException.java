package dev.hone.train.loop;

/** Thrown if the loss or the gradient was not finite in too many successive steps. */
public final class NonFiniteException extends RuntimeException {
    public NonFiniteException(String message) { super(message); }
}
