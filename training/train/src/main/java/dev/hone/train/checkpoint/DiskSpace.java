package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.Notice;

/**
 * Waits for free space, if a run would otherwise lose steps.
 *
 * @param stop whether the user has asked the run to end
 */
public record DiskSpace(Path folder, BooleanSupplier stop, Consumer<String> messages, LongSupplier free) {
    private static final Duration LONGEST = Duration.ofHours(1);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    /** Room for the tokenizer and other small files. */
    private static final long SMALL_FILES = 64 << 20;

    public DiskSpace(Path folder, BooleanSupplier stop, Consumer<String> messages) {
        this(folder, stop, messages, () -> RunFiles.free(folder));
    }

    /**
     * Waits after a failed write until the disk has more room, and at least this number of bytes.
     *
     * @return whether to write again; false if the disk was not full, the user stops the run, or an hour has passed
     */
    public boolean await(long bytes) {
        long before = free.getAsLong();
        if (before >= bytes + SMALL_FILES || stop.getAsBoolean()) { return false; }
        long needed = Math.max(bytes, before + 1);
        Notice.warning("disk_full", String.format(Locale.ROOT,
                "the disk of %s has %,.1f MB free, and saving needs more than"
                        + " %,.1f MB. Free some space: the run waits for up to an hour. Ctrl-C ends it and loses the steps since"
                        + " the last checkpoint.",
                folder, before / 1e6, needed / 1e6)).sendTo(messages);
        for (long look = 0; look < LONGEST.dividedBy(INTERVAL); look++) {
            if (free.getAsLong() >= needed) { return true; }
            if (stop.getAsBoolean() || Thread.currentThread().isInterrupted()) { return false; }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
        return false;
    }
}
