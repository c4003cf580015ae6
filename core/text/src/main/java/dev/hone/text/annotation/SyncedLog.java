package dev.hone.text.annotation;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.LockFile;
import dev.hone.config.io.Notice;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JSON Lines file to which one process appends. A row is on the disk before {@link #append} returns, so neither a
 * killed process nor a power failure loses it. An interrupt of the calling thread does not close the file.
 */
public final class SyncedLog implements AutoCloseable {
    static final JsonMapper JSON = JsonMapper
            .builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

    private final Path path;
    private final LockFile lock;
    private volatile RandomAccessFile file;
    /** Whether the file was empty when it was opened. */
    private volatile boolean isNew;
    private long end;
    private boolean closed;

    private SyncedLog(Path path, RandomAccessFile file, LockFile lock) {
        this.path = path;
        this.file = file;
        this.lock = lock;
    }

    /** Opens the log of {@code hone annotate}; see {@link #open(Path, String, Consumer, Consumer)}. */
    public static SyncedLog open(Path path, Consumer<JsonNode> rows, Consumer<String> notes) {
        return open(path, "out", rows, notes);
    }

    /**
     * Opens a file and reads its rows. An incomplete last row is removed: its writer was killed before it confirmed it.
     *
     * @param key the name of the folder's setting, for messages
     * @param notes receives a message about damaged rows, which stay in the file
     * @throws dev.hone.config.ConfigException if another process writes to the file
     */
    public static SyncedLog open(Path path, String key, Consumer<JsonNode> rows, Consumer<String> notes) {
        Path folder = AtomicFiles.folderOf(path);
        AtomicFiles.createFolder(folder);
        try {
            // The lock is not on the log, because a process loses it when it reads that file.
            Optional<LockFile> lock = LockFile.take(folder.resolve("." + path.getFileName() + ".lock"), notes);
            new Checks().require(lock.isPresent(), key, folder,
                    "a folder that no other hone annotate or recorder writes to",
                    "Give each process its own folder. One hone annotate supports any number of annotators.").done();
            Runnable release = lock.orElseThrow()::close;
            try {
                SyncedLog log = new SyncedLog(path, new RandomAccessFile(path.toFile(), "rw"), lock.orElseThrow());
                release = log::close;
                log.read(rows, notes);
                AtomicFiles.syncFolder(folder);
                return log;
            } catch (IOException | RuntimeException refused) {
                release.run();
                throw refused;
            }
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(path, failure);
        }
    }

    private synchronized void read(Consumer<JsonNode> rows, Consumer<String> notes) throws IOException {
        try (LogReader reader = new LogReader(path)) {
            reader.forEach(rows);
            reader.damage(path).ifPresent(message -> Notice.warning("damaged_file", message).sendTo(notes));
            end = reader.end();
        }
        file.setLength(end);
        isNew = end == 0;
    }

    /** @throws UncheckedIOException if the row could not be stored; then the file is unchanged */
    public void append(Object row) { write(row, true); }

    /** Like {@link #append}, but faster. The row survives a killed process, and after {@link #sync} a power failure. */
    public void appendWithoutSync(Object row) { write(row, false); }

    /** Writes all rows to the disk. Other threads can append meanwhile. */
    public void sync() { AtomicFiles.writing(path, this::store); }

    /** A mounted bucket stores a new file only when it is closed. A sync suffices after that. */
    private void store() throws IOException {
        if (isNew) { reopen(); }
        file.getFD().sync();
    }

    private synchronized void reopen() throws IOException {
        if (!isNew || file.length() == 0) { return; }
        try {
            file.close();
        } finally {
            file = new RandomAccessFile(path.toFile(), "rw");
        }
        isNew = false;
    }

    private void write(Object row, boolean sync) {
        byte[] bytes = (JSON.writeValueAsString(row) + "\n").getBytes(StandardCharsets.UTF_8);
        synchronized (this) {
            try {
                file.seek(end);
                file.write(bytes);
                if (sync) { store(); }
                end += bytes.length;
            } catch (IOException failure) {
                UncheckedIOException unwritable = AtomicFiles.unwritable(path, failure);
                try {
                    file.setLength(end);
                } catch (IOException second) {
                    unwritable.addSuppressed(second);
                }
                throw unwritable;
            }
        }
    }

    @Override public synchronized void close() {
        if (closed) { return; }
        closed = true;
        try (lock) {
            file.close();
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(path, failure);
        }
    }
}
