package dev.hone.train.optim;

import dev.hone.config.HoneException;

/** A run has ended without a step that changed a weight. The message names the cause. */
public final class NoUpdateException extends HoneException {
    public NoUpdateException(String message) { super(message); }
}
