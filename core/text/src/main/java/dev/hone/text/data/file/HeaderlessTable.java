package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.data.file.CellReader.Quotes;

/**
 * A table without a header, recognised by the cells of its first row.
 *
 * @param form its {@code above} counts the lines before the first row
 * @param columns a name for each cell; empty for cells before the expected ones
 */
record HeaderlessTable(TableForm form, List<String> columns) {
    /** A line with more cells than this is a header or a row, not a title. */
    private static final int TITLE_CELLS = 2;

    static Optional<HeaderlessTable> of(List<String> lines, List<String> names, Predicate<List<String>> isRow) {
        for (int above = 0; above < Math.min(TableForm.MOST_ABOVE, lines.size()); above++) {
            boolean title = true;
            for (char separator : TableForm.SEPARATORS.toCharArray()) {
                List<String> cells = cells(lines.subList(above, lines.size()), separator);
                int margin = cells.size() - names.size();
                if (margin >= 0 && isMargin(cells.subList(0, margin))
                        && isRow.test(cells.subList(margin, cells.size()))) {
                    boolean spaced = lines.get(above).contains(separator + " " + cells.getLast())
                            && !lines.get(above).contains(separator + cells.getLast());
                    return Optional.of(new HeaderlessTable(new TableForm(separator, above, spaced),
                            Stream.concat(Collections.nCopies(margin, "").stream(), names.stream()).toList()));
                }
                title &= cells.stream().filter(cell -> !cell.isBlank()).count() <= TITLE_CELLS;
            }
            if (!title) { break; }
        }
        return Optional.empty();
    }

    private static boolean isMargin(List<String> cells) {
        return cells.stream().allMatch(cell -> cell.matches("\\d*"));
    }

    /** The cells of the row that begins in the first line, without empty cells at its end. */
    private static List<String> cells(List<String> lines, char separator) {
        Queue<String> more = new ArrayDeque<>(lines.subList(1, lines.size()));
        List<String> cells = new ArrayList<>(
                new CellReader(separator, Quotes.DOUBLED, true).read(lines.getFirst(), more::poll).texts());
        while (!cells.isEmpty() && cells.getLast().isBlank()) { cells.removeLast(); }
        return cells;
    }
}
