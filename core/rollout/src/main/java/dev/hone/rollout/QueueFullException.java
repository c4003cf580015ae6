package dev.hone.rollout;

import dev.hone.config.HoneException;

/**
 * Thrown if an engine refuses a request, because {@code EngineLimits.waiting} requests wait already. Try again later.
 */
public final class QueueFullException extends HoneException {
    QueueFullException(int waiting, int limit) {
        super(waiting + " requests are waiting for the engine, whose limit is " + limit + ": try again later, or raise"
                + " waiting in EngineLimits");
    }
}
