package dev.hone.tensor.gguf;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import module java.base;
import dev.hone.config.io.Closeables;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A GGUF file (llama.cpp's format, version 2 or 3), mapped into memory read-only. Counts, lengths, shapes and offsets
 * are checked against the file size before memory is allocated. A split file is read as a whole: it has the keys of its
 * first part and the tensors of all parts.
 *
 * @see <a href="https://github.com/ggml-org/ggml/blob/master/docs/gguf.md">the format</a>
 */
public final class GgufFile implements AutoCloseable {
    static final String ALIGNMENT = "general.alignment";
    static final int DEFAULT_ALIGNMENT = 32;
    /** "GGUF" */
    static final int MAGIC = 0x46554747;
    /** More entries than any tokenizer has, but few enough for the heap. */
    private static final int MOST_ENTRIES = 1 << 24;
    private static final int LONGEST_TEXT = 1 << 24;
    private static final int MOST_TENSORS = 1 << 20;
    private static final int MOST_DIMENSIONS = 4;
    private static final int PIECE = 1 << 16;
    private static final Pattern PART = Pattern.compile("(.*)-(\\d{5})-of-(\\d{5})\\.gguf");

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cntrl}\\p{Cf}]");
    private static final String TOKENIZER = "tokenizer.";
    private static final int TEXT = 8;
    private static final int LIST = 9;
    /** The bytes of a value by its type; 0 for texts and lists. */
    private static final int[] VALUE_BYTES = {1, 1, 2, 2, 4, 4, 4, 1, 0, 0, 8, 8, 8};
    private static final String AGAIN = ". The file is damaged or truncated: download it again";
    private static final ValueLayout.OfShort SHORT = little(ValueLayout.JAVA_SHORT_UNALIGNED);
    private static final ValueLayout.OfInt INT = little(ValueLayout.JAVA_INT_UNALIGNED);
    private static final ValueLayout.OfLong LONG = little(ValueLayout.JAVA_LONG_UNALIGNED);

    private final Path path;
    /** Whether the metadata has the lists of the tokenizer. */
    private final boolean withTokens;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment all;
    private final ObjectNode metadata = JsonNodeFactory.instance.objectNode();
    private final Map<String, Entry> tensors = new LinkedHashMap<>();
    /** The parts after the first, by the offset at which their tensor data begins. */
    private final NavigableMap<Long, GgufFile> laterParts = new TreeMap<>();
    private long at;
    private int entries;

    /**
     * The header entry of a tensor.
     *
     * @param shape outermost dimension first
     * @param begin offset in bytes from the start of the tensor data, which runs through all parts
     */
    public record Entry(String name, GgmlType type, long[] shape, long begin) {
        public Entry { shape = shape.clone(); }

        @Override public long[] shape() { return shape.clone(); }

        long values() { return Arrays.stream(shape).reduce(1, Math::multiplyExact); }

        /** @throws ArithmeticException if the size exceeds a long */
        public long bytes() { return Math.multiplyExact(values() / type.count(), (long) type.bytes()); }

        /** The part of this tensor at an index of its first axis, such as the matrix of one expert. */
        public Entry select(int index) {
            Objects.checkIndex(index, shape[0]);
            return new Entry(name, type, Arrays.copyOfRange(shape, 1, shape.length),
                    begin + index * (bytes() / shape[0]));
        }
    }

    private static <L extends ValueLayout> L little(L layout) {
        @SuppressWarnings("unchecked") // the same layout with another byte order
        L ordered = (L) layout.withOrder(ByteOrder.LITTLE_ENDIAN);
        return ordered;
    }

    private GgufFile(Path path, boolean withTokens) {
        this.path = path;
        this.withTokens = withTokens;
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            all = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
        } catch (IOException e) {
            arena.close();
            throw new GgufException(path + " cannot be read (" + e + "), expected a GGUF file: check the path", e);
        }
    }

    /** Whether the path is a regular file that starts with the GGUF magic number. */
    public static boolean isOne(Path path) {
        if (!Files.isRegularFile(path)) { return false; }
        try (InputStream in = Files.newInputStream(path)) {
            return new String(in.readNBytes(4), StandardCharsets.ISO_8859_1).equals("GGUF");
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * The parts of a split file according to the name of one part, such as {@code model-00001-of-00003.gguf}. They need
     * not exist. Any other file is its only part.
     */
    public static List<Path> parts(Path path) {
        Matcher name = PART.matcher(String.valueOf(path.getFileName()));
        int count = name.matches() ? Integer.parseInt(name.group(3)) : 1;
        if (count <= 1) { return List.of(path); }
        return IntStream.rangeClosed(1, count)
                .mapToObj(part -> path.resolveSibling(name.group(1) + ending(part, count)))
                .toList();
    }

    private static String ending(int part, int count) {
        return String.format(Locale.ROOT, "-%05d-of-%05d.gguf", part, count);
    }

    /**
     * @param path of a whole file, or of any part of a split one
     * @throws GgufException if the file or a part is missing or invalid, or contains a tensor of an unsupported type
     */
    public static GgufFile open(Path path) { return open(path, true); }

    /** As {@link #open(Path)}, without the lists of the tokenizer, which are most of the header. */
    public static GgufFile openWeights(Path path) { return open(path, false); }

    private static GgufFile open(Path path, boolean withTokens) {
        GgufFile named = openPart(path, withTokens);
        if (named.partCount() <= 1) { return named; }
        try (named) {
            return named.joined();
        }
    }

    private static GgufFile openPart(Path path, boolean withTokens) {
        GgufFile file = new GgufFile(path, withTokens);
        Closeables.closeOnFailure(file::close, file::read);
        return file;
    }

    private int partCount() { return metadata.path("split.count").asInt(1); }

    /** Counts from 1. */
    private int partNumber() { return metadata.path("split.no").asInt(0) + 1; }

    private List<Path> requireParts() {
        List<Path> parts = parts(path);
        String place = path + " is part " + partNumber() + " of " + partCount() + " of a split model";
        if (parts.size() != partCount()) {
            throw new GgufException(place + ", expected a name that ends in " + ending(partNumber(), partCount())
                    + ", so that the other parts can be found: give all parts their original names");
        }
        List<String> missing = parts.stream().filter(part -> !Files.exists(part))
                .map(part -> String.valueOf(part.getFileName())).toList();
        if (missing.isEmpty()) { return parts; }
        throw new GgufException(place + ", but its folder lacks " + missing.getFirst()
                + (missing.size() > 1 ? " and " + (missing.size() - 1) + " more" : "")
                + ": download all parts into this folder, and keep their names");
    }

    /** Opens all parts of the model to which this part belongs. */
    private GgufFile joined() {
        List<Path> parts = requireParts();
        GgufFile whole = openPart(parts.getFirst(), withTokens);
        try {
            whole.requireNumber(1, parts.size());
            long offset = whole.all.byteSize();
            for (int number = 2; number <= parts.size(); number++) {
                GgufFile part = openPart(parts.get(number - 1), false);
                whole.laterParts.put(offset, part);
                part.requireNumber(number, parts.size());
                for (Entry entry : part.tensors()) {
                    Entry moved = new Entry(entry.name(), entry.type(), entry.shape(), offset + entry.begin());
                    part.requireOfModel(whole.tensors.putIfAbsent(entry.name(), moved) == null,
                            "repeats the tensor " + printable(entry.name()) + " of an earlier part");
                }
                offset += part.all.byteSize();
            }
            int expected = whole.metadata.path("split.tensors.count").asInt(whole.tensors.size());
            whole.requireOfModel(expected == whole.tensors.size(),
                    "and its other parts have " + whole.tensors.size() + " tensors, expected " + expected);
            return whole;
        } catch (RuntimeException | Error e) {
            whole.close();
            throw e;
        }
    }

    private void requireNumber(int number, int count) {
        requireOfModel(partNumber() == number && partCount() == count,
                "is part " + partNumber() + " of " + partCount() + ", expected part " + number + " of " + count);
    }

    private void requireOfModel(boolean right, String problem) {
        if (!right) {
            throw new GgufException(path + " " + problem + ". The parts do not belong together: download them again");
        }
    }

    private void read() {
        require(all.byteSize() >= 24 && int32() == MAGIC, "no GGUF signature at the start", "the four letters GGUF");
        int version = int32();
        require(version == 2 || version == 3, "version " + Integer.toUnsignedString(version),
                "2 or 3, little-endian");
        int count = count(MOST_TENSORS, "tensors");
        int keys = count(MOST_TENSORS, "keys");
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < keys; i++) {
            String key = text();
            require(seen.add(key), "the key " + printable(key) + " twice", "every key once");
            int type = int32();
            if (withTokens || type != LIST || !key.startsWith(TOKENIZER)) {
                metadata.set(key, value(type, 0));
            } else {
                skipList(int32());
            }
        }
        long alignment = metadata.path(ALIGNMENT).asLong(DEFAULT_ALIGNMENT);
        require(alignment >= 8 && alignment <= 1 << 20 && alignment % 8 == 0, ALIGNMENT + " " + alignment,
                "a multiple of 8");
        for (int i = 0; i < count; i++) {
            Entry entry = entry(alignment);
            require(tensors.putIfAbsent(entry.name(), entry) == null, "tensor " + printable(entry.name()) + " twice",
                    "every name once");
        }
        at = Math.ceilDiv(at, alignment) * alignment;
        requirePlaces();
    }

    private Entry entry(long alignment) {
        String name = text();
        int dimensions = int32();
        require(dimensions >= 1 && dimensions <= MOST_DIMENSIONS, dimensions + " dimensions of " + printable(name),
                "1 to " + MOST_DIMENSIONS);
        long[] shape = new long[dimensions];
        long values = 1;
        for (int i = dimensions - 1; i >= 0; i--) { // innermost dimension first
            shape[i] = int64();
            require(shape[i] > 0 && shape[i] <= Long.MAX_VALUE / 8 / values, "a size of " + shape[i] + " in "
                    + printable(name), "a shape with fewer than 2^60 elements");
            values *= shape[i];
        }
        int id = int32();
        GgmlType type = GgmlType.of(id).orElseThrow(() -> new GgufException("tensor " + printable(name) + " of " + path
                + " is " + GgmlType.name(id) + ", expected one of " + Arrays.toString(GgmlType.values()) + ": use a"
                + " file of the same model with one of these types, such as Q4_K_M or Q8_0"));
        require(shape[dimensions - 1] % type.count() == 0, printable(name) + " as " + type + " in rows of "
                + shape[dimensions - 1], "whole blocks of " + type.count());
        long begin = int64();
        require(begin >= 0 && begin % alignment == 0, printable(name) + " at byte " + begin,
                "a multiple of " + alignment);
        return new Entry(name, type, shape, begin);
    }

    private void requirePlaces() {
        long end = 0;
        long room = all.byteSize() - at;
        for (Entry entry : tensors.values().stream().sorted(Comparator.comparingLong(Entry::begin)).toList()) {
            require(entry.begin() >= end, printable(entry.name()) + " overlapping the previous"
                    + " tensor", "separate byte ranges");
            require(entry.bytes() <= room - entry.begin(), printable(entry.name()) + " beyond the end of the file",
                    entry.bytes() + " bytes from byte " + entry.begin() + " of " + Math.max(0, room));
            end = entry.begin() + entry.bytes();
        }
    }

    private JsonNode value(int type, int depth) {
        JsonNodeFactory json = JsonNodeFactory.instance;
        require(++entries <= MOST_ENTRIES, "more than " + MOST_ENTRIES + " values", "fewer");
        return switch (type) {
            case 0 -> json.numberNode(Byte.toUnsignedInt(all.get(JAVA_BYTE, take(1))));
            case 1 -> json.numberNode((int) all.get(JAVA_BYTE, take(1)));
            case 2 -> json.numberNode(Short.toUnsignedInt(all.get(SHORT, take(2))));
            case 3 -> json.numberNode((int) all.get(SHORT, take(2)));
            case 4 -> json.numberNode(Integer.toUnsignedLong(int32()));
            case 5 -> json.numberNode(int32());
            case 6 -> json.numberNode(Float.intBitsToFloat(int32()));
            case 7 -> json.booleanNode(all.get(JAVA_BYTE, take(1)) != 0);
            case TEXT -> json.stringNode(text());
            case LIST -> array(int32(), depth);
            case 10 -> json.numberNode(new BigInteger(Long.toUnsignedString(int64())));
            case 11 -> json.numberNode(int64());
            case 12 -> json.numberNode(Double.longBitsToDouble(int64()));
            default -> throw broken("a value of type " + type, "a type from 0 to 12");
        };
    }

    private ArrayNode array(int type, int depth) {
        require(depth < 4, "lists nested too deeply", "fewer");
        int length = count(MOST_ENTRIES, "values");
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        for (int i = 0; i < length; i++) { array.add(value(type, depth + 1)); }
        return array;
    }

    private void skipList(int type) {
        if (type == TEXT) {
            for (int left = count(MOST_ENTRIES, "values"); left > 0; left--) {
                take(count(LONGEST_TEXT, "bytes of text"));
            }
        } else if (type >= 0 && type < VALUE_BYTES.length && VALUE_BYTES[type] > 0) {
            take(count(MOST_ENTRIES, "values") * VALUE_BYTES[type]);
        } else {
            array(type, 0);
        }
    }

    /** Reads a count. It cannot exceed the remaining bytes, because each entry takes at least one. */
    private int count(int most, String unit) {
        long count = int64();
        long room = Math.min(most, all.byteSize() - at);
        if (count < 0 || count > room) { throw broken(Long.toUnsignedString(count) + " " + unit, "at most " + room); }
        return (int) count;
    }

    private String text() {
        byte[] bytes = new byte[count(LONGEST_TEXT, "bytes of text")];
        MemorySegment.copy(all, JAVA_BYTE, take(bytes.length), bytes, 0, bytes.length);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private int int32() { return all.get(INT, take(4)); }

    private long int64() { return all.get(LONG, take(8)); }

    private long take(int bytes) {
        if (bytes > all.byteSize() - at) {
            throw broken("the end of the file at byte " + all.byteSize(), "a complete header");
        }
        at += bytes;
        return at - bytes;
    }

    private void require(boolean right, String found, String expected) {
        if (!right) { throw broken(found, expected); }
    }

    private GgufException broken(String found, String expected) {
        return new GgufException(path + " has " + found + ", expected " + expected + AGAIN);
    }

    private static String printable(String name) {
        return "'" + UNPRINTABLE.matcher(name.substring(0, Math.min(80, name.length()))).replaceAll("?") + "'";
    }

    public Path path() { return path; }

    /** Metadata by key: numbers, strings, booleans and lists. */
    public ObjectNode metadata() { return metadata; }

    public Collection<Entry> tensors() { return Collections.unmodifiableCollection(tensors.values()); }

    /** A view of the blocks of a matrix or {@linkplain Entry#select its part}, uint8 [rows, bytes of a row]. It is read-only. */
    public Tensor blocks(Entry entry) {
        return Tensors.view(data(entry), DType.UINT8, entry.shape()[0], entry.bytes() / entry.shape()[0]);
    }

    /** As {@link CLibrary#giveBack}, after {@link #blocks} have been read. */
    public void giveBack(Entry entry) { CLibrary.giveBack(data(entry)); }

    private MemorySegment data(Entry entry) {
        Map.Entry<Long, GgufFile> later = laterParts.floorEntry(entry.begin());
        GgufFile part = later == null ? this : later.getValue();
        return part.all.asSlice(part.at + entry.begin() - (later == null ? 0 : later.getKey()), entry.bytes());
    }

    private Entry entry(String name) {
        Entry entry = tensors.get(name);
        if (entry == null) { throw new GgufException(path + " has no tensor " + printable(name) + ", expected one"); }
        return entry;
    }

    /**
     * Decodes a tensor to float32, in the open scope.
     *
     * @throws GgufException if the file has no tensor with this name
     */
    public Tensor values(String name) { return values(entry(name)); }

    /** As {@link #values(String)}, also for {@linkplain Entry#select a part} of a tensor. */
    public Tensor values(Entry entry) {
        Tensor values = Tensors.empty(DType.FLOAT32, Device.CPU, entry.shape());
        MemorySegment to = values.memory();
        long blocks = entry.values() / entry.type().count();
        int step = PIECE / entry.type().count();
        MemorySegment from = data(entry);
        ParallelFor.each(Math.toIntExact(Math.ceilDiv(blocks, step)), piece -> {
            long first = (long) piece * step;
            int count = (int) Math.min(step, blocks - first);
            float[] some = new float[count * entry.type().count()];
            Blocks.decode(entry.type(), from.asSlice(first * entry.type().bytes(), (long) count * entry.type().bytes())
                    .toArray(JAVA_BYTE), some);
            MemorySegment.copy(some, 0, to, ValueLayout.JAVA_FLOAT, first * entry.type().count() * Float.BYTES,
                    some.length);
        });
        CLibrary.giveBack(from);
        return values;
    }

    /** Unmaps the file. Calling it again has no effect. */
    @Override public void close() {
        laterParts.values().forEach(GgufFile::close);
        if (arena.scope().isAlive()) { arena.close(); }
    }
}
