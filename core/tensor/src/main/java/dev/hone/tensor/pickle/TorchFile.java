package dev.hone.tensor.pickle;

import module java.base;
import dev.hone.config.io.Closeables;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A file that {@code torch.save} wrote, as a zip archive or in the format before PyTorch 1.6.
 * The pickle is parsed as data, so opening a file never runs its code.
 */
public final class TorchFile implements AutoCloseable {
    private static final int PIECE = 1 << 20;
    private static final int MOST_AXES = 64;
    /** Tied weights share their bytes, so tensors can be larger than their file, up to this factor. */
    private static final int MOST_SHARING = 16;
    private static final String FORMAT = "a file of torch.save";
    private static final String AGAIN = "Download the file again, or load and save it with a recent PyTorch"
            + " (a model: save_pretrained(folder, safe_serialization=True)).";
    private static final String WITH_ATTRIBUTES = "torch._tensor._rebuild_from_type_v2";
    private static final Set<String> TENSORS = Set.of("torch._utils._rebuild_tensor",
            "torch._utils._rebuild_tensor_v2");
    private static final Set<String> PARAMETERS = Set.of("torch._utils._rebuild_parameter",
            "torch._utils._rebuild_parameter_with_state");
    /** The other names that tensors and plain values need. Protocol 2 writes bytes with {@code encode}. */
    private static final Set<String> PLAIN = Set.of(WITH_ATTRIBUTES, "torch.Tensor", "torch.nn.parameter.Parameter",
            "torch.Size",
            "torch.device", "collections.OrderedDict", "builtins.set", "__builtin__.set", "_codecs.encode");

    private final Path path;
    private final long fileBytes;
    private final TorchArchive archive;

    /**
     * The description of a stored tensor.
     *
     * @param strides in elements
     * @param storage the key of the storage that has its values
     * @param begin offset of its first byte in the storage
     * @param end offset after its last byte
     * @param bytes its size as a contiguous tensor
     */
    public record Entry(String name, DType dtype, long[] shape, long[] strides, boolean contiguous, String storage,
            long begin,
            long end, long bytes) {}

    private TorchFile(Path path) throws IOException {
        this.path = path;
        this.fileBytes = Files.size(path);
        this.archive = TorchArchive.of(path);
    }

    /** @throws TorchFileException if the file is missing, damaged or has another format */
    public static TorchFile open(Path path) {
        if (!Files.isRegularFile(path)) {
            throw new TorchFileException(Files.isDirectory(path) ? "a folder" : "no such file", FORMAT, path,
                    "Check the path.");
        }
        try {
            return new TorchFile(path);
        } catch (IllegalArgumentException damaged) {
            throw new TorchFileException(String.valueOf(damaged.getMessage()), FORMAT, path, AGAIN).because(damaged);
        } catch (IOException unreadable) {
            throw new TorchFileException(
                    "an incomplete file or another format ("
                            + Objects.requireNonNullElse(unreadable.getMessage(), "it ends early")
                            + ")",
                    FORMAT, path, AGAIN).because(unreadable);
        }
    }

    /**
     * Opens the weights of a model, and checks the whole description before any tensor is read.
     *
     * @throws TorchFileException also if the pickle names anything but tensors and plain values, has no tensors, or
     *     claims more bytes than the file has
     */
    public static TorchFile openWeights(Path path) {
        TorchFile file = open(path);
        Closeables.closeOnFailure(file::close, file::requireWeights);
        return file;
    }

