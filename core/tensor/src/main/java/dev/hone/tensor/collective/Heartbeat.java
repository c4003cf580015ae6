package dev.hone.tensor.collective;

import module java.base;
import org.bytedeco.pytorch.Store;

/**
 * Detects ranks that hang or are cut off without closing their connections, for example after a power or network
 * failure. Each rank increments a counter in the common store and watches the counter of the next rank. A rank that
 * sees no change for too long fails, and the others then fail with it.
 */
final class Heartbeat implements AutoCloseable {
    private final Store store;
    private final String localKey;
    private final String next;
    private final Duration interval;
    private final int watched;
    private final List<Progress> groups = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile long received;

    /** @param interval between two beats */
    Heartbeat(Store store, Rank rank, Duration interval) {
        this.store = store;
        this.localKey = "heartbeat/" + rank.rank();
        this.watched = (rank.rank() + 1) % rank.size();
        this.next = "heartbeat/" + watched;
        this.interval = interval;
        this.thread = Thread.ofPlatform().daemon().name("hone-heartbeat-" + rank.rank()).start(this::beat);
    }

    private void beat() {
        long last = -1;
        try {
            while (!Thread.currentThread().isInterrupted()) {
                store.add(localKey, 1);
                long beats = store.add(next, 0);
                if (beats != last) { received = beats; }
                last = beats;
                groups.forEach(group -> group.exchange(store));
                Thread.sleep(interval);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException storeIsGone) {
            // The first rank has ended. Ranks that wait for it notice the closed connection or the missing heartbeat.
        }
    }

    /**
     * A number that changes while the next rank and the store respond. It is not a timestamp, because a scheduler may
     * suspend all ranks for hours.
     */
    long received() { return received; }

    /** The ranks that can be the cause if no heartbeat arrives. */
    String suspects() { return "rank " + watched + (watched > 1 ? " through the store of rank 0" : ""); }

    /** Exchanges the counts of a group with every beat. */
    void carry(Progress group) { groups.add(group); }

    @Override public void close() {
        thread.interrupt();
        try {
            thread.join(interval);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
