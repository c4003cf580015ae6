package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/**
 * Writes metrics to a TensorBoard event file ({@code events.out.tfevents.<seconds>.<host>.<process>.<number>}). Tags
 * are the same as in TRL: {@code train/loss}, and {@code eval/loss} for {@code eval_loss}.
 *
 * <p>Records are TensorFlow's protocol buffers {@code Event}, {@code Summary} and {@code SessionLog}, reduced to the
 * required fields. Each record has a TFRecord frame: length, masked CRC32C of the length, message, masked CRC32C of the
 * message.
 */
record TensorBoardSink(AppendFile file, InstantSource clock) implements RunListener {
    private static final String EVALUATION = "eval_";
    private static final int SESSION_START = 1;
    private static final int CRC_MASK_DELTA = 0xa282ead8;

    /**
     * Creates a new event file. Creates the folder if it is missing.
     *
     * @param resumeStep step of the checkpoint from which the run resumes, negative for a new run; TensorBoard ignores
     *     later steps in earlier files
     * @throws java.io.UncheckedIOException if the folder cannot be written
     */
    static TensorBoardSink open(Path folder, long resumeStep, InstantSource clock) {
        AtomicFiles.createFolder(folder);
        TensorBoardSink sink = new TensorBoardSink(AppendFile.open(newFile(folder, clock.millis() / 1000)), clock);
        sink.append(sink.event().text(3, "brain.Event:2"));
        if (resumeStep >= 0) {
            sink.append(
                    sink.event().integer(2, resumeStep + 1).block(7, new Proto().integer(1, SESSION_START).bytes()));
        }
        return sink;
    }

    @Override public void metrics(long step, Map<String, Double> values) {
        Proto summary = new Proto();
        values.forEach((name, value) -> summary.block(1,
                new Proto().text(1, tag(name)).real32(2, value.floatValue()).bytes()));
        append(event().integer(2, step).block(5, summary.bytes()));
    }

    @Override public void close() { file.close(); }

    private static String tag(String name) {
        return name.startsWith(EVALUATION) ? "eval/" + name.substring(EVALUATION.length()) : "train/" + name;
    }

    private Proto event() { return new Proto().real64(1, clock.millis() / 1e3); }

    private static Path newFile(Path folder, long seconds) {
        String stem = "events.out.tfevents." + seconds + "." + host() + "." + ProcessHandle.current().pid() + ".";
        for (int number = 0;; number++) {
            Path path = folder.resolve(stem + number);
            try {
                return Files.createFile(path);
            } catch (FileAlreadyExistsException taken) {
                // Another sink of this process started in the same second, so try the next number.
            } catch (IOException failure) {
                throw AtomicFiles.unwritable(path, failure);
            }
        }
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName().replaceAll("[^A-Za-z0-9.-]", "_");
        } catch (UnknownHostException unnamed) {
            return "localhost";
        }
    }

    private void append(Proto event) {
        byte[] content = event.bytes();
        byte[] length = little(8).putLong(content.length).array();
        file.append(little(content.length + 16).put(length).putInt(maskedCrc(length)).put(content)
                .putInt(maskedCrc(content)).array());
    }

    private static int maskedCrc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return Integer.rotateRight((int) crc.getValue(), 15) + CRC_MASK_DELTA;
    }

    private static ByteBuffer little(int size) { return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN); }

    /**
     * Encodes the required parts of the protocol buffer wire format. A key consists of the field number and three bits
     * for the type.
     */
    private static final class Proto {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Proto integer(int field, long value) { return varint(field << 3).varint(value); }

        Proto real64(int field, double value) { return varint(field << 3 | 1).raw(little(8).putDouble(value).array()); }

        Proto real32(int field, float value) { return varint(field << 3 | 5).raw(little(4).putFloat(value).array()); }

        Proto text(int field, String value) { return block(field, value.getBytes(StandardCharsets.UTF_8)); }

        Proto block(int field, byte[] content) { return varint(field << 3 | 2).varint(content.length).raw(content); }

        byte[] bytes() { return out.toByteArray(); }

        private Proto raw(byte[] bytes) {
            out.writeBytes(bytes);
            return this;
        }

        private Proto varint(long value) {
            long rest = value;
            for (; (rest & ~0x7fL) != 0; rest >>>= 7) { out.write((int) (rest & 0x7f | 0x80)); }
            out.write((int) rest);
            return this;
        }
    }
}
