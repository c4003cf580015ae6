package dev.hone.reward.judge;

import module java.base;

/**
 * Limits the open requests to a number that the service answers in time. A service with few slots queues the others,
 * and their timeout includes that wait. There is no limit until a request times out.
 *
 * <p>A service may still compute the requests that have timed out. So only one request is open until it replies again.
 */
final class RequestWindow {
    /** The window grows if a reply would still need less than this share of the timeout. */
    private static final double SAFE_SHARE = 0.8;
    /** It also grows after this many replies, because a slow service can have many slots. */
    private static final int TRIAL_AFTER = 50;

    private final int mostSilences;
    private final Deque<Object> waiting = new ArrayDeque<>();
    private int size = Integer.MAX_VALUE;
    private int open;
    private long entered;
    private int replies;
    /** Counts timeouts. Those of requests that were open together count once. */
    private long round;
    private long lastReplyRound;
    private boolean hasReplied;
    /** Requests that may still be in the service's queue. Each excuses one round without a reply. */
    private int abandoned;

    /** @param crowd the open requests at its start, with this one */
    record Ticket(long number, long round, int crowd) {}

    /** @param mostSilences rounds of timeouts without a reply, after which waiting requests give up */
    RequestWindow(int mostSilences) { this.mostSilences = mostSilences; }

    synchronized long round() { return round; }

    synchronized int size() { return size; }

    /**
     * Waits for a place, in the order of arrival. Empty if the service has stopped answering.
     *
     * @param since the {@link #round()} before the request's first attempt
     */
    synchronized Optional<Ticket> enter(long since) throws InterruptedException {
        Object turn = new Object();
        waiting.add(turn);
        try {
            while (round - Math.max(since, lastReplyRound) < mostSilences + abandoned) {
                if (open < (round == lastReplyRound ? size : 1) && turn.equals(waiting.peek())) {
                    return Optional.of(new Ticket(++entered, round, ++open));
                }
                wait();
            }
            return Optional.empty();
        } finally {
            waiting.remove(turn);
            notifyAll();
        }
    }

    /** @param share the reply's time, divided by the timeout */
    synchronized void replied(Ticket ticket, double share) {
        lastReplyRound = round;
        hasReplied = true;
        abandoned = 0;
        if (ticket.round() != round || ticket.crowd() < size) { return; }
        if (++replies == TRIAL_AFTER || share * (size + 1) / size < SAFE_SHARE) {
            size++;
            replies = 0;
        }
    }

    /** @return whether the request has shared the service with others, so that it may have waited in a queue */
    synchronized boolean timedOut(Ticket ticket) {
        boolean shared = ticket.crowd() > 1 || entered > ticket.number();
        if (shared && hasReplied) { abandoned++; }
        if (ticket.round() == round) {
            round++;
            replies = 0;
            if (shared) { size = Math.max(1, Math.max(open, ticket.crowd()) / 2); }
        }
        return shared;
    }

    synchronized void leave() {
        open--;
        notifyAll();
    }
}
