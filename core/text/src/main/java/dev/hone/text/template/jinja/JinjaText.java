package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.template.jinja.JinjaString.Builder;
import org.jspecify.annotations.Nullable;

/**
 * Python's string functions: indices count code points, and whitespace is that of {@code str.isspace}. Results keep the
 * sources of their characters ({@link JinjaString}).
 */
public final class JinjaText {
    private static final Pattern LINE = Pattern.compile("([^\n-\r\u001c-\u001e\u0085\u2028\u2029]*)"
            + "(\r\n|[\n-\r\u001c-\u001e\u0085\u2028\u2029]|\\z)");

    private static final String LINE_ENDS = "\n\u000b\f\r\u001c\u001d\u001e\u0085\u2028\u2029";

    private JinjaText() {}

    public static boolean isSpace(int c) {
        return (c >= 9 && c <= 13) || (c >= 28 && c <= 32) || c == 0x85 || c == 0xA0 || c == 0x1680
                || (c >= 0x2000 && c <= 0x200A) || c == 0x2028 || c == 0x2029 || c == 0x202F || c == 0x205F
                || c == 0x3000;
    }

    public static String strip(String text) { return strip(text, JinjaText::isSpace, true, true).toString(); }

    /** {@code strip}, {@code lstrip} and {@code rstrip} of the characters in a set. */
    public static CharSequence strip(CharSequence text, IntPredicate set, boolean left, boolean right) {
        int start = 0;
        int end = text.length();
        while (left && start < end && set.test(Character.codePointAt(text, start))) { start = after(text, start); }
        while (right && end > start && set.test(Character.codePointBefore(text, end))) {
            end -= Character.charCount(Character.codePointBefore(text, end));
        }
        return JinjaString.part(text, start, end);
    }

    static int length(CharSequence text) { return Character.codePointCount(text, 0, text.length()); }

    /** The index after a character. */
    static int after(CharSequence text, int index) {
        return index + Character.charCount(Character.codePointAt(text, index));
    }

    /** Compares by code points, as in Python (UTF-16 differs above U+FFFF). */
    static int compare(CharSequence left, CharSequence right) {
        return Arrays.compare(left.codePoints().toArray(), right.codePoints().toArray());
    }

    /** {@code split(separator, limit)}; at whitespace without a separator, unlimited if negative. */
    static List<Object> split(JinjaRun run, CharSequence text, @Nullable String separator, long limit) {
        List<Object> parts = new ArrayList<>();
        if (separator == null) {
            int at = space(text, 0);
            while (at < text.length()) {
                int end = at;
                while (end < text.length() && (parts.size() == limit || !isSpace(text.charAt(end)))) { end++; }
                run.steps(8);
                parts.add(JinjaString.part(text, at, end));
                at = space(text, end);
            }
            return parts;
        }
        String whole = text.toString();
        int start = 0;
        for (int next = find(whole, separator); next >= 0
                && parts.size() != limit; next = whole.indexOf(separator, start)) {
            run.steps(8);
            parts.add(JinjaString.part(text, start, next));
            start = next + separator.length();
        }
        parts.add(JinjaString.part(text, start, text.length()));
        return parts;
    }

    /** The index after whitespace. */
    static int space(CharSequence text, int at) {
        int end = at;
        while (end < text.length() && isSpace(text.charAt(end))) { end++; }
        return end;
    }

    /** {@code rsplit(separator, limit)}. */
    static List<Object> splitFromRight(JinjaRun run, CharSequence text, @Nullable String separator, long limit) {
        List<Object> parts = new ArrayList<>();
        int end = text.length();
        if (separator == null) {
            for (end = blankEnd(text, end); end > 0; end = blankEnd(text, end)) {
                int start = parts.size() == limit ? 0 : end;
                while (start > 0 && !isSpace(text.charAt(start - 1))) { start--; }
                run.steps(8);
                parts.add(JinjaString.part(text, start, end));
                end = start;
            }
            return parts.reversed();
        }
        String whole = text.toString();
        find(whole, separator);
        for (int at = end; end >= separator.length() && parts.size() != limit; end = at) {
            at = whole.lastIndexOf(separator, end - separator.length());
            if (at < 0) { break; }
            run.steps(8);
            parts.add(JinjaString.part(text, at + separator.length(), end));
        }
        parts.add(JinjaString.part(text, 0, end));
        return parts.reversed();
    }

    private static int blankEnd(CharSequence text, int before) {
        int end = before;
        while (end > 0 && isSpace(text.charAt(end - 1))) { end--; }
        return end;
    }

    private static int find(String text, String separator) {
        if (separator.isEmpty()) { throw new JinjaError("empty separator"); }
        return text.indexOf(separator);
    }

    /** {@code partition} and {@code rpartition}. */
    static Object partition(CharSequence text, String separator, boolean last) {
        int first = find(text.toString(), separator);
        int at = last ? text.toString().lastIndexOf(separator) : first;
        if (at < 0) { return last ? JinjaValue.Sequence.tuple("", "", text) : JinjaValue.Sequence.tuple(text, "", ""); }
        int end = at + separator.length();
        return JinjaValue.Sequence.tuple(JinjaString.part(text, 0, at), JinjaString.part(text, at, end),
                JinjaString.part(text, end, text.length()));
    }

    /** {@code splitlines(keepends)}. */
    static List<CharSequence> lines(JinjaRun run, CharSequence text, boolean keepEnds) {
        List<CharSequence> lines = new ArrayList<>();
        Matcher line = LINE.matcher(text.toString());
        while (line.find() && !line.group().isEmpty()) {
            run.steps(8);
            lines.add(JinjaString.part(text, line.start(), line.end(keepEnds ? 0 : 1)));
        }
        return lines;
    }

