package dev.hone.text.data.file;

import module java.base;

import dev.hone.text.DataException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.QuoteMode;

/**
 * The syntax of a table. Commons CSV reads the first rows in each usual dialect, and the one that fits counts.
 *
 * @param above the number of rows before the header: a title, notes, or {@code sep=;}
 */
record TableForm(CSVFormat format, int above) {
    /** The number of rows in which the header is searched. */
    static final int LOOK = 100;
    /** The most rows that a title and notes have. */
    private static final int MOST_ABOVE = 20;
    /** The number of lines in which the first quote is searched. */
    private static final int MOST_PLAIN = 200_000;
    private static final String SEPARATORS = ",;\t|";
    private static final Pattern DECLARED = Pattern.compile("(?i)\"?sep=(.)\"?[,;\\h]*\\R");
    private static final Pattern OPENING = Pattern.compile("(?m)(^|\t)\"");
    private static final Pattern ESCAPE = Pattern.compile("\\\\.?");

    /** @param usual the separator that fits the ending of the file name */
    static TableForm of(String head, char usual) {
        Matcher declared = DECLARED.matcher(head);
        if (declared.lookingAt()) { return of(head, declared.group(1).charAt(0), 1); }
        record Reading(char separator, List<List<String>> rows) {}
        // The texts of a single column may look like a header.
        boolean single = head.strip().lines().limit(1).anyMatch(ColumnNames::isUsual);
        List<Reading> all = (usual + SEPARATORS).chars().distinct().filter(_ -> !single)
                .mapToObj(each -> new Reading((char) each, firstRows(head, (char) each)))
                .sorted(Comparator.comparingInt(each -> headerRow(each.rows))).toList();
        return all.stream().filter(each -> each.rows.stream().limit(MOST_ABOVE).anyMatch(ColumnNames::areHeader))
                .findFirst().or(() -> all.stream().filter(each -> isRegular(each.rows)).findFirst())
                .map(each -> of(head, each.separator, headerRow(each.rows)))
                .orElseGet(() -> of(head, usual, (int) head.lines().takeWhile(String::isBlank).count()));
    }

    private static TableForm of(String head, char separator, int above) {
        List<String> cells = rows(head, lenient(separator).setIgnoreSurroundingSpaces(false), above + 1).stream()
                .skip(above).findFirst().orElse(List.of());
        boolean spaced = cells.size() > 1
                && cells.stream().skip(1).allMatch(cell -> cell.startsWith(" ") && !cell.isBlank());
        return new TableForm(
                CSVFormat.RFC4180.builder().setDelimiter(separator).setIgnoreSurroundingSpaces(spaced).get(), above);
    }

    /** A table without a header, whose first row passes a test. Empty cells or a row number can precede its cells. */
    static Optional<TableForm> withoutHeader(String head, int width, Predicate<List<String>> isRow) {
        for (char separator : SEPARATORS.toCharArray()) {
            List<List<String>> rows = firstRows(head, separator);
            int above = (int) rows.stream().takeWhile(row -> filled(row).size() <= 2).count();
            List<String> cells = above < rows.size() ? withoutEmptyEnd(rows.get(above)) : List.of();
            int margin = cells.size() - width;
            if (margin >= 0 && cells.stream().limit(margin).allMatch(cell -> cell.matches("\\d*"))
                    && isRow.test(cells.subList(margin, cells.size()))) {
                return Optional.of(of(head, separator, above));
            }
        }
        return Optional.empty();
    }

    static List<String> withoutEmptyEnd(List<String> cells) {
        return cells.subList(0, cells.size() - (int) cells.reversed().stream().takeWhile(String::isBlank).count());
    }

    /** The number of lines before the header. A cell can have several. */
    int linesAbove(String head) {
        return above + rows(head, lenient(format.getDelimiterString().charAt(0)), above).stream().flatMap(List::stream)
                .mapToInt(cell -> cell.split("\r\n|\r|\n", -1).length - 1).sum();
    }

    /** The header and the rows after it. */
    List<List<String>> fromHeader(String head) {
        return rows(head, format.builder().setTrailingData(true).setLenientEof(true), LOOK).stream().skip(above)
                .toList();
    }

