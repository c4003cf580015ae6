package dev.hone.text.template;

import module java.base;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A syntax of values in tool calls: strict JSON, or Python's literals with the variations of chat templates. The latter
 * include keyword arguments, {@code (a="x", b=[1, None])}, and bare keys, {@code {a:<|"|>x<|"|>}}.
 *
 * @param quote a mark around strings without escapes; empty if there is none
 * @param raw whether the template puts quotes around a string argument without escaping its text
 */
record Literals(boolean json, String quote, boolean raw) {
    static final Literals JSON = new Literals(true, "", false);
    static final Literals PYTHON = new Literals(false, "", false);

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();
    private static final Pattern KEY = Pattern.compile("[^:=,(){}\\[\\]\\n]++");
    private static final Pattern WORD = Pattern.compile("True|true|False|false|None|null");
    private static final Pattern NUMBER = Pattern
            .compile("[+-]?+(?:\\d{1,400}+\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?+\\d++)?+");
    /** What follows the last quote of a string without escapes: the next argument, the next call, or the end. */
    private static final Pattern AFTER_RAW = Pattern
            .compile(",\\s*+[\\p{L}_][\\p{L}\\p{N}_.-]*+=|\\)\\s*+(?:,\\s*+[\\w./-]++\\(|]?+\\s*+(?:<|$))");
    private static final int DEPTH = 50;

    /** @param end the position after the value */
    record Value(@Nullable Object value, int end) {}

    /** The value at a position; empty if there is a syntax error. */
    Optional<Value> read(String text, int from) {
        try {
            if (json) { return readJson(text, from); }
            Scanner scanner = new Scanner(text, from);
            return Optional.of(new Value(scanner.value(), scanner.at));
        } catch (JacksonException | SyntaxException mistake) {
            return Optional.empty();
        }
    }

    /** The value of a whole text; empty for null and for a syntax error. */
    Optional<Object> whole(String text) {
        return read(text, 0).filter(read -> Marks.afterSpaces(text, read.end) == text.length()).map(Value::value);
    }

    /** Like {@link #read}, but round brackets contain keyword arguments. */
    Optional<Value> arguments(String text, int from) {
        Scanner scanner = new Scanner(text, from);
        if (json || !scanner.take("(")) { return read(text, from); }
        try {
            return Optional.of(new Value(scanner.members("=", ")"), scanner.at));
        } catch (SyntaxException mistake) {
            return Optional.empty();
        }
    }

    private static Optional<Value> readJson(String text, int from) {
        String rest = text.substring(from);
        try (JsonParser parser = MAPPER.createParser(rest.toCharArray())) {
            if (parser.nextToken() == null) { return Optional.empty(); }
            Object value = MAPPER.readValue(parser, Object.class);
            long end = Math.min(rest.length(), parser.currentLocation().getCharOffset());
            return Optional.of(new Value(value, from + (int) end));
        }
    }

    private static final class SyntaxException extends RuntimeException {
        SyntaxException() { super(null, null, false, false); }
    }

    private final class Scanner {
        private final String text;
        private int at;
        private int depth;

        Scanner(String text, int from) {
            this.text = text;
            this.at = from;
        }

        private boolean peek(String mark) {
            at = Marks.afterSpaces(text, at);
            return !mark.isEmpty() && text.startsWith(mark, at);
        }

        private boolean take(String mark) {
            boolean there = peek(mark);
            if (there) { at += mark.length(); }
            return there;
        }

        private Optional<String> take(Pattern pattern) {
            Matcher found = pattern.matcher(text).region(Marks.afterSpaces(text, at), text.length());
            if (!found.lookingAt()) { return Optional.empty(); }
            at = found.end();
            return Optional.of(found.group());
        }

        private Map<String, @Nullable Object> members(String between, String end) {
            Map<String, @Nullable Object> members = new LinkedHashMap<>();
            while (!take(end)) {
                String key = peek("'") || peek("\"") || peek(quote)
                        ? String.valueOf(value())
                        : take(KEY).orElseThrow(SyntaxException::new).strip();
                if (!take(between)) { throw new SyntaxException(); }
                members.put(key, raw && depth == 0 && (peek("'") || peek("\"")) ? unescaped() : value());
                if (!take(",") && !peek(end)) { throw new SyntaxException(); }
            }
            return members;
        }

        private @Nullable Object value() {
            if (++depth > DEPTH) { throw new SyntaxException(); }
            try {
                if (take(quote)) { return untilQuote(); }
                if (peek("'") || peek("\"")) { return escaped(); }
                if (take("[")) { return items("]"); }
                if (take("(")) { return items(")"); }
                if (take("{")) { return members(":", "}"); }
                Optional<String> number = take(NUMBER);
                if (number.isPresent()) { return number(number.get()); }
                String word = take(WORD).orElseThrow(SyntaxException::new);
                return word.equals("None") || word.equals("null") ? null : Boolean.valueOf(word);
            } finally {
                depth--;
            }
        }

        /** Numbers get the same classes as in JSON. */
        private static Object number(String digits) {
            if (!digits.matches("[+-]?\\d+")) { return Double.valueOf(digits); }
            BigInteger whole = new BigInteger(digits);
            if (whole.bitLength() < Integer.SIZE) { return whole.intValue(); }
            return whole.bitLength() < Long.SIZE ? (Object) whole.longValue() : whole;
        }

        private List<@Nullable Object> items(String end) {
            List<@Nullable Object> items = new ArrayList<>();
            while (!take(end)) {
                items.add(value());
                if (!take(",") && !peek(end)) { throw new SyntaxException(); }
            }
            return items;
        }

        private String untilQuote() {
            int end = text.indexOf(quote, at);
            if (end < 0) { throw new SyntaxException(); }
            String value = text.substring(at, end);
            at = end + quote.length();
            return value;
        }

        private String unescaped() {
            char mark = text.charAt(at++);
            for (int end = text.indexOf(mark, at); end >= 0; end = text.indexOf(mark, end + 1)) {
                if (AFTER_RAW.matcher(text).region(end + 1, text.length()).lookingAt()) {
                    String value = text.substring(at, end);
                    at = end + 1;
                    return value;
                }
            }
            throw new SyntaxException();
        }

        private String escaped() {
            char mark = text.charAt(at++);
            StringBuilder value = new StringBuilder();
            while (at < text.length()) {
                char next = text.charAt(at++);
                if (next == mark) { return value.toString(); }
                if (next == '\\' && at < text.length()) {
                    escape(text.charAt(at++), value);
                } else {
                    value.append(next);
                }
            }
            throw new SyntaxException();
        }

        private void escape(char letter, StringBuilder value) {
            switch (letter) {
                case 'n' -> value.append('\n');
                case 't' -> value.append('\t');
                case 'r' -> value.append('\r');
                case 'b' -> value.append('\b');
                case 'f' -> value.append('\f');
                case 'x' -> value.appendCodePoint(codePoint(2));
                case 'u' -> value.appendCodePoint(codePoint(4));
                case 'U' -> value.appendCodePoint(codePoint(8));
                case '\\', '\'', '"' -> value.append(letter);
                default -> value.append('\\').append(letter);
            }
        }

        private int codePoint(int digits) {
            String hex = text.substring(at, Math.min(text.length(), at + digits));
            if (hex.length() < digits || !hex.chars().allMatch(HexFormat::isHexDigit)
                    || !Character.isValidCodePoint(HexFormat.fromHexDigits(hex))) {
                throw new SyntaxException();
            }
            at += digits;
            return HexFormat.fromHexDigits(hex);
        }
    }
}
