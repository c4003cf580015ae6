package dev.hone.config.io;

import module java.base;

/**
 * Byte arrays in a temporary file, by index. It does not use a channel, which an interrupt would close. The garbage
 * collector closes the file.
 */
final class RowFile {
    /** Bytes that are written or read at once. */
    private static final int BLOCK = 8192;

    private final RandomAccessFile file;
    private final ByteArrayOutputStream unwritten = new ByteArrayOutputStream();
    /** Start of each row, and the end of the last one. */
    private long[] starts = new long[BLOCK];
    private int size;
    private byte[] block = {};
    private long blockStart;

    RowFile() {
        try {
            File path = Files.createTempFile("hone-rows", ".tmp").toFile();
            this.file = new RandomAccessFile(path, "rw");
            if (!path.delete()) { path.deleteOnExit(); } // Windows cannot delete an open file
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    synchronized int size() { return size; }

    synchronized void add(byte[] row) {
        if (size + 1 == starts.length) { starts = Arrays.copyOf(starts, size + size / 2); }
        starts[size + 1] = starts[size] + row.length;
        size++;
        unwritten.writeBytes(row);
        if (unwritten.size() >= BLOCK) { flush(); }
    }

    synchronized byte[] get(int index) {
        long start = starts[Objects.checkIndex(index, size)];
        long end = starts[index + 1];
        if (start < blockStart || end > blockStart + block.length) {
            flush();
            boolean inSequence = start >= blockStart && start <= blockStart + block.length;
            read(start, inSequence ? Math.clamp(start + BLOCK, end, starts[size]) : end);
        }
        return Arrays.copyOfRange(block, (int) (start - blockStart), (int) (end - blockStart));
    }

    private void read(long start, long end) {
        try {
            byte[] bytes = new byte[(int) (end - start)];
            file.seek(start);
            file.readFully(bytes);
            block = bytes;
            blockStart = start;
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    private void flush() {
        if (unwritten.size() == 0) { return; }
        try {
            file.seek(starts[size] - unwritten.size());
            file.write(unwritten.toByteArray());
            unwritten.reset();
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    private static UncheckedIOException failed(IOException cause) {
        return new UncheckedIOException("the rows do not fit the heap, and their temporary file in "
                + System.getProperty("java.io.tmpdir") + " cannot be used (" + cause.getMessage() + "): free some space"
                + " there, choose another folder with -Djava.io.tmpdir, or enlarge the heap", cause);
    }
}
