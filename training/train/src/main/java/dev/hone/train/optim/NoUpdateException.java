package dev.hone.train.optim;

/** A run has ended without a step that changed a weight. The message names the cause. */
public final class NoUpdateException extends RuntimeException {
    public NoUpdateException(String message) { super(message); }
}
