package dev.hone.reward.code;

/** A program cannot be compiled or run because of this machine, for example without a compiler. */
public final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnavailableException(String message) { super(message); }

    UnavailableException(String message, Throwable cause) { super(message, cause); }
}
