package dev.hone.text.data.file;

import module java.base;
import dev.hone.config.io.JsonLimits;
import dev.hone.config.io.TryParse;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The JSON dialect of data files: strict, except for characters that do not change a value. */
public final class JsonText {
    public static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_JAVA_COMMENTS,
                    JsonReadFeature.ALLOW_RS_CONTROL_CHAR) // these change no value
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS) // Python writes NaN; fields that require a number reject it
            .build();

    private JsonText() {}

    /** The error that Jackson found, with its column if known. */
    static String problem(JacksonException e) {
        if (e instanceof StreamConstraintsException) { return "JSON with " + JsonLimits.describe(e); }
        String column = e.getLocation() == null || e.getLocation().getColumnNr() < 1
                ? ""
                : " at column " + e.getLocation().getColumnNr();
        String message = String.valueOf(e.getOriginalMessage())
                .replaceAll("\\s*\\(start marker at .*\\)|\\s+at \\[Source.*]| for `ObjectNode`.*", "");
        return "not valid JSON" + column + " (" + message + ")";
    }

    /** The list or object in a text, in the syntax of JSON or Python; empty for other texts. */
    public static Optional<JsonNode> container(String text) {
        String start = text.stripLeading();
        if (!start.startsWith("[") && !start.startsWith("{")) { return Optional.empty(); }
        return TryParse.json(MAPPER, text).or(() -> PythonText.read(text));
    }

    /** The list or object that a cell has as text; other values do not change. */
    public static JsonNode unpacked(JsonNode cell) {
        return cell.isString() ? container(cell.stringValue()).orElse(cell) : cell;
    }

    /** A JSON value in Java's types: String, Number, Boolean, List, Map. */
    public static Object plain(JsonNode value) {
        return value.isNull() ? "" : MAPPER.convertValue(value, Object.class);
    }
}
