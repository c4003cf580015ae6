package dev.hone.reward.judge.chat;

/** Counts the tokens of a chat model, and keeps them below a limit. Thread-safe. */
final class TokenBudget {
    private final long limit;
    private long spent;
    private long reserved;

    /** @param limit 0 = unlimited */
    TokenBudget(long limit) { this.limit = limit == 0 ? Long.MAX_VALUE : limit; }

    /**
     * Reserves the most that a request can cost. If necessary, it waits for the real cost of running requests.
     *
     * @return false if the request could exceed the limit
     */
    synchronized boolean reserve(long tokens) throws InterruptedException {
        while (spent + reserved + tokens > limit) {
            if (reserved == 0) { return false; }
            wait();
        }
        reserved += tokens;
        return true;
    }

    /** Replaces a reservation by the real cost. */
    synchronized void settle(long reservation, long used) {
        reserved -= reservation;
        spent += used;
        notifyAll();
    }

    synchronized long spent() { return spent; }

    long limit() { return limit; }
}
