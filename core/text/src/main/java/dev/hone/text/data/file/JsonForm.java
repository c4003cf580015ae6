package dev.hone.text.data.file;

import module java.base;
import dev.hone.config.io.TryParse;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.UnexpectedEndOfInputException;

/** The division of a JSON file into values. */
enum JsonForm {
    /** The file is not JSON. */
    NONE,
    /** Each line is a value. */
    LINES,
    /** One value over any number of lines, or several one after the other. */
    DOCUMENT;

    /**
     * Detects the form from the beginning of a file.
     *
     * @param usual the form that fits the ending of the file name
     */
    static JsonForm of(String head, JsonForm usual) {
        String text = head.replaceFirst("^(\\s*//.*\\R)*+\\s*", "");
        boolean objects = text.matches("(?s)(\\[\\s*)?\\{.*");
        List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("//"))
                .limit(2).toList();
        if (!objects && (usual == NONE || !text.startsWith("["))) { return usual; }
        String first = lines.getFirst().replaceFirst(",$", "");
        if (TryParse.json(JsonText.MAPPER, first).isPresent()) {
            return lines.size() == 1
                    ? objects ? DOCUMENT : usual
                    : lines.getLast().charAt(0) == first.charAt(0) ? LINES : usual;
        }
        if (lines.size() == 1 && head.length() == TextFile.HEAD) { return usual == NONE ? LINES : usual; } // a very long line
        return isUndamaged(first) && (text.startsWith("[") || isUndamaged(text)) ? DOCUMENT : usual;
    }

    /** Whether the first value and the beginning of the next one are valid. The text may end inside them. */
    private static boolean isUndamaged(String text) {
        try (JsonParser parser = JsonText.MAPPER.createParser(text)) {
            parser.nextToken();
            parser.skipChildren().nextToken();
            return true;
        } catch (JacksonException e) {
            return e instanceof UnexpectedEndOfInputException;
        }
    }
}
