package dev.hone.pipeline.io;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.text.data.RowImages;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writes results as JSON: rows in JSON Lines, and small files in a single step. */
public final class Results implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    private final Path file;
    /** The file that receives the rows: a temporary one if {@link #file} has content to protect. */
    private final Path written;
    private final Optional<BufferedWriter> writer;
    private final Consumer<String> otherwise;
    private final boolean existed;
    private boolean empty = true;
    private boolean complete;

    /**
     * Opens a file for rows; without a file, {@code otherwise} receives the lines. An existing file keeps its content
     * until {@link #complete}.
     */
    public Results(Optional<Path> file, Consumer<String> otherwise) {
        Path given = file.orElse(Path.of(""));
        this.otherwise = otherwise;
        this.existed = Files.exists(given);
        try {
            // Pipes and devices are written directly, also if /dev/stdout leads to a file.
            boolean replaces = Files.isRegularFile(given) && !AtomicFiles.isDevice(given);
            if (replaces && !Files.isWritable(given)) { throw new AccessDeniedException(given.toString()); }
            this.file = replaces ? given.toRealPath() : given;
            this.written = replaces ? this.file.resolveSibling("." + this.file.getFileName() + ".tmp") : given;
            if (file.isPresent()) { AtomicFiles.createFolder(AtomicFiles.folderOf(given)); }
            this.writer = file.isPresent() ? Optional.of(Files.newBufferedWriter(written)) : Optional.empty();
        } catch (IOException e) {
            throw AtomicFiles.unwritable(given, e);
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

    /** A command line, quoted for a shell. */
    public static String commandLine(List<String> words) {
        return words.stream()
                .map(word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    public void write(Map<String, ?> row) {
        String line = RowImages.line(row);
        if (writer.isEmpty()) {
            otherwise.accept(line);
            return;
        }
        empty = false;
        AtomicFiles.writing(file, () -> {
            writer.get().write(line + '\n'); // the line end of JSON Lines on all systems
        });
    }

    /** Declares that all rows were written, so that {@link #close} replaces an existing file. */
    public void complete() { complete = true; }

    /** If the rows are not complete, an existing file stays as it was, and a new one keeps the rows so far. */
    @Override public void close() {
        if (writer.isEmpty()) { return; }
        boolean replaces = !written.equals(file);
        try {
            try {
                writer.get().close();
                if (replaces && complete) { install(); }
            } finally {
                if (replaces || !existed && empty && !complete) { Files.deleteIfExists(written); }
            }
        } catch (IOException e) {
            throw AtomicFiles.unwritable(file, e);
        }
    }

    private void install() throws IOException {
        if (Files.getFileAttributeView(file, PosixFileAttributeView.class) != null // a bucket can refuse any change
                && !Files.getPosixFilePermissions(written).equals(Files.getPosixFilePermissions(file))) {
            Files.setPosixFilePermissions(written, Files.getPosixFilePermissions(file));
        }
        AtomicFiles.install(written, file);
    }

    /** Replaces a small file atomically. */
    public static void replace(Path file, Object value) {
        AtomicFiles.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(value));
    }

    /** Replaces a JSON Lines file atomically. All rows must fit the memory. */
    public static void replaceRows(Path file, Stream<Map<String, Object>> rows) {
        String lines = rows.map(row -> JSON.writeValueAsString(row) + "\n").collect(Collectors.joining());
        AtomicFiles.replace(file, lines.getBytes(StandardCharsets.UTF_8));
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

    /** The text of a file; empty if it is missing. */
    public static String text(Path file) {
        return Files.isRegularFile(file) ? new String(AtomicFiles.read(file), StandardCharsets.UTF_8) : "";
    }
}
