package dev.hone.tensor.pickle;

import module java.base;
import dev.hone.tensor.DType;

/** The container of a file of {@code torch.save}: one pickle, and the bytes of the storages that it refers to. */
sealed interface TorchArchive extends Closeable {
    /** The pickle has about 200 bytes for each tensor. */
    int LONGEST_PICKLE = 16 << 20;
    Map<String, DType> TYPES = Map.of("torch.FloatStorage", DType.FLOAT32, "torch.DoubleStorage", DType.FLOAT64,
            "torch.BFloat16Storage", DType.BFLOAT16, "torch.HalfStorage", DType.FLOAT16, "torch.LongStorage",
            DType.INT64,
            "torch.IntStorage", DType.INT32, "torch.ShortStorage", DType.INT16, "torch.CharStorage", DType.INT8,
            "torch.ByteStorage", DType.UINT8, "torch.BoolStorage", DType.BOOL);

    /** The saved value. */
    Object root();

    /** The classes and functions that the file names. */
    Set<String> names();

    /** The bytes of a storage; 0 if it is missing. */
    long size(String storage);

    InputStream open(String storage) throws IOException;

    /** @throws IllegalArgumentException with the defect of the file */
    static TorchArchive of(Path path) throws IOException {
        String start = new String(start(Files.newInputStream(path), 16), StandardCharsets.ISO_8859_1);
        if (start.startsWith("version ")) {
            throw new TorchFileException("a Git LFS pointer", "the file itself", path,
                    "Download the file again, or run 'git lfs pull' in its folder.");
        }
        if (start.startsWith("\u0080")) { return Sequential.of(path); }
        ZipFile zip = new ZipFile(path.toFile());
        try {
            return Zipped.of(zip);
        } catch (IOException | RuntimeException unusable) {
            zip.close();
            throw unusable;
        }
    }

    private static byte[] start(InputStream stream, int bytes) throws IOException {
        try (stream) {
            return stream.readNBytes(bytes);
        }
    }

    /** The type and the key of a storage. */
    record Storage(DType dtype, String key) {
        /** Empty for other values, for unsupported types, and for the views of storages before PyTorch 0.4. */
        static Optional<Storage> of(Object value) {
            return value instanceof Pickle.Persistent reference && reference.id() instanceof List<?> id
                    && id.size() >= 3
                    && id.get(1) instanceof Pickle.Global type && id.get(2) instanceof String key
                    && (id.size() < 6 || id.get(5) == Pickle.Blank.NONE)
                            ? Optional.ofNullable(TYPES.get(type.name())).map(dtype -> new Storage(dtype, key))
                            : Optional.empty();
        }
    }

    /** The zip archive of PyTorch 1.6 and later. */
    record Zipped(ZipFile zip, String folder, Object root, Set<String> names) implements TorchArchive {
        private static Zipped of(ZipFile zip) throws IOException {
            ZipEntry data = zip.stream().filter(entry -> entry.getName().matches("[^/]+/data\\.pkl")).findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("an archive without data.pkl"));
            String folder = data.getName().substring(0, data.getName().indexOf('/') + 1);
            ZipEntry order = zip.getEntry(folder + "byteorder");
            if (order != null
                    && !new String(start(zip.getInputStream(order), 16), StandardCharsets.UTF_8).equals("little")) {
                throw new IllegalArgumentException("big-endian numbers");
            }
            if (data.getSize() > LONGEST_PICKLE) {
                throw new IllegalArgumentException(
                        "a pickle of " + data.getSize() + " bytes (the limit is " + LONGEST_PICKLE + ")");
            }
            Pickle pickle = new Pickle(start(zip.getInputStream(data), LONGEST_PICKLE));
            return new Zipped(zip, folder + "data/", pickle.next(), pickle.names());
        }

        @Override public long size(String storage) {
            ZipEntry entry = zip.getEntry(folder + storage);
            return entry == null ? 0 : entry.getSize();
        }

        @Override public InputStream open(String storage) throws IOException {
            return zip.getInputStream(zip.getEntry(folder + storage));
        }

        @Override public void close() throws IOException { zip.close(); }
    }

    /**
     * The older format. It has five pickles: a magic number, the version, the writer's system, the value, and the keys of
     * the storages. Each storage follows with its number of elements, always in little-endian order.
     */
    record Sequential(Path path, Map<String, Range> storages, Object root, Set<String> names) implements TorchArchive {
        private static final Long VERSION = 1001L;

        record Range(long begin, long bytes) {}

        private static Sequential of(Path path) throws IOException {
            Pickle pickle = new Pickle(start(Files.newInputStream(path), LONGEST_PICKLE));
            if (pickle.next() != Pickle.Blank.SKIPPED || !VERSION.equals(pickle.next())) {
                throw new IllegalArgumentException("a pickle without the header of PyTorch");
            }
            pickle.next();
            Object root = pickle.next();
            if (!(pickle.next() instanceof List<?> keys)) { throw new IllegalArgumentException("no list of storages"); }
            Map<String, DType> types = new HashMap<>();
            for (Pickle.Persistent reference : pickle.references()) {
                Storage.of(reference).ifPresent(storage -> types.putIfAbsent(storage.key(), storage.dtype()));
            }
            Map<String, Range> storages = new HashMap<>();
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
                file.seek(pickle.position());
                for (Object key : keys) {
                    DType dtype = key instanceof String text ? types.remove(text) : null;
                    if (dtype == null) { throw new IllegalArgumentException("a storage of an unknown type"); }
                    long count = Long.reverseBytes(file.readLong());
                    long begin = file.getFilePointer();
                    if (count < 0 || count > (file.length() - begin) / dtype.bytes()) {
                        throw new IllegalArgumentException("an incomplete storage of " + count + " elements");
                    }
                    storages.put((String) key, new Range(begin, count * dtype.bytes()));
                    file.seek(begin + count * dtype.bytes());
                }
            }
            return new Sequential(path, storages, root, pickle.names());
        }

        @Override public long size(String storage) { return storages.getOrDefault(storage, new Range(0, 0)).bytes(); }

        @Override public InputStream open(String storage) throws IOException {
            return Channels.newInputStream(
                    FileChannel.open(path).position(Objects.requireNonNull(storages.get(storage)).begin()));
        }

        @Override public void close() {} // each stream opens the file
    }
}
