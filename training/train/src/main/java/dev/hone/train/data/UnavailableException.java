package dev.hone.train.data;

import dev.hone.text.DataException;

/**
 * A resource that a step needs is unavailable, such as a server. The run is intact and can resume when the resource is
 * available again.
 */
public final class UnavailableException extends DataException {
    public UnavailableException(String message) { super(message); }
}
