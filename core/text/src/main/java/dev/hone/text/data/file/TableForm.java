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
        return form(lines, first, separators.stream().filter(separator -> isRegular(lines, first, separator))
                .findFirst().orElse(usual));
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

    /** Whether lines of a text file are a table: usual names of columns, and below them a row of as many cells. */
    static boolean isTable(List<String> lines) {
        return separators(lines).anyMatch(separator -> {
            List<String> header = cells(lines.getFirst(), separator);
            return ColumnNames.areHeader(header) && header.stream().allMatch(ColumnNames::isUsual)
                    && lines.stream().skip(1).anyMatch(line -> cells(line, separator).size() == header.size());
        });
    }
}
