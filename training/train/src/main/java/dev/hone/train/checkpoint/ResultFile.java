package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.rollout.Rollout;

/**
 * The file of a {@link ResultCache}. Each line has the results of one call, after their checksum. So a killed run has
 * stored all or none of them, and computes the missing ones in the batches of an unbroken run.
 */
record ResultFile(Path path) {
    /** {@link RecordBytes} writes these records. */
    sealed interface Entry {
        String key();
    }

    record Scores(String key, List<Double> values) implements Entry {}

    record Completion(String key, Rollout rollout) implements Entry {}

    /** @param key the digest of a saved model, whose results are stored under the digest {@code trained} */
    record SavedWeights(String key, String trained) implements Entry {}

    /** Reads the lines that are intact. The results of all others are computed again. */
    void read(Consumer<Entry> receiver) {
        try (Stream<String> lines = Files.lines(path, StandardCharsets.ISO_8859_1)) {
            lines.map(ResultFile::entries).forEach(entries -> entries.forEach(receiver));
        } catch (IOException | UncheckedIOException missing) {
            // the results are computed again
        }
    }

    private static List<Entry> entries(String line) {
        String content = line.substring(line.indexOf(' ') + 1);
        if (!line.equals(withChecksum(content))) { return List.of(); }
        try {
            return RecordBytes.read(Base64.getDecoder().decode(content), Entry.class);
        } catch (CheckpointException | IllegalArgumentException otherVersion) {
            return List.of();
        }
    }

    /** Begins a new line, because a killed run may have left half of one. */
    void append(List<Entry> entries) {
        String line = withChecksum(Base64.getEncoder().encodeToString(RecordBytes.of(entries)));
        try {
            Files.writeString(path, "\n" + line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException full) {
            // A later reader computes these results again. The run reports a full disk when it saves its model.
        }
    }

    private static String withChecksum(String content) {
        return Sha256.hex(content.getBytes(StandardCharsets.ISO_8859_1)) + " " + content;
    }
}
