package dev.hone.config.io;

import module java.base;

/** The size and the CRC-32C of a file. They reveal damage, but not a deliberate change. */
public record Crc(long size, long value) {
    private static final int BUFFER = 1 << 18;

    /** @throws UncheckedIOException if the file cannot be read */
    public static Crc of(Path file) {
        try (CheckedInputStream in = new CheckedInputStream(new FileInputStream(file.toFile()), new CRC32C())) {
            byte[] buffer = new byte[BUFFER];
            long size = 0;
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) { size += read; }
            return new Crc(size, in.getChecksum().getValue());
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
    }
}
