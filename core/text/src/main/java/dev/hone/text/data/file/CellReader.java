package dev.hone.text.data.file;

import module java.base;
import org.jspecify.annotations.Nullable;

/** Splits the lines of a table into cells. */
final class CellReader {
    private static final int LONGEST = 1 << 26;

    /** How a cell with a separator, quote or line break is written. */
    enum Quotes {
        /** In quotes, with quotes inside doubled (RFC 4180). */
        DOUBLED,
        /** In quotes, with a backslash before quotes inside, as MySQL and Spark write them. */
        BACKSLASH,
        /**
         * By a backslash before separators, line breaks and backslashes, or {@code \\n} and {@code \\t}: PostgreSQL and
         * MySQL without quotes.
         */
        ESCAPES,
        /** Not at all: quotes are text. */
        NONE
    }

    /**
     * The cells of one row.
     *
     * @param quoted which of them were in quotes
     * @param needed whether quotes protect something in one of them
     * @param problem an error in the row, or an empty text
     * @param line the line of the problem, counted from the first line of the row
     * @param isOpen whether the problem is a quote that is never closed
     */
    record Cells(List<String> texts, BitSet quoted, boolean needed, String problem, int line, boolean isOpen) {
        /** Whether there is a cell for each column, and no other text. */
        boolean fits(int columns) {
            return texts.size() >= columns && texts.stream().skip(columns).allMatch(String::isBlank);
        }

        boolean areEmpty() { return texts.stream().allMatch(String::isBlank); }

        /** The cells that were in quotes, or the others. */
        Stream<String> texts(boolean inQuotes) {
            return IntStream.range(0, texts.size()).filter(i -> quoted.get(i) == inQuotes).mapToObj(texts::get);
        }
    }

    private final char separator;
    private final Quotes quotes;
    private final boolean spaced;
    private String line = "";
    private int at;
    private int lines;
    private boolean needed;
    private String problem = "";
    private int problemLine;
    private boolean isOpen;

    /** @param spaced whether a blank follows each separator */
    CellReader(char separator, Quotes quotes, boolean spaced) {
        this.separator = separator;
        this.quotes = quotes;
        this.spaced = spaced;
    }

    /**
     * The cells of a row.
     *
     * @param more returns the next line, or null at the end; needed for line breaks inside cells
     */
    Cells read(String first, Supplier<@Nullable String> more) {
        List<String> texts = new ArrayList<>();
        BitSet quoted = new BitSet();
        line = first;
        at = 0;
        lines = 0;
        needed = false;
        problem = "";
        problemLine = 0;
        isOpen = false;
        while (at <= line.length() && problem.isEmpty()) {
            if (spaced && !texts.isEmpty() && line.startsWith(" ", at)) { at++; }
            if ((quotes == Quotes.DOUBLED || quotes == Quotes.BACKSLASH) && line.startsWith("\"", at)) {
                quoted.set(texts.size());
                texts.add(quoted(more));
            } else {
                texts.add(bare(more));
            }
        }
        return new Cells(texts, quoted, needed, problem, problemLine, isOpen);
    }

    private String bare(Supplier<@Nullable String> more) {
        if ((quotes == Quotes.BACKSLASH || quotes == Quotes.ESCAPES) && line.indexOf('\\', at) >= 0) {
            return escaped(more);
        }
        int end = line.indexOf(separator, at);
        String cell = line.substring(at, end < 0 ? line.length() : end);
        at += cell.length() + 1;
        return cell;
    }

    private String escaped(Supplier<@Nullable String> more) {
        StringBuilder cell = new StringBuilder();
        while (at < line.length() && line.charAt(at) != separator) {
            int letter = quotes == Quotes.ESCAPES && line.charAt(at) == '\\' && at + 1 < line.length()
                    ? "ntr".indexOf(line.charAt(at + 1))
                    : -1;
            if (letter >= 0) {
                cell.append("\n\t\r".charAt(letter));
                at += 2;
            } else if (quotes == Quotes.ESCAPES && line.startsWith("\\", at) && at + 1 == line.length()) {
                String next = more.get();
                cell.append('\n');
                line = next == null ? "" : next;
                lines++;
                at = 0;
            } else {
                at += isEscape() ? 1 : 0;
                cell.append(line.charAt(at++));
            }
        }
        at++;
        return cell.toString();
    }

    private boolean isEscape() {
        return (quotes == Quotes.BACKSLASH || quotes == Quotes.ESCAPES) && line.charAt(at) == '\\'
                && at + 1 < line.length()
                && (line.charAt(at + 1) == '"' || line.charAt(at + 1) == '\\' || line.charAt(at + 1) == separator);
    }

    /** Reads from an opening quote up to and past the separator after the closing one, perhaps some lines below. */
    private String quoted(Supplier<@Nullable String> more) {
        int opened = lines;
        StringBuilder cell = new StringBuilder();
        at++;
        while (true) {
            if (at >= line.length()) {
                String next = cell.length() > LONGEST ? null : more.get();
                if (next == null) {
                    problem = "a quoted cell starts here and is never closed; close the quote, and double every quote inside a cell";
                    problemLine = opened;
                    isOpen = true;
                    at = line.length() + 1;
                    return cell.toString();
                }
                cell.append('\n');
                needed = true;
                line = next;
                lines++;
                at = 0;
            } else if (quotes == Quotes.BACKSLASH && line.startsWith("\\", at) && at + 1 == line.length()) {
                at++; // MySQL marks the line breaks inside a cell
            } else if (isEscape()) {
                cell.append(line.charAt(at + 1));
                needed = true;
                at += 2;
            } else if (line.charAt(at) != '"') {
                int end = plainEnd();
                needed = needed || line.substring(at, end).indexOf(separator) >= 0;
                cell.append(line, at, end);
                at = end;
            } else if (line.startsWith("\"\"", at)) {
                cell.append('"');
                needed = true;
                at += 2;
            } else {
                at++;
                close();
                return cell.toString();
            }
        }
    }

    /** The end of the text before the next quote or escape in a quoted cell. */
    private int plainEnd() {
        int end = line.indexOf('"', at + 1);
        int escape = quotes == Quotes.BACKSLASH ? line.indexOf('\\', at + 1) : -1;
        end = end < 0 ? line.length() : end;
        return escape < 0 ? end : Math.min(end, escape);
    }

    /** Checks that only blanks follow a closing quote, up to the next separator or the end of the line. */
    private void close() {
        int end = line.indexOf(separator, at);
        end = end < 0 ? line.length() : end;
        if (!line.substring(at, end).isBlank()) {
            problemLine = lines;
            problem = "text follows the closing quote of a cell: " + shortened(line.substring(at, end))
                    + "; double every quote inside a cell, and put the whole cell in quotes";
        }
        at = end + 1;
    }

    static String shortened(String text) { return text.length() <= 60 ? text : text.substring(0, 57) + "…"; }
}
