package dev.hone.text.annotation;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads the rows of a {@link SyncedLog}, also while it is written. An incomplete last row is skipped. */
public final class LogReader implements Closeable {
    private final InputStream in;
    private final byte[] buffer = new byte[1 << 16];
    private final ByteArrayOutputStream row = new ByteArrayOutputStream();
    private int position;
    private int filled;
    private long line;
    private long end;
    private long firstDamaged;

    /** A missing file has no rows. */
    public LogReader(Path file) throws IOException {
        this.in = Files.exists(file) ? new FileInputStream(file.toFile()) : InputStream.nullInputStream();
    }

    /**
     * Converts the next row that is not damaged; empty at the end.
     *
     * @param converter throws an {@link IllegalArgumentException} or a {@link DateTimeException} for a damaged row
     */
    public <T> Optional<T> next(Function<JsonNode, T> converter) throws IOException {
        while (readLine()) {
            try {
                JsonNode json = SyncedLog.JSON.readTree(row.toString(StandardCharsets.UTF_8));
                if (json.isObject()) { return Optional.of(converter.apply(json)); }
                markDamaged();
            } catch (JacksonException | IllegalArgumentException | DateTimeException damaged) {
                markDamaged();
            }
        }
        return Optional.empty();
    }

    /** Passes all remaining rows to a consumer, which throws for a damaged row as in {@link #next}. */
    public void forEach(Consumer<JsonNode> rows) throws IOException {
        Function<JsonNode, JsonNode> passed = json -> {
            rows.accept(json);
            return json;
        };
        while (next(passed).isPresent()) { /* until the end */ }
    }

    /**
     * Passes each row of a file with its line to a consumer, which throws for a damaged row as in {@link #next}.
     *
     * @return a message about the first damaged row, if there is one
     */
    static List<String> read(Path file, ObjLongConsumer<JsonNode> rows) {
        try (LogReader log = new LogReader(file)) {
            log.forEach(row -> rows.accept(row, log.line()));
            return log.damage(file).stream().toList();
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
    }

    private void markDamaged() { if (firstDamaged == 0) { firstDamaged = line; } }

    private boolean readLine() throws IOException {
        row.reset();
        while (true) {
            int start = position;
            while (position < filled && buffer[position] != '\n') { position++; }
            row.write(buffer, start, position - start);
            if (position < filled) {
                position++;
                line++;
                end += row.size() + 1L;
                return true;
            }
            position = 0;
            filled = Math.max(0, in.read(buffer));
            if (filled == 0) { return false; }
        }
    }

    /** The line of the latest row, from 1. */
    public long line() { return line; }

    /** The number of bytes in the complete rows so far. */
    long end() { return end; }

    /** A message about the first damaged row so far. */
    Optional<String> damage(Path file) {
        return Optional.of(firstDamaged).filter(first -> first > 0)
                .map(first -> file + ", line " + first + " is damaged and left out");
    }

    @Override public void close() throws IOException { in.close(); }
}
