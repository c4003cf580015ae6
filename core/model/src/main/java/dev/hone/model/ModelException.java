package dev.hone.model;

/** A model cannot be used. The message states the value found, the value expected, the place, and a fix. */
public final class ModelException extends RuntimeException {
    public ModelException(String message) { super(message); }

    public ModelException(String message, Throwable cause) { super(message, cause); }
}
