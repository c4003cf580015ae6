package dev.hone.tensor.safetensors;

import static dev.hone.tensor.safetensors.SafetensorsException.found;
import static dev.hone.tensor.safetensors.SafetensorsException.quoted;

import module java.base;
import dev.hone.config.io.Closeables;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.DType;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A safetensors file, or all shards of a model, mapped into memory read-only. Data is not copied: pages are read from
 * disk on first access, and files may be larger than memory. The whole header is validated before mapping, so each
 * segment has exactly the bytes that the tensor's type and shape need. Thread-safe.
 *
 * <p>Format: huggingface.co/docs/safetensors. Elements are little-endian and may be unaligned, so read them with the
 * {@code _UNALIGNED} layouts of {@link java.lang.foreign.ValueLayout}.
 *
 * <p>If you pass addresses to native code, a write to the mapping or a read after {@link #close} crashes the process.
 * Copy data before you change it, and keep the file open while anything uses its memory. Do not truncate an open file.
 * {@link SafetensorsWriter} replaces files instead of changing them, so it can save over an open model.
 */
public final class SafetensorsFile implements AutoCloseable {
    /** File name of an unsharded model. */
    static final String SINGLE = "model.safetensors";
    /** The index file, which maps tensors to shards. */
    static final String INDEX = "model.safetensors.index.json";
    /** The header key for metadata, not allowed as a tensor name. */
    static final String METADATA = "__metadata__";
    /** Maximum header size in bytes, as in the reference implementation. */
    static final int LONGEST_HEADER = 100_000_000;
    /** Size of the header length field, which begins the file. */
    static final int LENGTH_BYTES = 8;
    /** Limit of libtorch. */
    static final int MOST_DIMENSIONS = 64;
    static final JsonFactory JSON = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(8)
                    .maxNameLength(LONGEST_HEADER).maxStringLength(LONGEST_HEADER).build())
            .build();

    /** Far larger than any real index, but small enough that a malicious one cannot fill the heap. */
    private static final long LONGEST_INDEX = 32_000_000;
    /** Types of the format that Hone does not support. Error messages distinguish them from invalid types. */
    private static final Set<String> UNSUPPORTED = Set.of("U16", "U32", "U64", "C64", "F4", "F6_E2M3", "F6_E3M2",
            "F8_E5M2", "F8_E4M3FNUZ", "F8_E5M2FNUZ");
    /** The 8-bit floating-point types of quantised folders. They are read as bytes; the folder says what they mean. */
    private static final Set<String> CODES = Set.of("F8_E4M3", "F8_E8M0");
    /** Advice for pickle files under other names than those that Hone opens. */
    private static final String CONVERT = "Name a model's pickled weights pytorch_model.bin (shards need their index), or "
            + "open the model with Python and save it with safe serialization: "
            + "model.save_pretrained(folder, safe_serialization=True).";
    private static final String AGAIN = "Download or save the model again.";
    private static final String DAMAGED = "The file is damaged or was not written as safetensors: download or save it"
            + " again.";

    private final Path path;
    private final Arena arena = Arena.ofShared();
    private final Map<String, Place> tensors = new LinkedHashMap<>();
    private final Map<String, String> metadata = new LinkedHashMap<>();

    /** The location of a tensor. */
    private record Place(Path file, TensorInfo info, MemorySegment bytes) {}

    private SafetensorsFile(Path path) { this.path = path; }

    /**
     * Opens and validates a file.
     *
     * @throws SafetensorsException if the file is missing, unreadable or invalid
     */
    public static SafetensorsFile open(Path path) { return open(path, List.of(path), Map.of()); }

    /**
     * Opens the weights of a model folder in the Hugging Face layout: {@code model.safetensors}, or the shards listed
     * in {@code model.safetensors.index.json}. If both exist, the single file is used, as in Hugging Face.
     *
     * @throws SafetensorsException if the folder or its weights are missing, it contains only pickle files, the index
     *     does not match the shards or names a file outside the folder, two shards contain the same tensor, or a file
     *     is invalid (see {@link #open})
     */
    public static SafetensorsFile ofModel(Path folder) {
        Map<String, String> shards = shards(folder);
        return open(folder, shards.isEmpty()
                ? List.of(folder.resolve(SINGLE))
                : shards.values().stream().distinct().sorted().map(folder::resolve).toList(), shards);
    }

    private static SafetensorsFile open(Path path, List<Path> files, Map<String, String> shards) {
        SafetensorsFile whole = new SafetensorsFile(path);
        Closeables.closeOnFailure(whole::close, () -> {
            files.forEach(whole::add);
            shards.forEach(whole::requireIn);
        });
        return whole;
    }

    private void add(Path file) {
        if (!Files.isRegularFile(file)) {
            throw found(
                    Files.exists(file)
                            ? "something that is not a regular file"
                            : Files.isSymbolicLink(file) ? "a link to a file that is missing" : "no such file",
                    "a safetensors file", file, "Check the path, or download the file again.");
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long size = channel.size();
            byte[] json = header(file, Channels.newInputStream(channel), size);
            long start = LENGTH_BYTES + (long) json.length;
            Header header = new Header(file, json, size - start);
            MemorySegment data = channel.map(FileChannel.MapMode.READ_ONLY, 0, size, arena).asSlice(start);
            metadata.putAll(header.metadata);
            for (TensorInfo info : header.tensors) {
                Place other = tensors.putIfAbsent(info.name(),
                        new Place(file, info, data.asSlice(info.begin(), info.bytes())));
                if (other != null) {
                    throw found("tensor " + quoted(info.name()) + " in two shards, " + other.file().getFileName()
                            + " and " + file.getFileName(), "every tensor once", path, AGAIN);
                }
            }
        } catch (IOException e) {
            throw found("a file that cannot be read (" + e + ")", "a readable safetensors file", file,
                    "Check its permissions and the disk.").because(e);
        }
    }

    private static byte[] header(Path file, InputStream in, long size) throws IOException {
        byte[] first = in.readNBytes(LENGTH_BYTES);
        if (first.length < LENGTH_BYTES) {
            throw found("a file of " + size + " bytes", "at least " + LENGTH_BYTES, file, forFile(first));
        }
        long length = ByteBuffer.wrap(first).order(ByteOrder.LITTLE_ENDIAN).getLong();
        long room = size - LENGTH_BYTES;
        long most = Math.min(LONGEST_HEADER, room);
        if (length < 0 || length > most) {
            throw found("a header of " + Long.toUnsignedString(length) + " bytes", "at most " + most
                    + (room < LONGEST_HEADER
                            ? " (the file size after the length"
                                    + " field)"
                            : " (the limit of the format)"),
                    file, forFile(first));
        }
        byte[] json = in.readNBytes((int) length);
        if (json.length < length) {
            throw found("a file that became shorter while it was read", "a file that does not change", file,
                    "Wait for the program that writes it.");
        }
        if (length == 0 || json[0] != '{') {
            throw found("a header that does not begin with {", "a JSON object", file, forFile(first));
        }
        return json;
    }

    private void requireIn(String name, String shard) {
        Place place = tensors.get(name);
        if (place == null || !place.file().equals(path.resolve(shard))) {
            throw found(
                    "tensor " + quoted(name) + (place == null ? " in no shard" : " in " + place.file().getFileName()),
                    "it in " + shard + ", as listed in " + INDEX, path,
                    "Download or save the model again: the index and the shards come from different saves.");
        }
    }

    /** Tensor names by file, in the order of the data. */
    public List<String> names() { return List.copyOf(tensors.keySet()); }

    public boolean contains(String name) { return tensors.containsKey(name); }

    /** Type, shape and offsets (within its file) of a tensor. Still available after {@link #close}. */
    public TensorInfo info(String name) { return place(name).info(); }

    private Place place(String name) {
        Place place = tensors.get(name);
        if (place == null) {
            throw found("no tensor " + quoted(name), nearest(name, tensors.keySet()), path,
                    "Check that the configuration and the weights belong to the same model.");
        }
        return place;
    }

    /**
     * The bytes of a tensor: row-major, little-endian, read-only and possibly unaligned. Valid until {@link #close}.
     *
     * @throws SafetensorsException if no tensor has this name
     * @throws IllegalStateException after {@link #close}; reading an earlier segment then throws the same exception
     */
    public MemorySegment data(String name) {
        Place place = place(name);
        if (!arena.scope().isAlive()) {
            throw new IllegalStateException("tensor " + quoted(name) + " was requested after " + path + " was closed:"
                    + " keep the file open as long as its tensors are used");
        }
        return place.bytes();
    }

    /**
     * Releases the memory pages of a tensor that has been read, so that a model does not take twice its size while it
     * is copied. The tensor can still be read.
     */
    public void giveBack(String name) { CLibrary.giveBack(data(name)); }

    /** The entries of {@code __metadata__}. */
    public Map<String, String> metadata() { return Collections.unmodifiableMap(metadata); }

    /**
     * Unmaps the file. Calling it again has no effect.
     *
     * @throws IllegalStateException while a native call in another thread reads a segment
     */
    @Override public void close() { if (arena.scope().isAlive()) { arena.close(); } }

    /** Advice for a file that does not start like a safetensors file. */
    private static String forFile(byte[] first) {
        String text = new String(first, StandardCharsets.ISO_8859_1);
        if (text.startsWith("version ")) {
            return "It looks like a Git LFS pointer instead of the actual file: run 'git lfs pull' in its folder.";
        }
        if (text.startsWith("PK") || text.startsWith("\u0080")) {
            return "It looks like a pickle file of PyTorch. " + CONVERT;
        }
        if (text.startsWith("GGUF")) { return "It is a GGUF file: give the path of the file itself as the model."; }
        if (text.startsWith("<")) {
            return "It looks like a web page that was saved instead of the file: download the file itself.";
        }
        return "The file is damaged or not in safetensors format: download or save it again.";
    }

    /** Describes the existing names for an error message: their number and the most similar one. */
    private static String nearest(String name, Collection<String> known) {
        return known.stream().max(Comparator.comparingInt(candidate -> likeness(name, candidate)))
                .map(best -> "one of its " + known.size() + " tensors, of which " + quoted(best) + " is the closest"
                        + " match")
                .orElse("a file that holds tensors");
    }

    /** Number of matching characters at both ends. Tensor names usually differ by a prefix, number or suffix. */
    private static int likeness(String a, String b) {
        int shorter = Math.min(a.length(), b.length());
        int head = 0;
        while (head < shorter && a.charAt(head) == b.charAt(head)) { head++; }
        int tail = 0;
        while (tail < shorter - head && a.charAt(a.length() - 1 - tail) == b.charAt(b.length() - 1 - tail)) { tail++; }
        return head + tail;
    }

    /** The shard file of each tensor in a model folder; empty for a single-file model. */
    private static Map<String, String> shards(Path folder) {
        if (!Files.isDirectory(folder)) {
            throw found(Files.exists(folder) ? "a file" : "no such folder", "the folder of a model", folder,
                    "Check the path: it is the folder that holds config.json and the weights.");
        }
        if (Files.exists(folder.resolve(SINGLE), LinkOption.NOFOLLOW_LINKS)) { return Map.of(); }
        if (!Files.exists(folder.resolve(INDEX))) { throw noWeights(folder); }
        Map<String, String> shards = index(folder.resolve(INDEX));
        shards.values().stream().filter(shard -> !Files.exists(folder.resolve(shard))).findFirst().ifPresent(shard -> {
            throw found("no shard " + quoted(shard), "every shard of its " + INDEX, folder,
                    "Download or save the model again: it is not complete.");
        });
        return shards;
    }

    private static SafetensorsException noWeights(Path folder) {
        List<String> names;
        try (Stream<Path> children = Files.list(folder)) {
            names = children.map(child -> child.getFileName().toString()).sorted().toList();
        } catch (IOException e) {
            return found("a folder that cannot be read (" + e + ")", "the folder of a model", folder,
                    "Check its permissions.").because(e);
        }
        String expected = SINGLE + " or " + INDEX;
        List<String> safe = names.stream().filter(name -> name.endsWith(".safetensors")).toList();
        if (!safe.isEmpty()) {
            boolean shards = safe.stream().anyMatch(name -> name.matches("model-\\d+-of-\\d+\\.safetensors"));
            return found("only " + some(safe), expected, folder, shards
                    ? "Its index is missing, so the save or the download was interrupted: save or download the model"
                            + " again."
                    : "If it holds the whole model, rename it to " + SINGLE
                            + "; an adapter needs its base model's folder.");
        }
        List<String> pickles = names.stream()
                .filter(name -> name.matches(".*\\.(bin|pt|pth|ckpt|pkl)(\\.index\\.json)?")).toList();
        if (!pickles.isEmpty()) {
            return found("only pickle weights (" + some(pickles) + ")", expected, folder, CONVERT);
        }
        return found("no weights" + (names.isEmpty() ? " (the folder is empty)" : ", only " + some(names)), expected,
                folder, "Check the path, or download the model again.");
    }

    private static String some(List<String> names) {
        String first = String.join(", ", names.stream().limit(3).map(SafetensorsException::quoted).toList());
        return names.size() > 3 ? first + " and " + (names.size() - 3) + " more" : first;
    }

    private static Map<String, String> index(Path index) {
        JsonNode map;
        try {
            long size = Files.size(index);
            if (size > LONGEST_INDEX) {
                throw found("an index of " + size + " bytes", "at most " + LONGEST_INDEX, index, AGAIN);
            }
            map = new JsonMapper(JSON).readTree(Files.readString(index)).path("weight_map");
        } catch (IOException e) {
            throw found("an index that cannot be read (" + e + ")", "JSON in UTF-8", index, AGAIN).because(e);
        } catch (JacksonException e) {
            throw found("an index that does not parse (" + quoted(e.getOriginalMessage()) + ")",
                    "JSON in which every name occurs once", index, AGAIN).because(e);
        }
        if (!map.isObject()) {
            throw found("no weight_map", "an object that names the shard of every tensor", index, AGAIN);
        }
        Map<String, String> shards = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            String where = " for tensor " + quoted(entry.getKey());
            if (!entry.getValue().isString()) {
                throw found("a " + entry.getValue().getNodeType() + where, "the name of a shard", index, AGAIN);
            }
            String shard = entry.getValue().stringValue();
            if (!plain(shard)) {
                throw found("the shard " + quoted(shard) + where,
                        "the plain name of a .safetensors file in the same folder", index,
                        "Do not use this model unless its author explains this; a valid index contains only plain file"
                                + " names.");
            }
            shards.put(entry.getKey(), shard);
        }
        if (shards.isEmpty()) { throw found("an empty weight_map", "at least one tensor", index, AGAIN); }
        return shards;
    }

    /** Whether the name is a plain file name. A path could refer to files outside the model folder. */
    private static boolean plain(String name) {
        try {
            return name.endsWith(".safetensors") && name.chars().noneMatch(c -> c < ' ' || "/\\:".indexOf(c) >= 0)
                    && Path.of(name).getNameCount() == 1;
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /** Whether the text can be encoded as UTF-8. Unpaired surrogates cannot. */
    static boolean encodable(String text) { return StandardCharsets.UTF_8.newEncoder().canEncode(text); }

    /** Parses and validates the JSON header token by token. The file may be truncated, edited or malicious. */
    static final class Header {
        /** Sorted by offset. */
        final List<TensorInfo> tensors = new ArrayList<>();
        final Map<String, String> metadata = new LinkedHashMap<>();
        private final Path file;
        private final long dataBytes;
        private final JsonParser parser;

        /** @param dataBytes size of the file after the header */
        Header(Path file, byte[] json, long dataBytes) {
            this.file = file;
            this.dataBytes = dataBytes;
            try (JsonParser text = JSON.createParser(ObjectReadContext.empty(),
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(json)).toString())) {
                parser = text;
                readAll();
            } catch (CharacterCodingException e) {
                throw broken("a header with bytes that are not UTF-8", "a JSON object in UTF-8");
            } catch (JacksonException e) {
                long at = e.getLocation() == null ? 0 : e.getLocation().getCharOffset();
                throw broken("a header that does not parse at character " + at + " (" + oneLine(e.getOriginalMessage())
                        + ")", "one JSON object in which every name occurs once").because(e);
            }
        }

        private void readAll() {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                if (name.equals(METADATA)) {
                    readMetadata();
                } else {
                    tensors.add(tensor(name, " of tensor " + quoted(name)));
                }
            }
            if (parser.nextToken() != null) {
                throw broken("text after the header's JSON object", "one JSON object and then only spaces");
            }
            tensors.sort(Comparator.comparingLong(TensorInfo::begin).thenComparingLong(TensorInfo::end));
            long end = 0;
            for (TensorInfo info : tensors) {
                if (info.begin() != end) {
                    throw broken("tensor " + quoted(info.name()) + " at byte " + info.begin()
                            + (info.begin() < end ? ", overlapping the tensor before it" : ", after a hole"),
                            end + ", where the tensor before it ends");
                }
                end = info.end();
            }
            if (end != dataBytes) { throw broken((dataBytes - end) + " bytes after the last tensor", "none"); }
        }

        private void readMetadata() {
            expect(JsonToken.START_OBJECT, " as " + METADATA, "an object of strings");
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String where = " for " + quoted(parser.currentName()) + " in " + METADATA;
                String key = parser.currentName();
                expect(JsonToken.VALUE_STRING, where, "a string");
                if (!encodable(parser.getString())) { // Jackson validates only names
                    throw broken("half a surrogate pair" + where, "well-formed text");
                }
                metadata.put(key, parser.getString());
            }
        }

        private TensorInfo tensor(String name, String of) {
            expect(JsonToken.START_OBJECT, " for tensor " + quoted(name),
                    "an object with dtype, shape and data_offsets");
            DType dtype = null;
            long[] shape = null;
            long[] offsets = null;
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                switch (parser.currentName()) {
                    case "dtype" -> {
                        expect(JsonToken.VALUE_STRING, " as dtype" + of, "a string");
                        String type = parser.getString();
                        dtype = DType.ofSafetensors(CODES.contains(type) ? "U8" : type)
                                .orElseThrow(() -> refused(type, file + ", tensor " + quoted(name)));
                    }
                    case "shape" -> shape = integers("shape" + of, MOST_DIMENSIONS);
                    case "data_offsets" -> offsets = integers("data_offsets" + of, 2);
                    default ->
                        throw broken("the unknown key " + quoted(parser.currentName()) + " for tensor " + quoted(name),
                                "only dtype, shape and data_offsets");
                }
            }
            return checked(name, dtype, shape, offsets);
        }

        private static SafetensorsException refused(String dtype, String where) {
            String known = "one of "
                    + Stream.of(DType.values()).map(DType::safetensorsName).collect(Collectors.joining(", "));
            return UNSUPPORTED.contains(dtype)
                    ? found("the dtype " + dtype + ", which Hone does not support", known, where,
                            "Use a release of the model in BF16 or F32, or convert the tensor with the tool that made"
                                    + " it.")
                    : found("the unknown dtype " + quoted(dtype), known, where, DAMAGED);
        }

        private long[] integers(String field, int most) {
            expect(JsonToken.START_ARRAY, " as " + field, "an array of integers");
            long[] values = new long[most];
            int count = 0;
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                if (parser.currentToken() != JsonToken.VALUE_NUMBER_INT
                        || parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER || parser.getLongValue() < 0) {
                    throw broken("a " + kind() + " in " + field, "integers from 0 to below 2^63");
                }
                if (count == most) { throw broken("more than " + most + " integers in " + field, "at most " + most); }
                values[count++] = parser.getLongValue();
            }
            return Arrays.copyOf(values, count);
        }

        private TensorInfo checked(String name, @Nullable DType dtype, long @Nullable [] shape,
                long @Nullable [] offsets) {
            if (dtype == null || shape == null || offsets == null || offsets.length != 2) {
                throw broken("no complete description of tensor " + quoted(name), "dtype, shape and two data_offsets");
            }
            long begin = offsets[0];
            long end = offsets[1];
            String range = "the data_offsets [" + begin + ", " + end + "] of tensor " + quoted(name);
            if (end > dataBytes) {
                throw found(range, "an end of at most " + dataBytes + " (the bytes after the header)", file,
                        "The file is truncated or its header was edited: download or save it again.");
            }
            long bytes;
            try {
                bytes = TensorInfo.bytes(dtype, shape);
            } catch (ArithmeticException e) {
                throw broken("the shape " + Arrays.toString(shape) + " of tensor " + quoted(name),
                        "a number of bytes that fits in 63 bits");
            }
            if (end - begin != bytes) {
                throw broken(range + ", " + (end - begin) + " bytes",
                        bytes + " bytes for " + dtype.safetensorsName() + " " + Arrays.toString(shape));
            }
            return new TensorInfo(name, dtype, shape, begin, end);
        }

        /** Reads the next token and checks its type. */
        private void expect(JsonToken token, String where, String expected) {
            if (parser.nextToken() != token) { throw broken("a " + kind() + where, expected); }
        }

        private String kind() {
            JsonToken token = parser.currentToken();
            return token == null ? "missing value" : switch (token) {
                case START_OBJECT -> "JSON object";
                case START_ARRAY -> "JSON array";
                case VALUE_STRING -> "string";
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "number " + oneLine(parser.getString());
                default -> token.name().replace("VALUE_", "");
            };
        }

        private static String oneLine(String message) {
            String text = quoted(message);
            return text.substring(1, text.length() - 1);
        }

        private SafetensorsException broken(String found, String expected) {
            return found(found, expected, file, DAMAGED);
        }
    }
}
