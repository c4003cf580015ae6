package dev.hone.hub;

import dev.hone.config.HoneException;

/** The hub or its cache cannot provide a file. The message names the problem, the expectation and the remedy. */
public final class HubException extends HoneException {
    private final boolean missing;

    HubException(String message) { this(message, false); }

    HubException(String message, boolean missing) {
        super(message);
        this.missing = missing;
    }

    HubException(String message, Throwable cause) {
        super(message, cause);
        this.missing = false;
    }

    /** Whether the repository or revision probably does not exist. */
    boolean isMissing() { return missing; }
}
