package dev.hone.text.data.file;

import module java.base;

import dev.hone.text.DataException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import tools.jackson.databind.node.ObjectNode;

/** Reads a table in text form, with Commons CSV. Every cell is text; an empty cell is the empty text. */
final class CsvRows extends RowReader {
    /** Marks of databases for missing values, and of spreadsheets for failed formulas. */
    private static final Pattern NO_VALUE = Pattern
            .compile("<NULL>|\\[NULL]|\\(null\\)|<NA>|#(N/A|NAME\\?|REF!|VALUE!|DIV/0!|NULL!|NUM!)");
    /** The line below the header in Markdown and in printed query results. */
    private static final Pattern RULE = Pattern.compile("[|+:\\s-]*-{3}[|+:\\s-]*");

    private final TextFile.Text text;
    private final CSVParser parser;
    private final Iterator<CSVRecord> records;
    /** The names in the header; empty for a column without one. */
    private final List<String> names;
    /** The lines before the parser's first one. */
    private final int above;
    private final String note;

    /** @param above the number of lines before the header, or before the first row of a table without one */
    private CsvRows(Path file, CSVFormat format, TextFile.Text text, int above, List<String> names, String note) {
        super(file, text);
        this.text = text;
        this.names = names;
        this.above = above;
        this.note = note;
        try {
            BufferedReader lines = new BufferedReader(text);
            for (int i = 0; i < above; i++) { text.line(lines); }
            this.parser = format.parse(lines);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        this.records = parser.iterator();
    }

    /** @param usual the separator that fits the ending of the file name */
    static CsvRows open(TextFile text, String head, char usual) {
        if (head.length() == TextFile.HEAD && head.lines().skip(1).findAny().isEmpty()) {
            throw new DataException(Origin.line(text.file(), 1) + ": the header has more than " + TextFile.HEAD
                    + " characters; expected rows separated by line breaks. Or remove the columns that you do not need");
        }
        TableForm form = TableForm.of(head, usual);
        List<List<String>> rows = form.fromHeader(head);
        if (rows.isEmpty()) {
            throw new DataException(text.file() + " is empty: expected a header line with the names of the columns");
        }
        int lines = form.linesAbove(head);
        Origin origin = Origin.line(text.file(), lines + 1);
        if (rows.size() > 1 && RULE.matcher(String.join("|", rows.get(1))).matches()) {
            throw new DataException(origin + ": the header is followed by a separator line, as in a Markdown table;"
                    + " expected a row; export the table as CSV");
        }
        List<String> names = new ArrayList<>(ColumnNames.ofHeader(rows.getFirst(), origin));
        // R's write.table begins each row with its number, without a name in the header.
        if (rows.size() > 1 && IntStream.range(1, Math.min(4, rows.size())).allMatch(
                i -> rows.get(i).size() == names.size() + 1 && rows.get(i).getFirst().equals(String.valueOf(i))
                        && !rows.get(i).getLast().isEmpty())) {
            names.addFirst("");
        }
        String note = ColumnNames.note(names, origin, head.lines().limit(lines).map(String::strip)
                .filter(line -> !line.matches("(?i)[,;|\\s]*|.*sep=.*")).toList());
        boolean plain = note.isEmpty() && text.file().toString().toLowerCase(Locale.ROOT).contains(".txt");
        int below = new TableForm(form.format(), form.above() + 1).linesAbove(head);
        return new CsvRows(text.file(), form.quoting(text, below, names.size()), text.open(), below, names,
                plain ? "its first line is read as a header" : note);
    }

    /** Opens a table whose first row has cells for these names. */
    static Optional<RowReader> withoutHeader(TextFile text, List<String> columns, Predicate<List<String>> isRow) {
        String head = text.head();
        return TableForm.withoutHeader(head, columns.size(), isRow).map(form -> {
            int width = TableForm.withoutEmptyEnd(form.fromHeader(head).getFirst()).size();
            List<String> names = new ArrayList<>(Collections.nCopies(width - columns.size(), ""));
            names.addAll(columns);
            int lines = form.linesAbove(head);
            return new CsvRows(text.file(), form.quoting(text, lines, width), text.open(), lines, names, "");
        });
    }

    @Override String note() { return note; }

    @Override public Optional<Row> next() {
        while (true) {
            Origin origin = Origin.line(file, above + parser.getCurrentLineNumber() + 1);
            text.beginRow();
            try {
                if (!records.hasNext()) { return Optional.empty(); }
            } catch (UncheckedIOException damaged) {
                throw new DataException(origin + (String.valueOf(damaged.getMessage()).contains("EOF")
                        ? ": a quoted cell starts here and is never closed; close the quote, and double"
                        : ": text follows the closing quote of a cell; put the whole cell in quotes, and double")
                        + " every quote inside a cell", damaged);
            }
            List<String> cells = Arrays.asList(records.next().values());
            if (cells.stream().anyMatch(cell -> cell == null || !cell.isBlank())
                    && !cells.equals(List.of(TextFile.FENCE))) {
                return Optional.of(row(cells, origin));
            }
        }
    }

    private Row row(List<String> cells, Origin origin) {
        int none = cells.indexOf(null);
        if (none >= 0) { throw placeholder(origin, none, "NULL", "put it in quotes"); }
        if (!TableForm.fits(cells, names.size())) {
            throw new BadRowException(origin, "found " + cells.size() + " cells, expected " + names.size() + " ("
                    + String.join(", ", names) + "), in " + Row.shortened(cells.toString())
                    + "; a cell with the separator, a quote or a line break must be quoted");
        }
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        for (int i = 0; i < names.size(); i++) {
            String cell = cells.get(i);
            if (NO_VALUE.matcher(cell).matches()) { throw placeholder(origin, i, cell, "save the rows as JSON Lines"); }
            if (!names.get(i).isEmpty() || !cell.isBlank()) { // \N is the empty cell of MySQL, PostgreSQL and Hive
                fields.put(name(i), cell.equals("\\N") ? "" : cell.replace("\r\n", "\n").replace('\r', '\n'));
            }
        }
        return new Row(fields, origin);
    }

    private String name(int column) {
        return column < names.size() && !names.get(column).isEmpty() ? names.get(column) : "column " + (column + 1);
    }

    private BadRowException placeholder(Origin origin, int column, String cell, String remedy) {
        return new BadRowException(origin, "column " + name(column) + ": the cell is " + cell + ", a common placeholder"
                + " for a missing value; leave the cell empty, or " + remedy + " if this is its text");
    }
}
