package dev.hone.train.checkpoint;

import dev.hone.config.HoneException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a checkpoint cannot be written or read. The message contains the problem, the expected state, the place and
 * a remedy.
 */
public final class CheckpointException extends HoneException {
    public CheckpointException(String message) { super(message); }

    public CheckpointException(String message, @Nullable Throwable cause) { super(message, cause); }

    /** Uses the message of the cause. */
    CheckpointException(RuntimeException cause) { super(cause.getMessage(), cause); }

    public static CheckpointException of(String found, String expected, Object where, String advice) {
        return new CheckpointException("Found " + found + ", expected " + expected + ", in " + where + ". " + advice);
    }
}
