package dev.hone.text.data.file;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads lists and dictionaries in Python's syntax, {@code [{'role': 'user', 'content': "It's me"}]}. pandas writes nested
 * values like this into CSV; NumPy leaves out the commas between elements.
 */
final class PythonText {
    private static final int DEEPEST = 100;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Pattern WORD = Pattern.compile("[-+.\\w]+");
    private static final Pattern ARRAY = Pattern.compile("array\\(");
    private static final Pattern ARRAY_END = Pattern.compile("(\\s*,\\s*dtype=\\w+)?\\s*\\)");
    private static final Pattern ESCAPE = Pattern
            .compile("\\\\(?:x(\\p{XDigit}{2})|u(\\p{XDigit}{4})|U(\\p{XDigit}{8})|([\\\\'\"abfnrtv\n]))");
    private static final String ESCAPES = "\\'\"abfnrtv\n";
    private static final List<String> ESCAPED = List.of("\\", "'", "\"", "\u0007", "\b", "\f", "\n", "\r", "\t",
            "\u000B", "");

    private final String text;
    private int at;
    private int depth;

    private PythonText(String text) { this.text = text; }

    /** The value of a text in Python's syntax, else empty. */
    static Optional<JsonNode> read(String text) {
        PythonText reader = new PythonText(text.strip());
        try {
            JsonNode value = reader.value();
            return reader.at == reader.text.length() ? Optional.of(value) : Optional.empty();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty(); // the caller reports an error
        }
    }

    private JsonNode value() {
        if (++depth > DEEPEST) { throw new IllegalArgumentException("nested too deeply"); }
        char first = text.charAt(at);
        JsonNode value = switch (first) {
            case '[', '(' -> list(first == '[' ? ']' : ')');
            case '{' -> dictionary();
            case '\'', '"' -> NODES.stringNode(string(first));
            default -> take(ARRAY) ? array() : word();
        };
        depth--;
        return value;
    }

    private ArrayNode list(char end) {
        ArrayNode list = NODES.arrayNode();
        for (at++; next() != end; separate()) { list.add(value()); }
        at++;
        return list;
    }

    private ObjectNode dictionary() {
        ObjectNode fields = NODES.objectNode();
        at++;
        while (next() != '}') {
            if (!fields.isEmpty()) {
                require(',');
                if (next() == '}') { break; }
            }
            String name = string(next());
            next();
            require(':');
            next();
            fields.set(name, value());
        }
        at++;
        return fields;
    }

    private void require(char sign) {
        if (text.charAt(at++) != sign) { throw new IllegalArgumentException("no " + sign); }
    }

    private JsonNode array() {
        next();
        JsonNode list = value();
        if (!take(ARRAY_END)) { throw new IllegalArgumentException("an array without an end"); }
        return list;
    }

    /** Skips blanks and returns the next character. */
    private char next() {
        while (Character.isWhitespace(text.charAt(at))) { at++; }
        return text.charAt(at);
    }

    private void separate() { at += next() == ',' ? 1 : 0; }

    private boolean take(Pattern pattern) {
        Matcher found = pattern.matcher(text).region(at, text.length());
        if (!found.lookingAt()) { return false; }
        at = found.end();
        return true;
    }

    private JsonNode word() {
        int from = at;
        if (!take(WORD)) { throw new IllegalArgumentException("no value"); }
        String word = text.substring(from, at);
        return switch (word) {
            case "None", "nan" -> NODES.nullNode();
            case "True", "False" -> NODES.booleanNode(word.equals("True"));
            default -> word.matches("-?\\d{1,18}")
                    ? NODES.numberNode(Long.parseLong(word))
                    : NODES.numberNode(Double.parseDouble(word));
        };
    }

    private String string(char quote) {
        if (quote != '\'' && quote != '"') { throw new IllegalArgumentException("no string"); }
        StringBuilder string = new StringBuilder();
        for (at++; text.charAt(at) != quote;) {
            Matcher escape = ESCAPE.matcher(text).region(at, text.length());
            if (text.charAt(at) != '\\' || !escape.lookingAt()) {
                string.append(text.charAt(at++));
                continue;
            }
            at = escape.end();
            Optional<String> code = IntStream.rangeClosed(1, 3).mapToObj(escape::group).filter(Objects::nonNull)
                    .findFirst();
            string.append(code.map(hex -> Character.toString(Integer.parseInt(hex, 16)))
                    .orElseGet(() -> ESCAPED.get(ESCAPES.indexOf(escape.group(4)))));
        }
        at++;
        return string.toString();
    }
}
