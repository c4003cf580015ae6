package dev.hone.cli;

import module java.base;
import com.ibm.icu.lang.UCharacter.EastAsianWidth;
import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UProperty;

/** Lays out a table for a terminal. A cell takes one line and loses its control characters. */
public final class TextTable {
    private static final String GAP = "  ";
    private static final String CUT = "…";
    /** A column of texts keeps this width, even if the table then exceeds the line. */
    private static final int NARROWEST = 10;
    /** No terminal shows more characters of a cell. */
    private static final int LONGEST = 2000;
    /** They move the cursor, reverse the line or hide text. Joiners and the tags of flags are parts of characters. */
    private static final Pattern CONTROLS = Pattern
            .compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}&&[^\\u200c\\u200d\\x{e0020}-\\x{e007f}]]+");
    private static final Pattern GRAPHEME = Pattern.compile("\\X");
    private static final char AS_EMOJI = '\ufe0f';
    private static final int FIRST_WIDE = 0x1100;

    private TextTable() {}

    /**
     * @param rows the keys of the first one are the columns
     * @param isText whether a column is aligned left and may be cut
     * @param lineWidth the widest columns of texts are cut until the table fits it
     */
    public static List<String> lines(List<Map<String, String>> rows, Predicate<String> isText, int lineWidth) {
        if (rows.isEmpty()) { return List.of(); }
        List<String> columns = rows.stream().limit(1).flatMap(row -> row.keySet().stream()).toList();
        List<List<String>> cells = Stream
                .concat(Stream.of(columns.stream()),
                        rows.stream().map(row -> columns.stream().map(column -> row.getOrDefault(column, ""))))
                .map(row -> row.map(TextTable::plain).toList()).toList();
        int[] widths = IntStream.range(0, columns.size())
                .map(k -> cells.stream().mapToInt(row -> width(row.get(k))).max().orElseThrow()).toArray();
        for (int over = IntStream.of(widths).sum() + GAP.length() * (widths.length - 1) - lineWidth; over > 0; over--) {
            IntStream.range(0, widths.length).filter(k -> isText.test(columns.get(k)) && widths[k] > NARROWEST).boxed()
                    .max(Comparator.comparingInt(k -> widths[k])).ifPresent(k -> widths[k]--);
        }
        return cells.stream().map(row -> IntStream.range(0, widths.length).mapToObj(k -> {
            String cell = cut(row.get(k), widths[k]);
            String blanks = " ".repeat(widths[k] - width(cell));
            return isText.test(columns.get(k)) ? cell + blanks : blanks + cell;
        }).collect(Collectors.joining(GAP)).stripTrailing()).toList();
    }

    private static String plain(String text) {
        return CONTROLS.matcher(text.length() > LONGEST ? text.substring(0, LONGEST) + CUT : text).replaceAll(" ")
                .strip();
    }

    private static String cut(String text, int width) {
        if (width(text) <= width) { return text; }
        Matcher graphemes = GRAPHEME.matcher(text);
        int room = width - 1;
        while (room >= 0 && graphemes.find()) { room -= graphemeWidth(graphemes.group()); }
        return text.substring(0, graphemes.start()) + CUT;
    }

    /** The number of a terminal's columns that a text takes. */
    private static int width(String text) {
        return GRAPHEME.matcher(text).results().mapToInt(grapheme -> graphemeWidth(grapheme.group())).sum();
    }

    private static int graphemeWidth(String grapheme) {
        int first = grapheme.codePointAt(0);
        boolean emoji = Character.isEmojiPresentation(first)
                || Character.isEmoji(first) && grapheme.indexOf(AS_EMOJI) > 0;
        return emoji || isWide(first) ? 2 : (int) grapheme.codePoints().filter(TextTable::takesRoom).count();
    }

    private static boolean isWide(int point) {
        if (point < FIRST_WIDE) { return false; }
        int width = UCharacter.getIntPropertyValue(point, UProperty.EAST_ASIAN_WIDTH);
        return width == EastAsianWidth.WIDE || width == EastAsianWidth.FULLWIDTH;
    }

    private static boolean takesRoom(int point) {
        int type = Character.getType(point);
        return type != Character.NON_SPACING_MARK && type != Character.ENCLOSING_MARK && type != Character.FORMAT;
    }
}