    private void requireWeights() {
        for (String name : archive.names()) {
            if (Stream.of(TENSORS, PARAMETERS, PLAIN, TorchArchive.TYPES.keySet())
                    .noneMatch(known -> known.contains(name))) {
                throw new TorchFileException("a pickle that names " + name, "only dense tensors and plain values", path,
                        "Hone ran none of it, but Python would. Use a release of this model in safetensors format.");
            }
        }
        Collection<Entry> entries = tensors().values();
        if (entries.isEmpty()) {
            throw new TorchFileException("no tensors at the top level", "a dictionary of weights", path,
                    "Save the weights with torch.save(model.state_dict(), file).");
        }
        entries.forEach(this::requireStored);
        long claimed = entries.stream().mapToLong(Entry::bytes).sum();
        if (claimed > MOST_SHARING * fileBytes) {
            throw new TorchFileException("tensors of " + claimed + " bytes",
                    "at most " + MOST_SHARING + " times the file's size", path, AGAIN);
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
                    && PARAMETERS.contains(call.callable()) ? call.arguments().getFirst() : value;
            if (!(data instanceof Pickle.Instance call)) { return; }
            if (TENSORS.contains(call.callable())) {
                tensors.put(key, entry(key, call.arguments()));
            } else if (call.callable().equals(WITH_ATTRIBUTES) && call.arguments().size() > 2
                    && call.arguments().get(2) instanceof List<?> arguments) {
                tensors.put(key, entry(key, arguments));
            }
        });
        return tensors;
    }

    private Map<String, Object> dictionary(String... keys) {
        Object value = archive.root();
        for (String key : keys) { value = items(value).getOrDefault(key, Pickle.Blank.NONE); }
        return items(value);
    }

    private static Map<String, Object> items(Object value) {
        if (!(value instanceof Pickle.Instance instance)) { return Map.of(); }
        Map<String, Object> items = new LinkedHashMap<>(instance.items());
        if (instance.arguments().size() == 1 && instance.arguments().getFirst() instanceof List<?> pairs) { // Python 2
            for (Object each : pairs) {
                if (each instanceof List<?> pair && pair.size() == 2 && pair.getFirst() instanceof String key) {
                    items.put(key, pair.getLast());
                }
            }
        }
        return items;
    }

    /** @param arguments the storage, the offset in it, the shape and the strides */
    private Entry entry(String name, List<?> arguments) {
        if (!(arguments.size() >= 4 && arguments.get(1) instanceof Long offset && offset >= 0)) { throw damaged(name); }
        TorchArchive.Storage storage = TorchArchive.Storage.of(arguments.getFirst()).orElseThrow(() -> damaged(name));
        DType dtype = storage.dtype();
        long[] shape = sizes(name, arguments.get(2));
        long[] strides = sizes(name, arguments.get(3));
        if (shape.length != strides.length) { throw damaged(name); }
        try {
            long count = 1;
            long span = 1;
            boolean contiguous = true;
            for (int axis = shape.length - 1; axis >= 0; axis--) {
                contiguous &= shape[axis] <= 1 || strides[axis] == count;
                count = Math.multiplyExact(count, Math.max(1, shape[axis]));
                span = Math.addExact(span, Math.multiplyExact(Math.max(0, shape[axis] - 1), strides[axis]));
            }
            long begin = Math.multiplyExact(offset, dtype.bytes());
            long end = Math.addExact(begin, Math.multiplyExact(span, dtype.bytes()));
            long bytes = Math.multiplyExact(count, dtype.bytes());
            boolean empty = Arrays.stream(shape).anyMatch(size -> size == 0);
            return new Entry(name, dtype, shape, strides, contiguous, storage.key(), begin, empty ? begin : end,
                    empty ? 0 : bytes);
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
     * @throws TorchFileException if the file lacks some of its bytes
     */
    public Tensor read(Entry entry) {
        requireStored(entry);
        Tensor tensor = Tensors.empty(entry.dtype(), Device.CPU, entry.shape());
        if (entry.bytes() == 0) { return tensor; }
        if (entry.contiguous()) {
            fill(entry, tensor.memory());
            return tensor;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment stored = arena.allocate(entry.end() - entry.begin());
            fill(entry, stored);
            gather(entry, 0, stored, tensor.memory());
        }
        return tensor;
    }

    private void requireStored(Entry entry) {
        long stored = Math.min(archive.size(entry.storage()), fileBytes);
        if (entry.bytes() > 0 && stored < entry.end() || fileBytes < entry.bytes()) {
            throw new TorchFileException(stored + " bytes for " + entry.name(),
                    "at least " + Math.max(entry.end(), entry.bytes()), path, AGAIN);
        }
    }

    /** Copies strided elements in row-major order. Models that came from TensorFlow have transposed matrices. */
    private static void gather(Entry entry, int axis, MemorySegment from, MemorySegment to) {
        long size = entry.shape()[axis];
        long stride = entry.strides()[axis] * entry.dtype().bytes();
        long bytes = to.byteSize() / size;
        for (long i = 0; i < size; i++) {
            if (axis == entry.shape().length - 1) {
                MemorySegment.copy(from, i * stride, to, i * bytes, bytes);
            } else {
                gather(entry, axis + 1, from.asSlice(i * stride), to.asSlice(i * bytes, bytes));
            }
        }
    }

    private void fill(Entry entry, MemorySegment memory) {
        byte[] piece = new byte[(int) Math.min(PIECE, memory.byteSize())];
        try (DataInputStream stream = new DataInputStream(archive.open(entry.storage()))) {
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
    }

    @Override public void close() {
        try {
            archive.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
