package dev.hone.eval;

/** A score is below its limit, or the model became worse. The results have already been written. */
public final class GateException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public GateException(String message) { super(message); }
}
