package dev.hone.tensor.pickle;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A file that {@code torch.save} of PyTorch 1.6 or later wrote: a zip archive with a pickle and the bytes of its
 * tensors. The pickle is parsed as data, so opening a file never runs its code.
 */
public final class TorchFile implements AutoCloseable {
    private static final String PICKLE = "data.pkl";
    /** The pickle has about 200 bytes for each tensor. */
    private static final int LONGEST_PICKLE = 16 << 20;
    private static final int PIECE = 1 << 20;
    private static final int MOST_AXES = 64;
    private static final String FORMAT = "a zip archive of torch.save";
    private static final String AGAIN = "Download the file again, or load and save it with PyTorch 1.6 or later.";
    private static final Map<String, DType> TYPES = Map.of("torch.FloatStorage", DType.FLOAT32, "torch.DoubleStorage",
            DType.FLOAT64, "torch.BFloat16Storage", DType.BFLOAT16, "torch.HalfStorage", DType.FLOAT16,
            "torch.LongStorage", DType.INT64, "torch.IntStorage", DType.INT32, "torch.ShortStorage", DType.INT16,
            "torch.CharStorage", DType.INT8, "torch.ByteStorage", DType.UINT8, "torch.BoolStorage", DType.BOOL);

    private final Path path;
    private final ZipFile zip;
    private final String folder;
    private final Object root;

    /**
     * The description of a stored tensor.
     *
     * @param storage the file in the archive that has its values
     * @param begin offset of its first byte in the storage
     * @param end offset after its last byte, if it is contiguous
     */
    public record Entry(String name, DType dtype, long[] shape, boolean contiguous, String storage, long begin,
            long end) {}

    private TorchFile(Path path, ZipFile zip) throws IOException {
        this.path = path;
        this.zip = zip;
        ZipEntry pickle = zip.stream().filter(entry -> entry.getName().matches("[^/]+/data\\.pkl")).findFirst()
                .orElseThrow(() -> new TorchFileException("an archive without " + PICKLE, FORMAT, path, AGAIN));
        this.folder = pickle.getName().substring(0, pickle.getName().length() - PICKLE.length());
        ZipEntry order = zip.getEntry(folder + "byteorder");
        if (order != null && !new String(start(order), StandardCharsets.UTF_8).equals("little")) {
            throw new TorchFileException("big-endian numbers", "little-endian ones", path,
                    "Load and save the file with PyTorch on a little-endian machine.");
        }
        if (pickle.getSize() > LONGEST_PICKLE) {
            throw new TorchFileException("a pickle of " + pickle.getSize() + " bytes", "at most " + LONGEST_PICKLE,
                    path, "Save only the weights and their settings.");
        }
        try {
            this.root = Pickle.parse(start(pickle));
        } catch (IllegalArgumentException damaged) {
            throw new TorchFileException(String.valueOf(damaged.getMessage()), "a pickle of protocol 2 to 5", path,
                    AGAIN).because(damaged);
        }
    }

    /** @throws TorchFileException if the file is missing, damaged or has another format */
    public static TorchFile open(Path path) {
        if (!Files.isRegularFile(path)) {
            throw new TorchFileException(Files.isDirectory(path) ? "a folder" : "no such file", FORMAT, path,
                    "Check the path.");
        }
        try {
            ZipFile zip = new ZipFile(path.toFile());
            try {
                return new TorchFile(path, zip);
            } catch (IOException | RuntimeException unusable) {
                zip.close();
                throw unusable;
            }
        } catch (IOException unreadable) {
            throw new TorchFileException("an incomplete file or another format (" + unreadable.getMessage() + ")",
                    FORMAT, path, AGAIN).because(unreadable);
        }
    }

    private byte[] start(ZipEntry entry) throws IOException {
        try (InputStream stream = zip.getInputStream(entry)) {
            return stream.readNBytes(LONGEST_PICKLE);
        }
    }

    /**
     * Returns the texts, numbers and booleans of a dictionary as text. Other values, including None, are omitted.
     *
     * @param keys lead from the saved dictionary to a nested one; the result is empty if it does not exist
     */
    public Map<String, String> scalars(String... keys) {
        Map<String, String> scalars = new LinkedHashMap<>();
        dictionary(keys).forEach((key, value) -> {
            if (value instanceof String || value instanceof Number || value instanceof Boolean) {
                scalars.put(key, value.toString());
            }
        });
        return scalars;
    }

