package dev.hone.serve.annotate;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.serve.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A JSON Lines file to which one process appends. A row is on the disk before {@link #append} returns, so neither a
 * killed process nor a power failure loses it.
 */
final class SyncedLog implements AutoCloseable {
    private final Path path;
    private final RandomAccessFile file;
    private long end;

    private SyncedLog(Path path, RandomAccessFile file) {
        this.path = path;
        this.file = file;
    }

    /**
     * Opens a file and reads its rows. An incomplete last row is removed: its writer was killed before it confirmed it.
     *
     * @param notes receives a message about damaged rows, which stay in the file
     * @throws dev.hone.config.ConfigException if another process writes to the file
     */
    static SyncedLog open(Path path, Consumer<JsonNode> rows, Consumer<String> notes) {
        AtomicFiles.createFolder(AtomicFiles.folderOf(path));
        try {
            SyncedLog log = new SyncedLog(path, new RandomAccessFile(path.toFile(), "rw"));
            try {
                new Checks().require(log.lock(), "out", AtomicFiles.folderOf(path),
                        "a folder that no other hone annotate writes to",
                        "Use the page of the running command instead; it supports any number of annotators.").done();
                log.read(rows, notes);
                return log;
            } catch (IOException | RuntimeException refused) {
                log.close();
                throw refused;
            }
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(path, failure);
        }
    }

    private boolean lock() throws IOException {
        try {
            return file.getChannel().tryLock() != null;
        } catch (OverlappingFileLockException here) {
            return false;
        }
    }

    private void read(Consumer<JsonNode> rows, Consumer<String> notes) throws IOException {
        byte[] all = new byte[Math.toIntExact(file.length())];
        file.readFully(all);
        int length = all.length;
        while (length > 0 && all[length - 1] != '\n') { length--; }
        file.setLength(length);
        end = length;
        long[] line = new long[2];
        new String(all, 0, length, StandardCharsets.UTF_8).lines().forEach(text -> {
            line[0]++;
            try {
                rows.accept(Json.MAPPER.readTree(text));
            } catch (JacksonException | IllegalArgumentException | DateTimeException damaged) {
                if (line[1]++ == 0) {
                    Notice.warning("damaged_file", path + ", line " + line[0] + " is damaged and left out")
                            .sendTo(notes);
                }
            }
        });
    }

    /** @throws UncheckedIOException if the row could not be stored; then nothing of it is in the file */
    synchronized void append(Object row) {
        byte[] bytes = (Json.text(row) + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            file.seek(end);
            file.write(bytes);
            file.getFD().sync();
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

    @Override public void close() {
        try {
            file.close();
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(path, failure);
        }
    }
}
