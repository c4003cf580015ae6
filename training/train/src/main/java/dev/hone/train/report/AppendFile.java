package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/**
 * A file to which complete records are appended. If a record can only be written in part, for example because the disk
 * is full, the partial record is removed. Uses no channel, because interrupting the training thread would close it.
 */
public final class AppendFile implements AutoCloseable {
    private final Path path;
    private final RandomAccessFile file;
    private long end;

    private AppendFile(Path path, RandomAccessFile file, long end) {
        this.path = path;
        this.file = file;
        this.end = end;
    }

    /** Opens a file for appending. Creates the file and its folder if they are missing. */
    public static AppendFile open(Path path) {
        AtomicFiles.createFolder(AtomicFiles.folderOf(path));
        try {
            RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
            return new AppendFile(path, file, file.length());
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(path, failure);
        }
    }

    public void append(byte[] record) {
        try {
            file.seek(end);
            file.write(record);
            end += record.length;
        } catch (IOException failure) {
            UncheckedIOException unwritableFile = AtomicFiles.unwritable(path, failure);
            try {
                file.setLength(end);
            } catch (IOException second) {
                unwritableFile.addSuppressed(second);
            }
            throw unwritableFile;
        }
    }

    /**
     * Passes each line of the file to a consumer. A character that was cut off at the end of a line becomes a
     * replacement character.
     *
     * @throws UncheckedIOException if the file is missing or cannot be read
     */
    static void readLines(Path path, Consumer<String> each) {
        // Files.newBufferedReader would throw an exception for the incomplete character.
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(Files.newInputStream(path), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) { each.accept(line); }
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(path, failure);
        }
    }

    @Override public void close() { AtomicFiles.writing(path, file::close); }
}
