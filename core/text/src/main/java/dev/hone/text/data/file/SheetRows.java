package dev.hone.text.data.file;

import module java.base;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.CellRangeAddress;
import org.dhatim.fastexcel.reader.CellType;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.Sheet;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a sheet of a {@link Workbook} as a table with a header. Every cell is text, as in {@link CsvRows}. A merged cell
 * counts for each row and named column that it covers. One that covers all columns is a heading and is skipped.
 */
final class SheetRows extends RowReader {
    private static final Pattern ERROR = Pattern.compile("#N/A|#[A-Z/0]+[!?]");
    private static final Value EMPTY = new Value("", "");

    /** @param problem why the cell has no usable text, or empty */
    private record Value(String text, String problem) {
        boolean isBlank() { return text.isBlank() && problem.isEmpty(); }
    }

    private record Merge(CellRangeAddress range, Value value) {}

    /** @param cells those with content, by column; a merged cell is in its first column */
    private record Line(int number, SortedMap<Integer, Value> cells, List<Merge> merges) {
        List<String> texts() {
            return IntStream.rangeClosed(0, cells.lastKey())
                    .mapToObj(column -> cells.getOrDefault(column, EMPTY).text()).toList();
        }
    }

    private final Iterator<org.dhatim.fastexcel.reader.Row> rows;
    private final Queue<CellRangeAddress> laterMerges = new PriorityQueue<>(
            Comparator.comparingInt(CellRangeAddress::getFirstRow));
    private final List<Merge> merges = new ArrayList<>();
    private final boolean uncalculated;
    private final Deque<Line> ahead = new ArrayDeque<>();
    private final NavigableMap<Integer, String> columns = new TreeMap<>();
    private final String note;

    /** @param uncalculated whether a program has left the formulas to Excel; it then stores 0 as their result */
    SheetRows(Path file, ReadableWorkbook workbook, Sheet sheet, List<CellRangeAddress> merged, boolean uncalculated)
            throws IOException {
        super(file, workbook);
        this.rows = sheet.openStream().iterator();
        this.uncalculated = uncalculated;
        laterMerges.addAll(merged);
        while (ahead.size() < TableForm.LOOK && readLine()) {}
        this.note = ahead.isEmpty() ? "" : readHeader();
    }

    private String readHeader() {
        List<String> above = new ArrayList<>();
        for (int left = TableForm.headerRow(ahead.stream().map(Line::texts).toList()); left > 0; left--) {
            above.add(String.join(" ", ahead.remove().texts()).strip());
        }
        Line header = ahead.remove();
        List<String> names = ColumnNames.ofHeader(header.texts(), Origin.row(file, header.number()));
        for (int column = 0; column < names.size(); column++) {
            if (!names.get(column).isEmpty()) { columns.put(column, names.get(column)); }
        }
        return ColumnNames.note(columns.values(), Origin.row(file, header.number()), above);
    }

    @Override String note() { return note; }

    @Override public Optional<Row> next() {
        while (!ahead.isEmpty() || readLine()) {
            Line line = ahead.remove();
            if (line.merges().stream().noneMatch(this::isHeading)) { return Optional.of(row(line)); }
        }
        return Optional.empty();
    }

    private boolean isHeading(Merge merge) { return columns.size() > 1 && covered(merge).size() == columns.size(); }

    private Set<Integer> covered(Merge merge) {
        return columns.subMap(merge.range().getFirstColumn(), true, merge.range().getLastColumn(), true).keySet();
    }

    private Row row(Line line) {
        SortedMap<Integer, Value> cells = new TreeMap<>(line.cells());
        for (Merge merge : line.merges()) { covered(merge).forEach(column -> cells.put(column, merge.value())); }
        columns.keySet().forEach(column -> cells.putIfAbsent(column, EMPTY));
        Origin origin = Origin.row(file, line.number());
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        cells.forEach((column, value) -> {
            String name = columns.getOrDefault(column, "column " + (column + 1));
            if (!value.problem().isEmpty()) {
                throw new BadRowException(origin, "column " + name + ": " + value.problem());
            }
            fields.put(name, value.text());
        });
        return new Row(fields, origin);
    }

    /** Adds the next row with content to {@link #ahead}. Returns false at the end of the sheet. */
    private boolean readLine() {
        try {
            while (rows.hasNext()) {
                SortedMap<Integer, Value> cells = new TreeMap<>();
                int index = 0;
                for (Cell cell : rows.next()) {
                    if (cell == null) { continue; }
                    index = cell.getAddress().getRow();
                    cells.put(cell.getColumnIndex(), value(cell));
                }
                cells.values().removeIf(Value::isBlank);
                if (cells.isEmpty()) { continue; }
                merge(index, cells);
                if (!cells.isEmpty()) { return ahead.add(new Line(index + 1, cells, List.copyOf(merges))); }
            }
            return false;
        } catch (RuntimeException e) {
            throw Workbook.unreadable(file, e);
        }
    }

    private void merge(int row, SortedMap<Integer, Value> cells) {
        while (!laterMerges.isEmpty() && laterMerges.element().getFirstRow() <= row) {
            CellRangeAddress range = laterMerges.remove();
            merges.add(new Merge(range, cells.getOrDefault(range.getFirstColumn(), EMPTY)));
        }
        merges.removeIf(merge -> merge.range().getLastRow() < row);
        for (Merge merge : merges) {
            // LibreOffice can keep old values in the covered cells.
            cells.subMap(merge.range().getFirstColumn(), merge.range().getLastColumn() + 1).clear();
            if (!merge.value().isBlank()) { cells.put(merge.range().getFirstColumn(), merge.value()); }
        }
    }

    private Value value(Cell cell) {
        String text = CellText.of(cell);
        boolean formula = cell.getFormula() != null;
        if (cell.getType() == CellType.ERROR || formula && ERROR.matcher(text).matches()) {
            return new Value(text,
                    "cell " + cell.getAddress() + " has the error " + cell.getRawValue());
        }
        if (formula && (cell.getRawValue() == null || uncalculated && cell.getRawValue().matches("0?"))) {
            return new Value(text,
                    "the formula in cell " + cell.getAddress() + " has no saved result; open the file in Excel or"
                            + " LibreOffice, recalculate it and save it");
        }
        return new Value(text, "");
    }
}