    /** {@code replace(old, by, limit)}; an empty {@code old} matches before every character and at the end. */
    static CharSequence replace(JinjaRun run, CharSequence text, String old, CharSequence by, long limit) {
        String whole = text.toString();
        Builder result = new Builder(run);
        int start = 0;
        int next = whole.indexOf(old);
        for (long left = limit; next >= 0 && left != 0; left--) {
            run.steps(1);
            result.append(text, start, next).appendInstead(text, next, by);
            start = next + old.length();
            int following = old.isEmpty() && next < whole.length() ? after(whole, next) : start;
            next = old.isEmpty() && next == whole.length() ? -1 : whole.indexOf(old, following);
        }
        return start == 0 && result.length() == 0 ? text : result.append(text, start, text.length()).build();
    }

    static CharSequence indent(JinjaRun run, CharSequence text, CharSequence indent, boolean first, boolean blank) {
        Builder result = new Builder(run);
        CharSequence whole = new Builder(run).append(text).append("\n").build();
        int at = 0;
        for (CharSequence line : lines(run, whole, true)) {
            CharSequence words = strip(line, c -> LINE_ENDS.indexOf(c) >= 0, false, true);
            boolean indented = at == 0 ? first : blank || !words.isEmpty();
            result.appendInstead(whole, Math.max(0, at - 1), at == 0 ? "" : "\n")
                    .appendInstead(whole, at, indented ? indent : "").append(words);
            at += line.length();
        }
        return result.build();
    }

    /** {@code center}, {@code ljust} and {@code rjust}: fills a text up to a width. */
    static CharSequence fill(JinjaRun run, CharSequence text, long width, String by, boolean left, boolean right) {
        if (length(by) != 1) { throw new JinjaError("The fill character must be exactly one character long"); }
        long missing = Math.max(0, width - length(text));
        // for an odd width, the additional character is on the left, as in Python
        long before = left && right ? missing / 2 + (missing & width & 1) : left ? missing : 0;
        return missing == 0
                ? text
                : new Builder(run).append(run.repeat(by, before)).append(text).append(run.repeat(by, missing - before))
                        .build();
    }

    /** {@code zfill}: adds zeros after the sign. */
    static CharSequence zeros(JinjaRun run, CharSequence text, long width) {
        int sign = !text.isEmpty() && "+-".indexOf(text.charAt(0)) >= 0 ? 1 : 0;
        return new Builder(run).append(text, 0, sign).append(run.repeat("0", width - length(text)))
                .append(text, sign, text.length()).build();
    }

    /** {@code expandtabs}. */
    static CharSequence tabs(JinjaRun run, CharSequence text, long size) {
        Builder result = new Builder(run);
        long column = 0;
        for (int i = 0; i < text.length(); i = after(text, i)) {
            char c = text.charAt(i);
            if (c == '\t') {
                long blanks = size <= 0 ? 0 : size - column % size;
                result.append(run.repeat(" ", blanks));
                column += blanks;
            } else {
                result.append(text, i, after(text, i));
                column = c == '\n' || c == '\r' ? 0 : column + 1;
            }
        }
        return result.build();
    }

    static String lower(String text) { return text.toLowerCase(Locale.ROOT); }

    static String upper(String text) { return text.toUpperCase(Locale.ROOT); }

    /** Removes differences of case. */
    static String casefold(String text) { return lower(upper(text)); }

    /** Exchanges upper and lower case. */
    static String swapcase(String text) {
        StringBuilder result = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            String letter = Character.toString(c);
            result.append(Character.isUpperCase(c) ? lower(letter) : Character.isLowerCase(c) ? upper(letter) : letter);
        });
        return result.toString();
    }

    /** Title case for the first letter ("ß" becomes "Ss"), lower case for the others. */
    static String capitalize(String text) {
        if (text.isEmpty()) { return text; }
        int head = text.offsetByCodePoints(0, 1);
        String upper = upper(text.substring(0, head));
        int large = upper.offsetByCodePoints(0, 1);
        return upper.substring(0, large) + lower(upper.substring(large) + text.substring(head));
    }

    /**
     * Title case for the first letter of each word, lower case for the others; words begin after characters that
     * satisfy a test.
     */
    static String title(String text, IntPredicate border) {
        StringBuilder result = new StringBuilder(text.length());
        int start = 0;
        for (int end = 0; end < text.length();) {
            int c = text.codePointAt(end);
            end += Character.charCount(c);
            if (border.test(c) || end == text.length()) {
                result.append(capitalize(text.substring(start, end)));
                start = end;
            }
        }
        return result.toString();
    }

    static boolean isCased(int c) {
        return Character.isUpperCase(c) || Character.isLowerCase(c) || Character.isTitleCase(c);
    }

    /** {@code istitle}: upper case only after characters without case, lower case only after letters. */
    static boolean isTitle(String text) {
        boolean cased = false;
        boolean any = false;
        for (int c : text.codePoints().toArray()) {
            boolean large = Character.isUpperCase(c) || Character.isTitleCase(c);
            if (large && cased || !large && isCased(c) && !cased) { return false; }
            cased = isCased(c);
            any |= cased;
        }
        return any;
    }

    /** {@code str.isprintable} of one character. */
    static boolean isPrintable(int c) {
        return c == ' ' || switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.SURROGATE, Character.PRIVATE_USE, Character.UNASSIGNED,
                    Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SPACE_SEPARATOR ->
                false;
            default -> true;
        };
    }
}
