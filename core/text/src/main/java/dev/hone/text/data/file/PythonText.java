package dev.hone.text.data.file;

import module java.base;
import dev.hone.config.io.TryParse;
import tools.jackson.databind.JsonNode;

/**
 * Rewrites lists and dictionaries in Python's syntax as JSON: {@code [{'role': 'user', 'content': "It's me"}]}. pandas
 * writes nested values like this into CSV; NumPy leaves out the commas between the elements of a list.
 */
final class PythonText {
    private static final Pattern TOKEN = Pattern.compile(
            "'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|array\\(|,\\s*dtype=\\w+|[-+.\\w]+|\\S",
            Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern
            .compile("\\\\(x\\p{XDigit}{2}|u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4}|[\\\\'\"abfnrtv])");
    private static final Map<String, String> WORDS = Map.of("None", "null", "nan", "null", "True", "true", "False",
            "false");

    private PythonText() {}

    /** The value of a text in Python's syntax, else empty. */
    static Optional<JsonNode> read(String text) {
        StringBuilder json = new StringBuilder();
        Deque<String> open = new ArrayDeque<>();
        boolean afterValue = false;
        for (Matcher found = TOKEN.matcher(text); found.find();) {
            String token = found.group();
            boolean opens = token.endsWith("(") || token.equals("[") || token.equals("{");
            boolean closes = ")]}".contains(token);
            boolean separates = ",:".contains(token);
            if (token.startsWith(",") && !separates) { continue; } // the type of an array
            if (afterValue && !closes && !separates && "[".equals(open.peek())) { json.append(','); }
            if (opens) { open.push(token); }
            boolean ofArray = opens ? token.equals("array(") : closes && "array(".equals(open.poll());
            if (token.length() > 1 && "'\"".indexOf(token.charAt(0)) >= 0) {
                json.append(JsonText.MAPPER.writeValueAsString(unescaped(token.substring(1, token.length() - 1))));
            } else if (!ofArray) {
                json.append(WORDS.getOrDefault(token, token.replace('(', '[').replace(')', ']'))).append(' ');
            }
            afterValue = !opens && !separates;
        }
        return TryParse.json(JsonText.MAPPER, json.toString()).filter(value -> !value.isMissingNode());
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(escape -> Matcher.quoteReplacement(Character.toString(escape.group(1).length() > 1
                        ? Integer.parseInt(escape.group(1).substring(1), 16)
                        : "\\'\"\u0007\b\f\n\r\t\u000B".charAt("\\'\"abfnrtv".indexOf(escape.group(1))))));
    }
}
