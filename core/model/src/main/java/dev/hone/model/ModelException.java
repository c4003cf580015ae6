package dev.hone.model;

import dev.hone.config.HoneException;

/** A model cannot be used. The message states the value found, the value expected, the place, and a fix. */
public final class ModelException extends HoneException {
    public ModelException(String message) { super(message); }

    public ModelException(String message, Throwable cause) { super(message, cause); }
}
