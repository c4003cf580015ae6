package dev.hone.spark;

import dev.hone.config.HoneException;

/** A {@code hone} process of an executor failed. The message contains its last output. */
public final class ChildFailedException extends HoneException {
    ChildFailedException(String message) { super(message); }
}
