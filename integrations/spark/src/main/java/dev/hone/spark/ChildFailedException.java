package dev.hone.spark;

/** A {@code hone} process of an executor failed. The message contains its last output. */
public final class ChildFailedException extends RuntimeException {
    ChildFailedException(String message) { super(message); }
}
