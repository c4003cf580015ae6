package dev.hone.rollout;

/**
 * Thrown if an engine refuses a request, because {@code EngineLimits.waiting} requests wait already. Try again later.
 */
public final class QueueFullException extends RuntimeException {
    QueueFullException(int waiting, int limit) {
        super(waiting + " requests wait for the engine, which takes " + limit
                + " at most: try again later, or give EngineLimits a larger waiting");
    }
}
