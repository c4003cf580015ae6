package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.CellReader.Cells;
import dev.hone.text.data.file.CellReader.Quotes;

/** Detects the quoting of a table from lines with quotes or backslashes. */
final class QuoteDetector {
    private static final Pattern ESCAPE = Pattern.compile("\\\\.?");

    private final TableForm form;
    private final List<String> lines;
    private final int width;
    private final boolean goesOn;
    private final Map<Quotes, List<Cells>> rows = new EnumMap<>(Quotes.class);

    /**
     * @param lines the first of them has a quote or backslash
     * @param width the number of columns
     * @param whole whether the lines are the rest of the file
     */
    QuoteDetector(TableForm form, List<String> lines, int width, boolean whole) {
        this.form = form;
        this.lines = lines;
        this.width = width;
        this.goesOn = !whole && width == 1;
    }

    /**
     * RFC 4180, unless another way reads the lines with fewer errors; empty if the lines read the same in every way.
     *
     * @param quotedHeader whether the header has quotes
     * @param where the place of the first line
     */
    Optional<Quotes> detect(boolean quotedHeader, Origin where) {
        boolean tabs = form.separator() == '\t';
        if (rows(Quotes.DOUBLED).stream().allMatch(row -> row.quoted().isEmpty())) {
            boolean escapes = tabs ? hasEscapes(where) : hasEscapedSigns();
            return escapes ? Optional.of(Quotes.ESCAPES) : Optional.empty();
        }
        if (isClean(Quotes.DOUBLED) && (!tabs || quotedHeader || isQuoted())) {
            boolean bare = texts(false).anyMatch(cell -> cell.contains("\\\""));
            return Optional.of(bare && isClean(Quotes.BACKSLASH) ? Quotes.BACKSLASH : Quotes.DOUBLED);
        }
        if (tabs && isClean(Quotes.ESCAPES) && hasEscapes(where)) { return Optional.of(Quotes.ESCAPES); }
        if (!isClean(Quotes.DOUBLED) && isClean(Quotes.BACKSLASH)) { return Optional.of(Quotes.BACKSLASH); }
        if (!quotedHeader && isClean(Quotes.NONE) && (tabs || width > 1 && !hasWrappedCells())) {
            return Optional.of(Quotes.NONE);
        }
        return Optional.of(errors(Quotes.BACKSLASH) < errors(Quotes.DOUBLED) ? Quotes.BACKSLASH : Quotes.DOUBLED);
    }

    /**
     * Whether quotes in a table with tabs are quoting. Programs quote the cells that need it, all texts, or (Excel) also cells
     * with a comma. Any other quotes belong to the text, and so do quotes around lines that are whole rows.
     */
    private boolean isQuoted() {
        if (texts(true).anyMatch(cell -> cell.contains("\n")) && isClean(Quotes.NONE)) { return false; }
        return rows(Quotes.DOUBLED).stream().anyMatch(Cells::needed)
                || texts(false).allMatch(cell -> cell.matches("[-+.,\\d\\s]*"))
                || texts(true).allMatch(cell -> cell.contains(","))
                        && texts(false).noneMatch(cell -> cell.contains(","));
    }

    /**
     * Whether backslashes in cells without quotes are escapes for line breaks and tabs, as databases write them. Then every
     * backslash begins an escape, and one in the text is doubled.
     */
    private boolean hasEscapes(Origin where) {
        String signs = isClean(Quotes.NONE) ? "[\\\\ntrN]" : "[\\\\ntrN\t]?"; // a tab or line break in a cell breaks its row
        Set<String> found = lines.stream().flatMap(line -> ESCAPE.matcher(line).results().map(MatchResult::group))
                .collect(Collectors.toCollection(TreeSet::new));
        if (found.isEmpty() || !found.stream().allMatch(escape -> escape.matches("\\\\" + signs))) { return false; }
        if (found.stream().anyMatch(escape -> !escape.matches("\\\\[ntr]"))) { return true; }
        throw new DataException(where + ": " + String.join(" and ", found) + " is ambiguous: it may be an escaped line"
                + " break or tab, as in database exports, or two literal characters; save the table as CSV with the"
                + " texts in quotes, or as JSON Lines");
    }

    /** Whether a table without quoting has a backslash before each separator and quote inside a cell. */
    private boolean hasEscapedSigns() {
        return isClean(Quotes.ESCAPES) && (!isClean(Quotes.DOUBLED)
                || texts(false).anyMatch(cell -> cell.contains("\""))
                        && texts(false).noneMatch(cell -> cell.matches("(?s)(.*[^\\\\])?\".*")));
    }

    private boolean hasWrappedCells() {
        return rows(Quotes.NONE).stream().flatMap(row -> row.texts().stream())
                .anyMatch(cell -> cell.length() > 1 && cell.startsWith("\"") && cell.endsWith("\""));
    }

    private Stream<String> texts(boolean inQuotes) {
        return rows(Quotes.DOUBLED).stream().flatMap(row -> row.texts(inQuotes));
    }

    private boolean isClean(Quotes quotes) { return errors(quotes) == 0; }

    private long errors(Quotes quotes) {
        return rows(quotes).stream().filter(row -> !row.problem().isEmpty() || !row.fits(width)).count();
    }

    /** The rows but empty ones, and but the last one if its quote may be closed after these lines. */
    private List<Cells> rows(Quotes quotes) {
        return rows.computeIfAbsent(quotes, style -> {
            CellReader reader = new CellReader(form.separator(), style, form.spaced());
            List<Cells> found = new ArrayList<>();
            for (Iterator<String> left = lines.iterator(); left.hasNext();) {
                Cells row = reader.read(left.next(), () -> left.hasNext() ? left.next() : null);
                boolean cut = goesOn && !left.hasNext() && !row.problem().isEmpty();
                if (!row.areEmpty() && !cut) { found.add(row); }
            }
            return found;
        });
    }
}
