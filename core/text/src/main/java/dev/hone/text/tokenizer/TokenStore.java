package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.io.FileLocks;
import dev.hone.config.io.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * A file with the tokens of texts, which the stages, ranks and restarts of a run share. The first process that opens it
 * adds its texts. The others wait until it closes the store, and then only read. If the file is damaged or unusable,
 * texts are tokenized again. Thread-safe.
 *
 * <p>An entry has a key of 16 bytes, the length of its value, the value's CRC-32C, and the value.
 */
public final class TokenStore implements AutoCloseable {
    public static final String FILE = "tokens.cache";
    private static final int HEADER = 24;
    private static final int LENGTH_AT = 16;
    /** Limits a value, so that a damaged length cannot fill the heap. */
    private static final int MOST_BYTES = 1 << 24;
    /** The index then takes at most a tenth of the heap. */
    private static final long MOST_ENTRIES = Runtime.getRuntime().maxMemory() / 1000;
    /** The share of the free disk space that the file may take. */
    private static final double DISK_SHARE = 0.05;

    private final Path path;
    private final Map<UUID, Entry> entries = new HashMap<>();
    private @Nullable RandomAccessFile file;
    private boolean opened;
    private long end;
    /** The largest size of the file; 0 if this process only reads. */
    private long limit;

    private record Entry(long start, int length, int checksum) {}

    /** The file is not opened or created before a tokenizer needs it. */
    public TokenStore(Path folder) { path = folder.resolve(FILE); }

    /** Whether a file begins like a store. */
    public static boolean isOne(Path file) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            in.skipNBytes(LENGTH_AT);
            int length = in.readInt();
            return length > 0 && length <= MOST_BYTES;
        } catch (IOException tooShort) {
            return false;
        }
    }

    /** An equal tokenizer that uses this store. Tokenizers for images and for RWKV are returned as they are. */
    public Tokenizer backing(Tokenizer tokenizer, Path modelFolder) {
        if (!(tokenizer instanceof HubTokenizer)) { return tokenizer; }
        return backing(tokenizer, Sha256.hex(Tokenizer.json(modelFolder)));
    }

    Tokenizer backing(Tokenizer tokenizer, String digest) {
        open();
        return new StoredTokenizer(tokenizer, digest, this);
    }

    synchronized void open() {
        if (opened) { return; }
        opened = true;
        try {
            RandomAccessFile shared = new RandomAccessFile(path.toFile(), "rw");
            file = shared;
            boolean writes = FileLocks.tryLock(shared.getChannel());
            if (!writes) { FileLocks.await(shared.getChannel()); }
            readIndex(shared);
            if (writes) {
                shared.setLength(end); // a killed process can leave a part of an entry
                limit = (long) (DISK_SHARE * path.toFile().getUsableSpace());
            }
        } catch (IOException | OverlappingFileLockException unusable) {
            close();
        }
    }

    private void readIndex(RandomAccessFile from) throws IOException {
        long size = from.length();
        while (end + HEADER <= size) {
            ByteBuffer header = ByteBuffer.wrap(read(from, end, HEADER));
            int length = header.getInt(LENGTH_AT);
            if (length <= 0 || length > Math.min(size - end - HEADER, MOST_BYTES)) { return; }
            index(header);
        }
    }

    private void index(ByteBuffer header) {
        UUID key = new UUID(header.getLong(), header.getLong());
        Entry entry = new Entry(end + HEADER, header.getInt(), header.getInt());
        if (entries.size() < MOST_ENTRIES) { entries.put(key, entry); }
        end = entry.start() + entry.length();
    }

    synchronized Optional<byte[]> get(UUID key) {
        Entry entry = entries.get(key);
        if (file == null || entry == null) { return Optional.empty(); }
        try {
            return Optional.of(read(file, entry.start(), entry.length()))
                    .filter(value -> checksum(value) == entry.checksum());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    synchronized void put(UUID key, byte[] value) {
        if (file == null || end >= limit || entries.size() >= MOST_ENTRIES || value.length > MOST_BYTES) { return; }
        ByteBuffer bytes = ByteBuffer.allocate(HEADER + value.length).putLong(key.getMostSignificantBits())
                .putLong(key.getLeastSignificantBits()).putInt(value.length).putInt(checksum(value)).put(value);
        try {
            file.seek(end);
            file.write(bytes.array());
            index(bytes.rewind());
        } catch (IOException full) {
            limit = 0;
        }
    }

    private static byte[] read(RandomAccessFile from, long start, int length) throws IOException {
        byte[] bytes = new byte[length];
        from.seek(start);
        from.readFully(bytes);
        return bytes;
    }

    private static int checksum(byte[] value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value);
        return (int) checksum.getValue();
    }

    /** Its tokenizers keep working, without the file. */
    @Override public synchronized void close() {
        try {
            if (file != null) { file.close(); }
        } catch (IOException unwritten) {
            // A later reader checks each entry.
        }
        file = null;
        entries.clear();
    }
}
