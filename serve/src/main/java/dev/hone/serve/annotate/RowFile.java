package dev.hone.serve.annotate;

import dev.hone.config.io.AtomicFiles;
import dev.hone.text.data.RowImages;
import java.io.ByteArrayOutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/**
 * A file of rows that belong to keys. Replacing the rows of one key costs the same in any file: blanks cover the old ones, and
 * the new ones go to the end. The blanks cover the line breaks too, so every line stays a JSON value.
 */
final class RowFile {
    private final Path path;
    private final SequencedMap<Object, Span> spans = new LinkedHashMap<>();
    private int rows;

    private record Span(long start, int bytes, int rows) {}

    RowFile(Path path) { this.path = path; }

    int rows() { return rows; }

    boolean exists() { return Files.exists(path); }

    /** False after another program has changed the file. */
    boolean isIntact() { return path.toFile().length() == end(); }

    private long end() {
        return spans.isEmpty() ? 0 : spans.lastEntry().getValue().start + spans.lastEntry().getValue().bytes;
    }

    private static byte[] lines(List<Map<String, Object>> all) {
        return all.stream().map(row -> RowImages.line(row) + "\n").collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    private void note(Object key, byte[] lines, int count) {
        if (count > 0) { spans.put(key, new Span(end(), lines.length, count)); }
        rows += count;
    }

    /** Replaces the whole file. Without any rows, it creates none. */
    void write(SequencedMap<Object, List<Map<String, Object>>> byKey) {
        spans.clear();
        rows = 0;
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        byKey.forEach((key, all) -> {
            byte[] lines = lines(all);
            content.writeBytes(lines);
            note(key, lines, all.size());
        });
        if (rows > 0 || exists()) { AtomicFiles.replace(path, content.toByteArray()); }
    }

    /** After a failure, the file has only whole rows, and needs {@link #write}. */
    void replace(Object key, List<Map<String, Object>> all) {
        Span old = spans.remove(key);
        if (old == null && all.isEmpty()) { return; }
        AtomicFiles.writing(path, () -> {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                if (old != null) {
                    rows -= old.rows;
                    file.seek(old.start);
                    file.write(" ".repeat(old.bytes).getBytes(StandardCharsets.US_ASCII));
                }
                byte[] lines = lines(all);
                try {
                    file.seek(end());
                    file.write(lines);
                    note(key, lines, all.size());
                } finally {
                    file.setLength(end());
                }
            }
        });
    }
}