    /**
     * Returns the dense tensors of a dictionary by their keys.
     *
     * @param keys as for {@link #scalars}
     * @throws TorchFileException if the description of a tensor is damaged
     */
    public Map<String, Entry> tensors(String... keys) {
        Map<String, Entry> tensors = new LinkedHashMap<>();
        dictionary(keys).forEach((key, value) -> {
            Object data = value instanceof Pickle.Instance call && !call.arguments().isEmpty()
                    && call.callable().equals("torch._utils._rebuild_parameter") ? call.arguments().getFirst() : value;
            if (data instanceof Pickle.Instance call && call.callable().equals("torch._utils._rebuild_tensor_v2")) {
                tensors.put(key, entry(key, call.arguments()));
            }
        });
        return tensors;
    }

    private Map<String, Object> dictionary(String... keys) {
        Object value = root;
        for (String key : keys) { value = items(value).getOrDefault(key, Pickle.Blank.NONE); }
        return items(value);
    }

    private static Map<String, Object> items(Object value) {
        return value instanceof Pickle.Instance instance ? instance.items() : Map.of();
    }

    /** @param arguments the storage, the offset in it, the shape and the strides */
    private Entry entry(String name, List<?> arguments) {
        if (!(arguments.size() >= 4 && arguments.get(0) instanceof Pickle.Persistent storage
                && storage.id() instanceof List<?> id && id.size() >= 3 && id.get(1) instanceof Pickle.Global type
                && id.get(2) instanceof String key && arguments.get(1) instanceof Long offset && offset >= 0)) {
            throw damaged(name);
        }
        DType dtype = TYPES.get(type.name());
        long[] shape = sizes(name, arguments.get(2));
        long[] strides = sizes(name, arguments.get(3));
        if (dtype == null || shape.length != strides.length) { throw damaged(name); }
        try {
            long count = 1;
            boolean contiguous = true;
            for (int axis = shape.length - 1; axis >= 0; axis--) {
                contiguous &= shape[axis] <= 1 || strides[axis] == count;
                count = Math.multiplyExact(count, Math.max(1, shape[axis]));
            }
            long begin = Math.multiplyExact(offset, dtype.bytes());
            long end = Math.addExact(begin, Math.multiplyExact(count, dtype.bytes()));
            boolean empty = Arrays.stream(shape).anyMatch(size -> size == 0);
            return new Entry(name, dtype, shape, contiguous, folder + "data/" + key, begin, empty ? begin : end);
        } catch (ArithmeticException overflow) {
            throw damaged(name).because(overflow);
        }
    }

    private long[] sizes(String name, Object value) {
        if (value instanceof List<?> list && list.size() <= MOST_AXES
                && list.stream().allMatch(each -> each instanceof Long size && size >= 0)) {
            return list.stream().mapToLong(Long.class::cast).toArray();
        }
        throw damaged(name);
    }

    private TorchFileException damaged(String name) {
        return new TorchFileException("an invalid description of " + name,
                "a tensor of real numbers with its storage, shape and strides", path, AGAIN);
    }

    /**
     * Reads a tensor to the CPU, into the open scope.
     *
     * @throws TorchFileException if the tensor is not contiguous, or the file lacks some of its bytes
     */
    public Tensor read(Entry entry) {
        if (!entry.contiguous()) {
            throw new TorchFileException("strides in " + entry.name(), "a contiguous tensor", path,
                    "Call contiguous() on the tensor before you save it.");
        }
        ZipEntry storage = zip.getEntry(entry.storage());
        long stored = storage == null ? 0 : Math.min(storage.getSize(), path.toFile().length());
        if (storage == null || stored < entry.end()) {
            throw new TorchFileException(stored + " bytes for " + entry.name(), "at least " + entry.end(), path, AGAIN);
        }
        Tensor tensor = Tensors.empty(entry.dtype(), Device.CPU, entry.shape());
        MemorySegment memory = tensor.memory();
        byte[] piece = new byte[(int) Math.min(PIECE, memory.byteSize())];
        try (DataInputStream stream = new DataInputStream(zip.getInputStream(storage))) {
            stream.skipNBytes(entry.begin());
            for (long at = 0; at < memory.byteSize(); at += piece.length) {
                int count = (int) Math.min(piece.length, memory.byteSize() - at);
                stream.readFully(piece, 0, count);
                MemorySegment.copy(piece, 0, memory, ValueLayout.JAVA_BYTE, at, count);
            }
        } catch (IOException unreadable) {
            throw new TorchFileException("unreadable bytes (" + unreadable + ")", "the values of " + entry.name(), path,
                    AGAIN).because(unreadable);
        }
        return tensor;
    }

    @Override public void close() {
        try {
            zip.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
