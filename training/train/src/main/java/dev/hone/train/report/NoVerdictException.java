package dev.hone.train.report;

import dev.hone.config.HoneException;

/** The check cannot go on. The message becomes the reason of the verdict {@code unchecked}. */
public final class NoVerdictException extends HoneException {
    private static final long serialVersionUID = 1;

    public NoVerdictException(String reason) { super(reason); }
}
