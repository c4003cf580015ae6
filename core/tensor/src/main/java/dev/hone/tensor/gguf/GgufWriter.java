package dev.hone.tensor.gguf;

import module java.base;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes GGUF files of version 3. */
public final class GgufWriter {
    /**
     * Values that a thread encodes at a time, a multiple of every block size. {@link #PIECES} such pieces are in memory
     * at once.
     */
    private static final int PIECE = 1 << 15;
    private static final int PIECES = 128;

    private GgufWriter() {}

    /**
     * A tensor to write.
     *
     * @param type the target type
     * @param values float32 values, with the name of the tensor in the file. The source may lend them in several
     *     consecutive parts of whole rows
     */
    public record Entry(GgmlType type, SafetensorsEntry values) {
        /** @throws GgufException if rows do not consist of whole blocks, or Hone cannot write the type */
        public Entry {
            long[] shape = values.shape();
            if (!BlockEncoder.TYPES.contains(type) || shape.length == 0
                    || shape[shape.length - 1] % type.count() != 0) {
                throw new GgufException(values.name() + " " + Arrays.toString(shape) + " as " + type
                        + ": expected rows of whole blocks of " + type.count() + " in one of " + BlockEncoder.TYPES);
            }
        }

        long bytes() { return values.bytes() / Float.BYTES / type.count() * type.bytes(); }
    }

    /**
     * Writes a file and replaces an existing one. Integers in the metadata are written as uint32 (in lists as int32),
     * other numbers as float32.
     *
     * @throws GgufException if the file cannot be written
     */
    public static void write(Path file, ObjectNode metadata, List<Entry> tensors) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            byte[] header = header(metadata, tensors);
            put(channel, header);
            for (Entry entry : tensors) {
                entry.values().source().lend(memory -> {
                    try {
                        append(channel, entry.type(), memory);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
                put(channel, new byte[(int) (aligned(entry.bytes()) - entry.bytes())]);
            }
            channel.force(true);
        } catch (IOException | UncheckedIOException e) {
            throw new GgufException(file + " cannot be written (" + e + "), expected a writable folder with enough free"
                    + " space", e);
        }
    }

    private static void append(FileChannel channel, GgmlType type, MemorySegment memory) throws IOException {
        long count = memory.byteSize() / Float.BYTES;
        for (long first = 0; first < count; first += (long) PIECE * PIECES) {
            long start = first;
            byte[][] blocks = new byte[(int) Math.min(PIECES, Math.ceilDiv(count - first, PIECE))][];
            ParallelFor.each(blocks.length, piece -> {
                long from = start + (long) piece * PIECE;
                blocks[piece] = BlockEncoder.encode(type, memory
                        .asSlice(from * Float.BYTES, Math.min(PIECE, count - from) * Float.BYTES)
                        .toArray(ValueLayout.JAVA_FLOAT_UNALIGNED));
            });
            ByteBuffer[] buffers = Stream.of(blocks).map(ByteBuffer::wrap).toArray(ByteBuffer[]::new);
            while (buffers[buffers.length - 1].hasRemaining()) { channel.write(buffers); }
        }
    }

    private static void put(FileChannel channel, byte[] bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) { channel.write(buffer); }
    }

    private static long aligned(long bytes) {
        return Math.ceilDiv(bytes, GgufFile.DEFAULT_ALIGNMENT) * GgufFile.DEFAULT_ALIGNMENT;
    }

    private static byte[] header(ObjectNode metadata, List<Entry> tensors) {
        Header header = new Header();
        header.int32(GgufFile.MAGIC).int32(3).int64(tensors.size()).int64(metadata.size());
        metadata.forEachEntry((key, value) -> header.text(key).typed(value));
        long place = 0;
        for (Entry entry : tensors) {
            long[] shape = entry.values().shape();
            header.text(entry.values().name()).int32(shape.length);
            for (int i = shape.length - 1; i >= 0; i--) { header.int64(shape[i]); }
            header.int32(entry.type().id()).int64(place);
            place += aligned(entry.bytes());
        }
        return Arrays.copyOf(header.bytes.toByteArray(), (int) aligned(header.bytes.size()));
    }

    /** A buffer for little-endian values. */
    private static final class Header {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Header int32(int value) {
            for (int shift = 0; shift < Integer.SIZE; shift += 8) { bytes.write(value >> shift); }
            return this;
        }

        Header int64(long value) { return int32((int) value).int32((int) (value >> Integer.SIZE)); }

        Header text(String text) {
            byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
            int64(encoded.length);
            bytes.writeBytes(encoded);
            return this;
        }

        void typed(JsonNode value) {
            int type = value.isArray() ? 9 : type(value, 4);
            int32(type);
            if (type != 9) {
                value(value);
                return;
            }
            int32(type(value.path(0), 5)).int64(value.size());
            value.forEach(this::value);
        }

        private static int type(JsonNode value, int whole) {
            return value.isString() ? 8 : value.isBoolean() ? 7 : value.isIntegralNumber() ? whole : 6;
        }

        private void value(JsonNode value) {
            if (value.isString()) {
                text(value.stringValue());
            } else if (value.isBoolean()) {
                bytes.write(value.booleanValue() ? 1 : 0);
            } else {
                int32(value.isIntegralNumber() ? (int) value.longValue() : Float.floatToIntBits(value.floatValue()));
            }
        }
    }
}
