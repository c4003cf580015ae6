package dev.hone.tensor;

import module java.base;

/** Makes files from header text, right or wrong, without the code under test. */
public final class SafetensorsBytes {
    private SafetensorsBytes() {}

    /** A file of this header and {@code dataBytes} bytes counting 0, 1, 2 … after it. */
    public static byte[] of(String header, int dataBytes) {
        return of(header.getBytes(StandardCharsets.UTF_8), dataBytes);
    }

    public static byte[] of(byte[] header, int dataBytes) {
        ByteBuffer bytes = ByteBuffer.allocate(8 + header.length + dataBytes).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(header.length).put(header);
        for (int i = 0; i < dataBytes; i++) { bytes.put((byte) i); }
        return bytes.array();
    }

    public static Path write(Path file, byte[] bytes) {
        try {
            return Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Path write(Path folder, String name, String header, int dataBytes) {
        return write(folder.resolve(name), of(header, dataBytes));
    }

    public static byte[] bytes(MemorySegment segment) {
        return segment.toArray(java.lang.foreign.ValueLayout.JAVA_BYTE);
    }
}
