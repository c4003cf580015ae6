package dev.hone.cli;

import module java.base;
import dev.hone.train.checkpoint.RunFiles;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writes results as JSON: rows in JSON Lines, and small files in a single step. */
public final class Results implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    private final Path file;
    private final Optional<BufferedWriter> writer;
    private final Consumer<String> otherwise;

    /** Opens a file for rows; without a file, {@code otherwise} receives the lines. */
    public Results(Optional<Path> file, Consumer<String> otherwise) {
        this.file = file.orElse(Path.of(""));
        this.otherwise = otherwise;
        try {
            if (file.isPresent()) { RunFiles.createFolder(RunFiles.folderOf(this.file)); }
            this.writer = file.isPresent() ? Optional.of(Files.newBufferedWriter(this.file)) : Optional.empty();
        } catch (IOException e) {
            throw RunFiles.unwritable(this.file, e);
        }
    }

    public static Map<String, Object> row(Object... namesAndValues) {
        Map<String, Object> row = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            row.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return row;
    }

    /** A part of a summary for a number of rows; empty for 0. */
    public static String remark(long count, String description) {
        return count == 0 ? "" : "; " + count + " " + description;
    }

    public void write(Map<String, ?> row) {
        String line = JSON.writeValueAsString(row);
        if (writer.isEmpty()) {
            otherwise.accept(line);
            return;
        }
        try {
            writer.get().write(line + '\n'); // the line end of JSON Lines on all systems
        } catch (IOException e) {
            throw RunFiles.unwritable(file, e);
        }
    }

    @Override public void close() {
        try {
            if (writer.isPresent()) { writer.get().close(); }
        } catch (IOException e) {
            throw RunFiles.unwritable(file, e);
        }
    }

    /** Replaces a small file atomically. */
    public static void replace(Path file, Object value) {
        RunFiles.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(value));
    }

    /** The content of a small file; empty if it is missing or invalid. */
    public static <T> Optional<T> read(Path file, Class<T> type) {
        try {
            return Optional.ofNullable(JSON.readValue(text(file), type));
        } catch (JacksonException damaged) {
            return Optional.empty();
        }
    }

    /** The first rows of a JSON Lines file; empty if it is missing. */
    public static List<JsonNode> rows(Path file, int count) {
        return text(file).lines().limit(count).map(JSON::readTree).toList();
    }

    private static String text(Path file) {
        return Files.isRegularFile(file) ? new String(RunFiles.read(file), StandardCharsets.UTF_8) : "";
    }
}
