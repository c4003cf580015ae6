package dev.hone.text.data.file;

import module java.base;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads files with a row on each line. Empty lines are ignored. */
abstract class LineRows extends RowReader {
    final Lines lines;

    private LineRows(Path file, Lines lines) {
        super(file, lines);
        this.lines = lines;
    }

    /** Each line is a JSON object. */
    static LineRows objects(Path file, Lines lines) {
        return new LineRows(file, lines) {
            @Override
            @Nullable
            String line() {
                String line = lines.bytes();
                while (line != null && line.stripLeading().startsWith("//")) { line = lines.bytes(); }
                return line;
            }

            @Override Row read(String line) {
                String value = line.endsWith(",") ? line.substring(0, line.length() - 1) : line; // of a list without [ ]
                try {
                    return Row.of(JsonText.MAPPER.readTree(value.getBytes(StandardCharsets.ISO_8859_1)), lines.here());
                } catch (JacksonException e) {
                    Optional<JsonNode> printed = value.startsWith("{'")
                            ? PythonText.read(lines.decoded(value))
                            : Optional.empty();
                    if (printed.isPresent()) { return Row.of(printed.get(), lines.here()); }
                    throw new BadRowException(lines.here(),
                            JsonText.problem(e) + ", expected one whole JSON object on the line");
                }
            }
        };
    }

    /** Each line is a text. */
    static LineRows texts(Path file, Lines lines) {
        return new LineRows(file, lines) {
            @Override String note() { return lines.encodingNote(); }

            @Override Row read(String line) { return row(fields -> fields.put("text", line)); }
        };
    }

    /** Each line is a ranking: texts with tabs between them, best first. */
    static LineRows rankings(Path file, Lines lines) {
        return new LineRows(file, lines) {
            @Override Row read(String line) {
                return row(fields -> {
                    ArrayNode answers = fields.putArray("answers");
                    List.of(line.split("\t", -1)).forEach(answers::add);
                });
            }
        };
    }

    final Row row(Consumer<ObjectNode> content) {
        Row row = new Row(JsonText.MAPPER.createObjectNode(), lines.here());
        content.accept(row.fields());
        return row;
    }

    abstract Row read(String line);

    @Nullable
    String line() { return lines.text(); }

    @Override public final Optional<Row> next() {
        String line = line();
        while (line != null && line.isBlank()) { line = line(); }
        return line == null ? Optional.empty() : Optional.of(read(line));
    }
}
