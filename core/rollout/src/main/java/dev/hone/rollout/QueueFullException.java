package dev.hone.rollout;

import dev.hone.config.HoneException;

/**
 * Thrown if an engine refuses a request, because as many requests wait as its limit allows. Try again later.
 */
public final class QueueFullException extends HoneException {
    QueueFullException(int waiting, int limit) {
        super(waiting + " requests are waiting for the engine, whose limit is " + limit + ": try again later, or raise"
                + " maxWaiting (in EngineLimits, waiting)");
    }
}
