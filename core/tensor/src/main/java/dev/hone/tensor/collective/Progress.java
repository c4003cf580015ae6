package dev.hone.tensor.collective;

import module java.base;
import org.bytedeco.pytorch.Store;

/**
 * Counts the collective operations that the ranks of a group have begun, to name those for which this rank waits. The
 * {@link Heartbeat} exchanges the counts, because a call of the store can block.
 */
final class Progress {
    /** Beats without a new operation between two readings of the other ranks' counts. */
    private static final int IDLE_BEATS = 5;

    private final String key;
    private final List<Integer> members;
    private final int rank;
    private final AtomicLong begun = new AtomicLong();
    private volatile Reading reading = new Reading(0, List.of());
    private long published;
    private long idle;

    /** The ranks that had not begun an operation. */
    private record Reading(long operation, List<Integer> missing) {}

    /** Ranks are numbered as in the whole run. */
    Progress(String key, List<Integer> members, int rank) {
        this.key = key;
        this.members = members;
        this.rank = rank;
    }

    /** @param some ranks, numbered as in this group */
    Progress among(String name, List<Integer> some) {
        return new Progress(key + name + "/", some.stream().map(members::get).toList(), rank);
    }

    void begin() { begun.incrementAndGet(); }

    long begun() { return begun.get(); }

    /** The ranks that are known not to have begun this rank's last operation. */
    List<Integer> missing() {
        Reading last = reading;
        return last.operation == begun() ? last.missing : List.of();
    }

    /** Publishes this rank's count. Reads the others only while it stands still, which spares the store. */
    void exchange(Store store) {
        long now = begun();
        if (now > published) {
            store.add(key + rank, now - published);
            published = now;
            idle = 0;
        } else if (++idle % IDLE_BEATS == 0) {
            reading = new Reading(now, members.stream().filter(each -> store.add(key + each, 0) < now).toList());
        }
    }

    /** The message for an operation that has not ended in time. */
    String stalled(Duration waited) {
        List<Integer> missing = missing();
        String cause = missing.isEmpty()
                ? "all of " + names(members) + " have begun it, so check the network between them"
                : names(missing) + " did not begin it, so check the output there";
        return "rank " + rank + " has waited " + waited.toSeconds() + " s for a collective operation: " + cause
                + ". Restart all ranks with --resume. If a rank needs longer for other work, raise -D"
                + ProcessGroup.TIMEOUT + "=SECONDS";
    }

    private static String names(List<Integer> ranks) {
        return ranks.stream().map(each -> "rank " + each).collect(Collectors.joining(", "));
    }
}
