package dev.hone.config.io;

import module java.base;

/**
 * Locks files against other processes until their channel is closed. A lock covers one byte beyond any content, because
 * Windows forbids all other handles to read a locked range.
 */
public final class FileLocks {
    private static final long PLACE = Long.MAX_VALUE - 1;

    private FileLocks() {}

    /** Waits for the lock. */
    public static void lock(FileChannel file) throws IOException { file.lock(PLACE, 1, false); }

    /** Returns false if another process has the lock. */
    public static boolean tryLock(FileChannel file) throws IOException {
        return file.tryLock(PLACE, 1, false) != null;
    }

    /** Waits until no other process has the lock, without keeping it. */
    public static void await(FileChannel file) throws IOException { file.lock(PLACE, 1, true).release(); }
}
