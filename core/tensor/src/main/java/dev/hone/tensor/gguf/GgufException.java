package dev.hone.tensor.gguf;

/**
 * Thrown when a GGUF file cannot be read or written. The message contains the problem, the expected state and a fix.
 */
public final class GgufException extends RuntimeException {
    public GgufException(String message) { super(message); }

    public GgufException(String message, Throwable cause) { super(message, cause); }
}
