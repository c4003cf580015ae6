package dev.hone.eval;

import dev.hone.config.HoneException;

/** A score is below its limit, or the model became worse. The results have already been written. */
public final class GateException extends HoneException {
    private static final long serialVersionUID = 1;

    public GateException(String message) { super(message); }
}
