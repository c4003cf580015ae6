package dev.hone.text.data.file;

import module java.base;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/** Reads files with a row on each line. Empty lines are ignored. */
final class LineRows extends RowReader {
    private final TextFile.Text text;
    private final LineNumberReader lines;
    private final BiFunction<String, Origin, Optional<Row>> reader;

    private LineRows(Path file, TextFile.Text text, BiFunction<String, Origin, Optional<Row>> reader) {
        super(file, text);
        this.text = text;
        this.lines = new LineNumberReader(text, 1 << 16);
        this.reader = reader;
    }

    /** Each line is a JSON object. */
    static LineRows objects(TextFile source) {
        return new LineRows(source.file(), source.open(), LineRows::object);
    }

    private static Optional<Row> object(String line, Origin origin) {
        if (line.stripLeading().startsWith("//") || line.startsWith(TextFile.FENCE)) { return Optional.empty(); }
        String value = line.endsWith(",") ? line.substring(0, line.length() - 1) : line; // of a list without [ ]
        try {
            return Optional.of(Row.of(JsonText.MAPPER.readTree(value), origin));
        } catch (JacksonException e) {
            return Optional.of(Row.of(Optional.of(value).filter(_ -> value.startsWith("{'")).flatMap(PythonText::read)
                    .orElseThrow(() -> new BadRowException(origin,
                            JsonText.problem(e) + ", expected one whole JSON object on the line")),
                    origin));
        }
    }

    /** Each line is a text. */
    static LineRows texts(TextFile source) { return of(source, (line, fields) -> fields.put("text", line)); }

    /** Each line is a ranking: texts with tabs between them, best first. */
    static LineRows rankings(TextFile source) {
        return of(source, (line, fields) -> List.of(line.split("\t", -1)).forEach(fields.putArray("answers")::add));
    }

    private static LineRows of(TextFile source, BiConsumer<String, ObjectNode> content) {
        return new LineRows(source.file(), source.open(), (line, origin) -> {
            Row row = new Row(JsonText.MAPPER.createObjectNode(), origin);
            content.accept(line, row.fields());
            return Optional.of(row);
        });
    }

    @Override public Optional<Row> next() {
        for (String line = text.line(lines); line != null; line = text.line(lines)) {
            Optional<Row> row = line.isBlank()
                    ? Optional.empty()
                    : reader.apply(line, Origin.line(file, lines.getLineNumber()));
            if (row.isPresent()) { return row; }
        }
        return Optional.empty();
    }
}
