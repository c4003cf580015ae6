package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.FileLocks;
import dev.hone.config.io.Notice;

/** Keeps other servers out of a folder of jobs. The system releases the lock when the process ends. */
record JobsLock(FileChannel channel) implements AutoCloseable {
    /** @return empty if another server has the folder */
    static Optional<JobsLock> take(Path folder, Consumer<String> log) {
        AtomicFiles.createFolder(folder);
        Path file = folder.resolve(".server.lock");
        JobsLock lock;
        try {
            lock = new JobsLock(FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(file, failure);
        }
        try {
            if (FileLocks.tryLock(lock.channel)) { return Optional.of(lock); }
        } catch (IOException unsupported) {
            Notice.warning("not_locked", file + " cannot be locked (" + unsupported.getMessage()
                    + "): make sure that no other server uses this folder").sendTo(log);
            return Optional.of(lock);
        } catch (OverlappingFileLockException heldHere) {
            // a server in this process has it
        }
        lock.close();
        return Optional.empty();
    }

    @Override public void close() {
        try {
            channel.close();
        } catch (IOException ignored) {
            // the file has no content
        }
    }
}
