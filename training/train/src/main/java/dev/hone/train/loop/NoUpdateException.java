package dev.hone.train.loop;

/** A run has ended without a step that changed a weight. The message names the cause. */
public final class NoUpdateException extends RuntimeException {
    NoUpdateException(String message) { super(message); }
}
