package dev.hone.config.io;

import module java.base;

/** A lock against a second writer in any process. The operating system releases it if the process dies. */
public final class LockFile implements AutoCloseable {
    private static final String HOLDER = "process ";
    /** A POSIX process loses a lock when it closes any handle of the file. So no file is opened twice. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final RandomAccessFile file;

    private LockFile(Path path, RandomAccessFile file) {
        this.path = path;
        this.file = file;
    }

    /**
     * Takes the lock, and writes the process's id into its file. Empty if this process or another one has it.
     *
     * @param notes receives a warning if the disk has no locks
     */
    public static Optional<LockFile> take(Path given, Consumer<String> notes) throws IOException {
        Path path = real(given);
        if (!HELD.add(path)) { return Optional.empty(); }
        Optional<LockFile> taken = Optional.empty();
        try {
            RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
            if (lock(file, path, notes)) {
                taken = Optional.of(new LockFile(path, file));
                taken.get().sign(HOLDER + ProcessHandle.current().pid());
            } else {
                file.close();
            }
            return taken;
        } finally {
            if (taken.isEmpty()) { HELD.remove(path); }
        }
    }

    private static Path real(Path file) throws IOException {
        return AtomicFiles.folderOf(file).toRealPath().resolve(file.getFileName());
    }

    private static boolean lock(RandomAccessFile file, Path path, Consumer<String> notes) {
        try {
            return FileLocks.tryLock(file.getChannel());
        } catch (OverlappingFileLockException otherClassLoader) {
            return false;
        } catch (IOException unsupported) {
            Notice.warning("not_locked", path + " cannot be locked (" + unsupported.getMessage()
                    + "): make sure that no other process writes to this folder.").sendTo(notes);
            return true;
        }
    }

    private void sign(String text) {
        try {
            file.setLength(0);
            file.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException fullDisk) {
            // The lock holds without the id.
        }
    }

    /** The id of the last process that has taken the lock and not released it. That process may have died. */
    public static Optional<Long> holder(Path file) {
        try {
            if (HELD.contains(real(file))) { return Optional.of(ProcessHandle.current().pid()); }
            return Optional.of(Files.readString(file)).filter(text -> text.matches(HOLDER + "\\d{1,18}"))
                    .map(text -> Long.valueOf(text.substring(HOLDER.length())));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    @Override public void close() {
        try (file) {
            sign("");
        } catch (IOException ignored) {
            // The file has no unsaved data, and closing it releases the lock.
        } finally {
            HELD.remove(path);
        }
    }
}