    /**
     * The format for the rows. It is RFC 4180, unless the lines from the first quote or backslash on fit only another:
     * backslashes before quotes, as Spark and MySQL write them, or no quoting at all.
     *
     * @param skipped the lines before the first row
     */
    CSVFormat quoting(TextFile text, int skipped, int width) {
        StringBuilder sample = new StringBuilder();
        long start = text.read(in -> {
            LineNumberReader lines = new LineNumberReader(in);
            long first = 0;
            for (String line; sample.length() < TextFile.HEAD && (line = in.line(lines)) != null;) {
                boolean begins = lines.getLineNumber() > skipped && (line.contains("\"") || line.contains("\\"));
                first = first == 0 && begins ? lines.getLineNumber() : first;
                if (first > 0) { sample.append(line).append('\n'); }
                if (first == 0 && lines.getLineNumber() > MOST_PLAIN) { break; }
            }
            return first;
        });
        boolean tabs = format.getDelimiterString().equals("\t");
        CSVFormat bare = format.builder().setQuote(null).get();
        CSVFormat escaped = format.builder().setEscape('\\').get();
        ToIntFunction<CSVFormat> count = each -> fittingRows(sample.toString(), each, width);
        int quoted = count.applyAsInt(format);
        // Without quoting, a stray quote would join the rows up to the next one.
        boolean raw = count.applyAsInt(bare) > quoted && (tabs || width > 1 && count.applyAsInt(escaped) < 0);
        boolean unquoted = raw || quoted < 0 || !OPENING.matcher(sample).find();
        if (tabs && unquoted && hasEscapes(sample, Origin.line(text.file(), start))) {
            return bare.builder().setEscape('\\').get();
        }
        CSVFormat found = quoted < 0 && count.applyAsInt(escaped) >= 0 ? escaped : raw ? bare : format;
        return found.builder().setQuoteMode(QuoteMode.ALL_NON_NULL).setNullString("NULL").get(); // only without quotes
    }

    /** Whether each backslash begins an escape, as databases write them. Then one in the text is doubled. */
    private static boolean hasEscapes(CharSequence lines, Origin where) {
        Set<String> found = ESCAPE.matcher(lines).results().map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
        if (found.isEmpty() || !found.stream().allMatch(escape -> escape.matches("\\\\[\\\\ntrN\t]?"))) {
            return false;
        }
        if (found.stream().anyMatch(escape -> !escape.matches("\\\\[ntr]"))) { return true; }
        throw new DataException(where + ": " + String.join(" and ", found) + " is ambiguous: it may be an escaped line"
                + " break or tab, as in database exports, or literal text; save the table as CSV with the texts in"
                + " quotes, or as JSON Lines");
    }

    /** The number of rows in some lines, or -1 unless all have the table's width. A full sample may end inside a row. */
    private static int fittingRows(String lines, CSVFormat format, int width) {
        boolean cut = lines.length() >= TextFile.HEAD;
        try {
            List<List<String>> rows = rows(lines, format.builder().setLenientEof(cut), Integer.MAX_VALUE);
            return rows.stream().limit(Math.max(0, rows.size() - (cut ? 1 : 0)))
                    .allMatch(row -> filled(row).isEmpty() || fits(row, width)) ? rows.size() : -1;
        } catch (UncheckedIOException damaged) {
            return -1;
        }
    }

    /** Whether a row has a cell for each column, and no other text. */
    static boolean fits(List<String> cells, int width) {
        return cells.size() == width || cells.size() > width && withoutEmptyEnd(cells).size() <= width;
    }

    private static CSVFormat.Builder lenient(char separator) {
        return CSVFormat.RFC4180.builder().setDelimiter(separator).setIgnoreSurroundingSpaces(true)
                .setTrailingData(true).setLenientEof(true);
    }

    private static List<List<String>> firstRows(String head, char separator) {
        return rows(head, lenient(separator), LOOK);
    }

    private static List<List<String>> rows(String text, CSVFormat.Builder format, int most) {
        try (CSVParser parser = CSVParser.parse(text, format.get())) {
            return parser.stream().limit(most).map(row -> List.of(row.values())).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    /** Whether the header and the first rows below it have the same number of cells, and more than one. */
    private static boolean isRegular(List<List<String>> rows) {
        IntSummaryStatistics widths = rows.stream().skip(headerRow(rows)).filter(row -> !filled(row).isEmpty())
                .limit(MOST_ABOVE).mapToInt(List::size).summaryStatistics();
        return widths.getMin() > 1 && widths.getMin() == widths.getMax();
    }

    /** Whether the first line of a file with tabs has names of columns. */
    static boolean hasHeader(String head) {
        return firstRows(head, '\t').stream().limit(1).anyMatch(ColumnNames::mayBeHeader);
    }

    /**
     * Whether a text file is a table. It has usual names of columns and below them a row of the same width. Or it has
     * any names, and the same number of tabs in each row.
     */
    static boolean isTable(String head) {
        return isTabbed(firstRows(head, '\t').stream().filter(row -> !filled(row).isEmpty()).toList())
                || SEPARATORS.chars().mapToObj(separator -> firstRows(head, (char) separator))
                        .anyMatch(rows -> !rows.isEmpty() && ColumnNames.areHeader(rows.getFirst())
                                && rows.getFirst().stream().allMatch(ColumnNames::isUsual)
                                && rows.stream().skip(1).anyMatch(row -> row.size() == rows.getFirst().size()));
    }

    private static boolean isTabbed(List<List<String>> rows) {
        if (rows.stream().limit(Math.max(2, rows.size() - 1)).map(List::size).distinct().count() != 1) { return false; }
        int header = headerRow(rows);
        List<String> names = filled(rows.get(header));
        List<List<String>> below = rows.subList(header + 1, rows.size());
        // Without a header, the class in the first row comes again.
        return !below.isEmpty() && (ColumnNames.areHeader(names)
                || ColumnNames.mayBeNames(names) && below.stream().flatMap(List::stream).noneMatch(names::contains));
    }
}
