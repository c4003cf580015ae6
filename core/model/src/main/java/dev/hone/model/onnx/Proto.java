package dev.hone.model.onnx;

import module java.base;
import dev.hone.tensor.safetensors.SafetensorsEntry;

/**
 * A message in the wire format of Protocol Buffers. Tensors are read only while the message is written, so a model is
 * never on the heap. A message must not change after it has been added to another.
 */
final class Proto {
    private static final int VARINT = 0;
    private static final int DELIMITED = 2;
    private static final int FIXED32 = 5;
    private static final int PIECE = 1 << 20;

    private final List<Part> parts = new ArrayList<>();
    private long size;

    private interface Part {
        void write(OutputStream out) throws IOException;
    }

    Proto number(int field, long value) { return tag(field, VARINT).varint(value); }

    Proto real(int field, float value) {
        return tag(field, FIXED32)
                .raw(ByteBuffer.allocate(Float.BYTES).order(ByteOrder.LITTLE_ENDIAN).putFloat(value).array());
    }

    Proto text(int field, String value) { return bytes(field, value.getBytes(StandardCharsets.UTF_8)); }

    Proto bytes(int field, byte[] value) { return tag(field, DELIMITED).varint(value.length).raw(value); }

    Proto message(int field, Proto value) {
        return tag(field, DELIMITED).varint(value.size).add(value.size, value::write);
    }

    Proto tensor(int field, SafetensorsEntry value) {
        return tag(field, DELIMITED).varint(value.bytes()).add(value.bytes(), out -> copy(value, out));
    }

    static void copy(SafetensorsEntry tensor, OutputStream out) {
        tensor.source().lend(memory -> {
            try {
                for (long at = 0; at < memory.byteSize(); at += PIECE) {
                    out.write(
                            memory.asSlice(at, Math.min(PIECE, memory.byteSize() - at)).toArray(ValueLayout.JAVA_BYTE));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    void write(OutputStream out) throws IOException { for (Part part : parts) { part.write(out); } }

    private Proto tag(int field, int type) { return varint((long) field << 3 | type); }

    private Proto varint(long value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) { bytes.write((int) rest | 0x80); }
        bytes.write((int) rest);
        return raw(bytes.toByteArray());
    }

    private Proto raw(byte[] bytes) { return add(bytes.length, out -> out.write(bytes)); }

    private Proto add(long bytes, Part part) {
        size += bytes;
        parts.add(part);
        return this;
    }
}
