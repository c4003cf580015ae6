package dev.hone.tensor.collective;

import dev.hone.config.HoneException;
import org.jspecify.annotations.Nullable;

/** Thrown when another rank has ended or does not join, so that a collective operation cannot complete. */
public final class LostPeerException extends HoneException {
    LostPeerException(String message, @Nullable Throwable cause) { super(message, cause); }
}
