package dev.hone.reward.code;

import dev.hone.config.HoneException;

/** A program cannot be compiled or run because of this machine, for example without a compiler. */
public final class UnavailableException extends HoneException {
    private static final long serialVersionUID = 1;

    UnavailableException(String message) { super(message); }

    UnavailableException(String message, Throwable cause) { super(message, cause); }
}
