package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.CellReader.Cells;
import dev.hone.text.data.file.CellReader.Quotes;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads tables in text form: a header with the names of the columns, then the rows. {@link TableForm} detects separators
 * and quoting. Every cell is text; an empty cell is the empty text.
 */
final class CsvRows extends RowReader {
    /** Number of characters used to detect how the table is written. */
    private static final int LOOK = 1 << 16;

    /** Marks of databases for missing values, and of spreadsheets for failed formulas. In quotes they are text. */
    private static final Pattern NO_VALUE = Pattern
            .compile("NULL|<NULL>|\\[NULL]|\\(null\\)|<NA>|#(N/A|NAME\\?|REF!|VALUE!|DIV/0!|NULL!|NUM!)");

    /** The line below the header in Markdown and in printed query results. */
    private static final Pattern RULE = Pattern.compile("[|+:\\s-]*-{3}[|+:\\s-]*");

    private final Lines lines;
    private final char usual;
    private TableForm form = new TableForm(',', 0, false);
    /** Names of the columns; one without a name has its number. */
    private final List<String> columns = new ArrayList<>();
    private final Set<String> unnamed = new HashSet<>();
    private CellReader cells = new CellReader(',', Quotes.DOUBLED, false);
    private String notes = "";
    private boolean quotedHeader;
    private boolean quotesAreKnown;
    private boolean backslashesAreKnown;

    /** @param usual the separator that fits the ending of the file name */
    CsvRows(Path file, Lines lines, char usual) {
        super(file, lines);
        this.lines = lines;
        this.usual = usual;
    }

    /** Reads a table without a header. */
    CsvRows(Path file, Lines lines, HeaderlessTable table) {
        this(file, lines, table.form().separator());
        form = table.form();
        cells = new CellReader(form.separator(), Quotes.DOUBLED, form.spaced());
        table.columns().forEach(name -> name(name, columns.size() + 1));
        for (int i = 0; i < form.above(); i++) { lines.text(); }
    }

    @Override public Optional<Row> next() {
        if (columns.isEmpty()) { readHeader(); }
        for (String line = lines.text(); line != null; line = lines.text()) {
            Origin origin = lines.here();
            if (!quotesAreKnown) { judgeQuotes(line); }
            Cells row = cells.read(line, lines::text);
            if (!row.areEmpty() || !row.problem().isEmpty()) { return Optional.of(row(row, origin)); }
        }
        return Optional.empty();
    }

    @Override String note() {
        if (columns.isEmpty()) { readHeader(); }
        return Stream.of(notes, lines.encodingNote()).filter(note -> !note.isEmpty()).collect(Collectors.joining("; "));
    }

    private void readHeader() {
        form = TableForm.of(lines.ahead(LOOK), usual);
        List<String> above = IntStream.range(0, form.above()).mapToObj(i -> String.valueOf(lines.text()).strip())
                .filter(line -> !line.replaceAll("[,;|\\s]", "").isEmpty()
                        && !line.toLowerCase(Locale.ROOT).contains("sep="))
                .toList();
        String line = lines.text();
        if (line == null) {
            throw new DataException(file + " is empty: expected a header line with the names of the columns");
        }
        Origin origin = lines.here();
        cells = new CellReader(form.separator(), Quotes.DOUBLED, form.spaced());
        Cells header = cells.read(line, lines::text);
        if (lines.ahead(1).stream().findFirst().filter(next -> RULE.matcher(next).matches()).isPresent()) {
            throw new DataException(
                    origin + ": the header is followed by a separator line, as in a Markdown table; expected a row;"
                            + " export the table as CSV");
        }
        quotedHeader = !header.quoted().isEmpty();
        if (numbersRows(header.texts().size())) { name("", 0); }
        ColumnNames.ofHeader(header.texts(), origin).forEach(name -> name(name, columns.size() + 1));
        notes = ColumnNames.note(columns, origin, above);
        if (notes.isEmpty() && file.toString().toLowerCase(Locale.ROOT).contains(".txt")) {
            notes = "its first line is read as a header";
        }
    }

    private void name(String name, int number) {
        columns.add(name.isEmpty() ? "column " + number : name);
        if (name.isEmpty()) { unnamed.add(columns.getLast()); }
    }

    /** Whether each row begins with its number, without a name in the header, as R's write.table writes them. */
    private boolean numbersRows(int width) {
        List<List<String>> first = lines.ahead(LOOK).stream().limit(3)
                .map(line -> cells.read(line, () -> null).texts()).toList();
        return !first.isEmpty() && (first.size() > 1 || quotedHeader) && first.getFirst().size() == width + 1
                && IntStream.range(0, first.size())
                        .allMatch(i -> first.get(i).getFirst().equals(String.valueOf(i + 1)));
    }

    /** Detects the quoting at the first line with a quote, and before that once at a backslash. */
    private void judgeQuotes(String line) {
        boolean backslash = !backslashesAreKnown && line.indexOf('\\') >= 0;
        if (!backslash && line.indexOf('"') < 0) { return; }
        List<String> look = new ArrayList<>(List.of(line));
        look.addAll(lines.ahead(LOOK));
        boolean whole = look.stream().mapToInt(next -> next.length() + 1).sum() < LOOK;
        QuoteDetector detector = new QuoteDetector(form, look, columns.size(), whole);
        detector.detect(quotedHeader, lines.here()).ifPresent(quotes -> {
            cells = new CellReader(form.separator(), quotes, form.spaced());
            quotesAreKnown = true;
        });
        backslashesAreKnown |= backslash;
    }

    private Row row(Cells row, Origin origin) {
        if (!row.problem().isEmpty()) {
            Origin place = Origin.line(file, origin.number() + row.line());
            if (row.isOpen()) { throw new DataException(place + ": " + row.problem()); }
            throw new BadRowException(place, row.problem());
        }
        if (!row.fits(columns.size())) {
            throw new BadRowException(origin, "found " + row.texts().size() + " cells, expected " + columns.size()
                    + " (" + String.join(", ", columns) + "), in " + CellReader.shortened(row.texts().toString())
                    + "; a cell with the separator, a quote or a line break must be quoted");
        }
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        for (int i = 0; i < columns.size(); i++) {
            String column = columns.get(i);
            String text = row.texts().get(i);
            if (!row.quoted().get(i) && NO_VALUE.matcher(text).matches()) {
                throw new BadRowException(origin, "column " + column + ": the cell is " + text + ", a common"
                        + " placeholder for a missing value; leave the cell empty, or put it in quotes if this is its"
                        + " text");
            }
            boolean none = text.equals("\\N") && !row.quoted().get(i); // MySQL, PostgreSQL and Hive
            if (!unnamed.contains(column) || !text.isBlank()) { fields.put(column, none ? "" : text); }
        }
        return new Row(fields, origin);
    }
}
