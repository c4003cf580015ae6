package dev.hone.config.io;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * Byte arrays by key, in temporary files that disappear with the process. Neither values nor keys take heap. Keys
 * should be evenly distributed, like digests. Thread-safe.
 */
public final class DiskMap {
    private final long limit;
    private @Nullable Generation newer;
    private @Nullable Generation older;

    /** A map that keeps all values. */
    public DiskMap() { this(Long.MAX_VALUE); }

    /** @param limit bytes on disk; beyond it, the map forgets the values that were not used for the longest time */
    public DiskMap(long limit) { this.limit = limit; }

    public synchronized Optional<byte[]> get(long key) {
        try {
            byte[] value = newer == null ? null : newer.get(key);
            if (value == null && older != null) {
                value = older.get(key);
                if (value != null) { put(key, value); }
            }
            return Optional.ofNullable(value);
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    /** Adds a value, or replaces the value of the key. */
    public synchronized void put(long key, byte[] value) {
        try {
            if (newer == null || newer.end + value.length > limit / 2) {
                if (older != null) { older.file.close(); }
                older = newer;
                newer = new Generation();
            }
            newer.put(key, value);
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    private static UncheckedIOException failed(IOException cause) {
        return new UncheckedIOException("a temporary file in " + System.getProperty("java.io.tmpdir")
                + " cannot be used (" + cause.getMessage() + "): free some space there, or choose another folder with"
                + " -Djava.io.tmpdir", cause);
    }

    /** One file with a hash table of its values. It does not use a channel, which an interrupt would close. */
    private static final class Generation {
        /** A slot has the key, the value's start plus 1 (0 = free), and its length. */
        private static final int FIELDS = 3;

        private final RandomAccessFile file;
        private LongBuffer slots = table(1024);
        private int size;
        private long end;

        Generation() throws IOException {
            File path = Files.createTempFile("hone-map", ".tmp").toFile();
            this.file = new RandomAccessFile(path, "rw");
            if (!path.delete()) { path.deleteOnExit(); } // Windows cannot delete an open file
        }

        private static LongBuffer table(int slots) {
            return ByteBuffer.allocateDirect(Math.multiplyExact(slots, FIELDS * Long.BYTES)).asLongBuffer();
        }

        /** The index of the key's slot, or of the free slot for it. */
        private int find(long key) {
            int at = Math.floorMod(Long.hashCode(key), slots.capacity() / FIELDS) * FIELDS;
            while (slots.get(at + 1) != 0 && slots.get(at) != key) { at = (at + FIELDS) % slots.capacity(); }
            return at;
        }

        byte @Nullable [] get(long key) throws IOException {
            int at = find(key);
            if (slots.get(at + 1) == 0) { return null; }
            byte[] value = new byte[(int) slots.get(at + 2)];
            file.seek(slots.get(at + 1) - 1);
            file.readFully(value);
            return value;
        }

        void put(long key, byte[] value) throws IOException {
            file.seek(end);
            file.write(value);
            if (2 * size >= slots.capacity() / FIELDS) { grow(); }
            int at = find(key);
            if (slots.get(at + 1) == 0) { size++; }
            slots.put(at, key).put(at + 1, end + 1).put(at + 2, value.length);
            end += value.length;
        }

        private void grow() {
            LongBuffer former = slots;
            slots = table(2 * former.capacity() / FIELDS);
            for (int at = 0; at < former.capacity(); at += FIELDS) {
                if (former.get(at + 1) != 0) { slots.put(find(former.get(at)), former, at, FIELDS); }
            }
        }
    }
}
