package dev.hone.tensor.gguf;

import dev.hone.config.HoneException;

/**
 * Thrown when a GGUF file cannot be read or written. The message contains the problem, the expected state and a fix.
 */
public final class GgufException extends HoneException {
    public GgufException(String message) { super(message); }

    public GgufException(String message, Throwable cause) { super(message, cause); }
}
