package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.tensor.DType;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsException;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.train.data.RowsDigest;

/**
 * Stores the log-probs of a reference on disk. Resumed runs, and other runs with the same rows, reuse them. Each
 * reference has a folder named by its digest, and each write adds a file. Damaged and foreign files are ignored.
 */
public final class ReferenceStore {
    private static final String SUFFIX = ".safetensors";
    private static final String ROWS = "rows";
    private static final String TOKENS = "tokens";
    private static final String LOG_PROBS = "log_probs";
    private static final int NAME = 16;

    private final Path folder;
    private final Map<Key, float[]> known = new HashMap<>();
    private final Map<Key, float[]> unwritten = new LinkedHashMap<>();

    /** The first half of the SHA-256 of a row. */
    private record Key(long high, long low) {
        static final int BYTES = 2 * Long.BYTES;

        static Key read(ByteBuffer bytes) { return new Key(bytes.getLong(), bytes.getLong()); }

        static Key of(Packed row) { return read(ByteBuffer.wrap(RowsDigest.sha256(row))); }
    }

    /**
     * Reads the stored files.
     *
     * @param cache folder for all references
     * @param reference identifies the model: digests of its weights, and their form
     * @throws UncheckedIOException if the folder cannot be created or read
     */
    public ReferenceStore(Path cache, String reference) {
        this.folder = cache.resolve(name(reference.getBytes(StandardCharsets.UTF_8)));
        try {
            Files.createDirectories(folder);
            try (Stream<Path> files = Files.list(folder)) {
                files.filter(file -> file.toString().endsWith(SUFFIX)).forEach(this::read);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use " + folder + " as the cache for log-probs: set reference_cache"
                    + " or teacher_cache to another folder", e);
        }
    }

    /** The name of a folder or file in a cache: the first half of the SHA-256 of its content. */
    public static String name(byte[] content) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(content), 0, NAME);
    }

    private void read(Path file) {
        try (SafetensorsFile stored = SafetensorsFile.open(file)) {
            ByteBuffer keys = ByteBuffer.wrap(stored.data(ROWS).toArray(ValueLayout.JAVA_BYTE));
            int[] tokens = stored.data(TOKENS).toArray(ValueLayout.JAVA_INT_UNALIGNED);
            float[] logProbs = stored.data(LOG_PROBS).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED);
            Map<Key, float[]> found = new HashMap<>();
            int from = 0;
            for (int count : tokens) { found.put(Key.read(keys), Arrays.copyOfRange(logProbs, from, from += count)); }
            if (from == logProbs.length) { known.putAll(found); }
        } catch (SafetensorsException | IllegalArgumentException | IndexOutOfBoundsException
                | BufferUnderflowException damaged) {
            // ignore the file: its rows are computed again
        }
    }

    public boolean isEmpty() { return known.isEmpty(); }

    /** The values of a row; empty if they are missing. */
    public Optional<float[]> get(Packed row) { return Optional.ofNullable(known.get(Key.of(row))); }

    /** Adds the values of a row; {@link #write} saves them. */
    public void put(Packed row, float[] numbers) {
        Key key = Key.of(row);
        if (known.putIfAbsent(key, numbers) == null) { unwritten.put(key, numbers); }
    }

    /** Writes new rows. */
    void write() {
        if (unwritten.isEmpty()) { return; }
        ByteBuffer keys = ByteBuffer.allocate(Key.BYTES * unwritten.size());
        unwritten.keySet().forEach(key -> keys.putLong(key.high()).putLong(key.low()));
        int[] tokens = unwritten.values().stream().mapToInt(numbers -> numbers.length).toArray();
        float[] logProbs = Example.concat(List.copyOf(unwritten.values()));
        SafetensorsWriter.write(folder.resolve(name(keys.array()) + SUFFIX),
                List.of(entry(ROWS, DType.UINT8, MemorySegment.ofArray(keys.array())),
                        entry(TOKENS, DType.INT32, MemorySegment.ofArray(tokens)),
                        entry(LOG_PROBS, DType.FLOAT32, MemorySegment.ofArray(logProbs))));
        unwritten.clear();
    }

    private static SafetensorsEntry entry(String name, DType type, MemorySegment data) {
        return SafetensorsEntry.of(name, type, new long[]{data.byteSize() / type.bytes()}, data);
    }
}
