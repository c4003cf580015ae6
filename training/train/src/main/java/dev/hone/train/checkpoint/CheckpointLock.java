package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.Notice;

/**
 * Locks a run folder against a second writer in any process. The operating system releases the lock if the process
 * dies.
 */
public final class CheckpointLock implements AutoCloseable {
    static final String FILE = ".checkpoints.lock";

    // Static because POSIX releases a file's lock as soon as the same process closes any channel to that file. A second
    // opener in this process must therefore fail before it opens a channel.
    private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();

    private final Path folder;
    private final FileChannel channel;

    private CheckpointLock(Path folder, FileChannel channel) {
        this.folder = folder;
        this.channel = channel;
    }

    /** @throws CheckpointException if another writer has locked the folder, or if the folder is not writable */
    static CheckpointLock of(Path folder, Consumer<String> warnings) { return of(folder, FILE, warnings); }

    /**
     * Locks the folder of a pipeline or a sweep, whose runs are in folders below it. Creates the folder if necessary.
     *
     * @throws CheckpointException if another writer has locked the folder, or if the folder is not writable
     */
    public static CheckpointLock ofRuns(Path folder, Consumer<String> warnings) {
        RunFolder.open(folder);
        return of(folder, ".runs.lock", warnings);
    }

    private static CheckpointLock of(Path folder, String name, Consumer<String> warnings) {
        Path file = folder.resolve(name);
        try {
            Path real = folder.toRealPath();
            if (!HELD_HERE.add(real)) { throw taken(folder, "this process"); }
            try {
                return new CheckpointLock(real, locked(folder, file, warnings));
            } catch (IOException | RuntimeException e) {
                HELD_HERE.remove(real);
                throw e;
            }
        } catch (IOException failure) {
            throw new CheckpointException(RunFiles.unwritable(file, failure));
        }
    }

    private static FileChannel locked(Path folder, Path file, Consumer<String> warnings) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            boolean free = true;
            try {
                free = channel.tryLock() != null;
            } catch (IOException unsupported) {
                Notice.warning("not_locked", file + " cannot be locked (" + unsupported.getMessage()
                        + "): make sure that no other run writes to this folder.").sendTo(warnings);
            }
            if (!free) { throw taken(folder, holder(channel)); }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap(("process " + ProcessHandle.current().pid()).getBytes(
                    StandardCharsets.UTF_8)), 0);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static String holder(FileChannel channel) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(64);
        int length = channel.read(text, 0);
        String content = length <= 0 ? "" : new String(text.array(), 0, length, StandardCharsets.UTF_8);
        return content.matches("process [0-9]+") ? content : "another process";
    }

    private static CheckpointException taken(Path folder, String holder) {
        return CheckpointException.of(holder + " writing checkpoints", "no other run that writes to this folder",
                folder,
                "Wait for that run or stop it, or give this run another output folder.");
    }

    @Override public void close() {
        try (channel) {
            channel.truncate(0); // the process can live on, and the board would show the run as running
        } catch (IOException ignored) {
            // The channel has no unsaved data, and closing it releases the lock.
        } finally {
            HELD_HERE.remove(folder);
        }
    }
}
