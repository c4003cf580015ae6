package dev.hone.text.template;

import module java.base;

/**
 * A piece of template text around tool calls, such as {@code </function>\n</tool_call>}. It matches a reply regardless
 * of the whitespace between its tags and words. The name and the id of the probe call match any name and id.
 */
final class Marks {
    /** A tag such as {@code <tool_call>} or {@code [ARGS]}. */
    static final String TAG = "<[^<>\\n]+>|\\[/?[A-Z_]+]";
    private static final String ANY = "\\E[\\p{L}\\p{N}_.:/-]*+\\Q";
    private static final Pattern TOKEN = Pattern.compile(TAG + "|<[^<>\\s]*|\\w+|\\S");

    private final List<String> tokens;
    private final List<Pattern> patterns;

    private Marks(List<String> tokens, List<Pattern> patterns) {
        this.tokens = tokens;
        this.patterns = patterns;
    }

    static Marks of(String text) {
        List<String> tokens = TOKEN.matcher(text).results().map(MatchResult::group).toList();
        Map<String, Pattern> compiled = new HashMap<>();
        return new Marks(tokens,
                tokens.stream().map(token -> compiled.computeIfAbsent(token, Marks::pattern)).toList());
    }

    private static Pattern pattern(String token) {
        return Pattern
                .compile("\\s*+" + Pattern.quote(token).replace(CallFormats.NAME, ANY).replace(CallFormats.ID, ANY));
    }

    List<String> tokens() { return tokens; }

    boolean isEmpty() { return tokens.isEmpty(); }

    Marks slice(int from, int to) { return new Marks(tokens.subList(from, to), patterns.subList(from, to)); }

    /** The position after these marks if they stand at a position; otherwise -1. */
    int skip(String text, int from) { return skip(text, from, tokens.size()); }

    /** @param required number of tokens after which the text may end */
    int skip(String text, int from, int required) {
        int at = from;
        for (int i = 0; i < patterns.size(); i++) {
            Matcher token = patterns.get(i).matcher(text).region(at, text.length());
            if (!token.lookingAt()) {
                return i >= required && afterSpaces(text, at) == text.length() ? text.length() : -1;
            }
            at = token.end();
        }
        return at;
    }

    static int afterSpaces(CharSequence text, int from) {
        int at = from;
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) { at++; }
        return at;
    }

    /** The first position of one of these strings; -1 if there is none. */
    static int indexOfAny(StringBuilder text, List<String> strings, int from) {
        return strings.stream().mapToInt(string -> text.indexOf(string, from)).filter(at -> at >= 0).min().orElse(-1);
    }

    /** The length of a text without the longest end that is the beginning of one of these strings. */
    static int beforePrefix(StringBuilder text, List<String> strings) {
        int certain = text.length();
        for (String string : strings) {
            int from = Math.max(0, text.length() - string.length() + 1);
            while (from < certain && !string.startsWith(text.substring(from))) { from++; }
            certain = Math.min(certain, from);
        }
        return certain;
    }
}
