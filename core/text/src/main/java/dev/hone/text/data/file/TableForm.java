package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.data.file.CellReader.Quotes;

/**
 * The syntax of a table, detected from its first lines.
 *
 * @param separator the character between two cells
 * @param above the number of lines before the header: a title, notes, or {@code sep=;}
 * @param spaced whether a blank follows each separator
 */
record TableForm(char separator, int above, boolean spaced) {
    static final String SEPARATORS = ",;\t|";
    private static final Pattern DECLARED = Pattern.compile("\"?sep=(.)\"?[,;\\s]*", Pattern.CASE_INSENSITIVE);
    /** The number of lines used to distinguish a table from plain text. */
    static final int LOOK = 100;
    /** The most lines that a title and notes have. */
    static final int MOST_ABOVE = 20;

    /** @param usual the separator that fits the ending of the file name */
    static TableForm of(List<String> lines, char usual) {
        Matcher declared = DECLARED.matcher(lines.isEmpty() ? "" : lines.getFirst());
        if (declared.matches()) { return form(lines, 1, declared.group(1).charAt(0)); }
        List<Character> separators = Stream.concat(Stream.of(usual),
                separators(lines).filter(separator -> separator != usual)).toList();
        int first = IntStream.range(0, lines.size()).filter(i -> !lines.get(i).isBlank()).findFirst().orElse(0);
        boolean single = !lines.isEmpty() && ColumnNames.isUsual(lines.get(first)); // texts may look like a header
        for (int above = first; !single && above < Math.min(MOST_ABOVE, lines.size()); above++) {
            for (char separator : separators) {
                if (ColumnNames.areHeader(cells(lines.get(above), separator))) { return form(lines, above, separator); }
            }
        }
        for (char separator : separators) {
            if (isRegular(lines, first, separator)) { // spreadsheets fill the line of a title with separators
                List<List<String>> rows = lines.stream().skip(first).limit(LOOK).map(line -> cells(line, separator))
                        .toList();
                return form(lines, first + headerRow(rows), separator);
            }
        }
        return form(lines, first, usual);
    }

    /** The index of the header among the first rows: the first with usual names, or else the first that is not a title. */
    static int headerRow(List<List<String>> rows) {
        int[] widths = rows.stream().mapToInt(row -> filled(row).size()).filter(count -> count > 0).sorted().toArray();
        if (widths.length == 0) { return 0; }
        int width = widths[widths.length * 2 / 3];
        int candidates = Math.min(MOST_ABOVE, rows.size());
        for (int i = 0; i < candidates; i++) {
            List<String> names = filled(rows.get(i));
            if (ColumnNames.areHeader(names)
                    || width == 1 && names.size() == 1 && ColumnNames.isUsual(names.getFirst())) {
                return i;
            }
        }
        for (int i = 0; i < candidates - 1; i++) { if (!isTitle(rows.get(i), rows.get(i + 1), width)) { return i; } }
        return 0;
    }

    /** A title or note fills at most half of the columns, or is a label with a value: {@code Exported:, 2024-05-01}. */
    private static boolean isTitle(List<String> row, List<String> next, int width) {
        List<String> texts = filled(row);
        if (texts.isEmpty()) { return true; }
        boolean unnamedIndex = row.getFirst().isBlank() && !next.isEmpty() && next.getFirst().matches("\\d+");
        boolean labelled = texts.size() == 2 && (texts.getLast().matches("\\d+[-/.]\\d+[-/.]\\d+.*")
                || texts.getFirst().endsWith(":") && !texts.getLast().endsWith(":"));
        return labelled || !unnamedIndex && texts.size() * 2 <= width;
    }

    private static List<String> filled(List<String> row) {
        return row.stream().map(String::strip).filter(cell -> !cell.isEmpty()).toList();
    }

    /** The possible separators. A blank is one only between quoted names, as R writes them. */
    private static Stream<Character> separators(List<String> lines) {
        boolean blank = !lines.isEmpty() && lines.getFirst().matches("\"[^\" ]*\"( \"[^\" ]*\")+");
        return (SEPARATORS + (blank ? " " : "")).chars().mapToObj(separator -> (char) separator);
    }

    /** Whether the first rows have as many cells as the first line, and more than one. */
    private static boolean isRegular(List<String> lines, int first, char separator) {
        IntSummaryStatistics widths = lines.stream().skip(first).filter(line -> !line.isBlank()).limit(MOST_ABOVE)
                .mapToInt(line -> cells(line, separator).size()).summaryStatistics();
        return widths.getMin() > 1 && widths.getMin() == widths.getMax();
    }

    private static TableForm form(List<String> lines, int above, char separator) {
        String header = above < lines.size() ? lines.get(above) : "";
        List<String> after = Arrays.asList(header.split(Pattern.quote(String.valueOf(separator)), -1));
        return new TableForm(separator, above, after.size() > 1
                && after.stream().skip(1).allMatch(cell -> cell.startsWith(" ") && !cell.isBlank()));
    }

    private static List<String> cells(String line, char separator) {
        return new CellReader(separator, Quotes.DOUBLED, true).read(line, () -> null).texts();
    }

    /** Whether the first line of a file with tabs has names of columns. */
    static boolean hasHeader(List<String> lines) {
        return !lines.isEmpty() && ColumnNames.mayBeHeader(cells(lines.getFirst(), '\t'));
    }

    /**
     * Whether the first lines of a text file are a table. It has usual names of columns and below them a row of the
     * same width. Or it has any names, and the same number of tabs in each row.
     */
    static boolean isTable(List<String> all) {
        List<String> lines = all.stream().limit(LOOK).toList();
        return !lines.isEmpty() && (isTabbed(lines) || separators(lines).anyMatch(separator -> {
            List<String> header = cells(lines.getFirst(), separator);
            return ColumnNames.areHeader(header) && header.stream().allMatch(ColumnNames::isUsual)
                    && lines.stream().skip(1).anyMatch(line -> cells(line, separator).size() == header.size());
        }));
    }

    private static boolean isTabbed(List<String> lines) {
        Queue<String> rest = new ArrayDeque<>(lines);
        List<List<String>> rows = new ArrayList<>();
        while (!rest.isEmpty()) {
            CellReader.Cells row = new CellReader('\t', Quotes.DOUBLED, false).read(rest.remove(), rest::poll);
            if (!row.areEmpty() && !row.isOpen()) { rows.add(row.texts()); }
        }
        if (rows.stream().map(List::size).distinct().count() != 1) { return false; }
        int header = headerRow(rows);
        List<String> names = filled(rows.get(header));
        List<List<String>> below = rows.subList(header + 1, rows.size());
        // Without a header, the class in the first row comes again.
        return !below.isEmpty() && (ColumnNames.areHeader(names) || ColumnNames.mayBeNames(names)
                && below.stream().flatMap(List::stream).noneMatch(names::contains));
    }
}
