package dev.hone.config;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the failures that Hone reports, such as invalid settings, unusable data or a damaged model. The
 * message names the problem, the place and a remedy.
 */
public class HoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private volatile @Nullable String reworded;

    public HoneException(@Nullable String message) { super(message); }

    public HoneException(@Nullable String message, @Nullable Throwable cause) { super(message, cause); }

    /** Replaces the message by a function of the original one. The exception keeps its class for catch clauses. */
    @Internal
    public final void reword(UnaryOperator<String> wording) {
        reworded = wording.apply(String.valueOf(super.getMessage()));
    }

    @Override public @Nullable String getMessage() { return reworded == null ? super.getMessage() : reworded; }
}
