package dev.hone.text.data.file;

import module java.base;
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

    /** The JSON values in a text. */
    private enum Found {
        ONE, SEVERAL, BEGINNING, DAMAGE
    }

    /**
     * Detects the form from the beginning of a file.
     *
     * @param head the first characters
     * @param usual the form that fits the ending of the file name
     */
    static JsonForm of(String head, JsonForm usual) {
        List<String> lines = head.lines().map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("//")).limit(2).toList();
        String first = lines.isEmpty() ? "" : lines.getFirst().replaceFirst(",$", "");
        if (!first.startsWith("{") && !first.startsWith("[")
                || usual == NONE && !isOfObjects(head.replaceFirst("^(\\s*//.*\\R)+", ""))) {
            return usual;
        }
        boolean list = first.startsWith("[");
        return switch (found(first)) {
            case ONE -> lines.size() > 1
                    ? lines.getLast().startsWith(first.substring(0, 1)) ? LINES : usual
                    : list && !isOfObjects(first) ? usual : DOCUMENT;
            case SEVERAL -> DOCUMENT;
            case BEGINNING -> lines.size() == 1
                    ? usual == NONE ? LINES : usual // a first line longer than the head
                    : list || found(head) != Found.DAMAGE ? DOCUMENT : usual; // else a damaged row
            case DAMAGE -> usual;
        };
    }

    /** Whether the first value is an object, or a list that begins with one. */
    private static boolean isOfObjects(String text) {
        return text.strip().matches("(?s)(\\[\\s*)?\\{.*");
    }

    private static Found found(String text) {
        try (JsonParser parser = JsonText.MAPPER.createParser(text)) {
            parser.nextToken();
            parser.skipChildren();
            return parser.nextToken() == null ? Found.ONE : Found.SEVERAL;
        } catch (UnexpectedEndOfInputException e) {
            return Found.BEGINNING;
        } catch (JacksonException e) {
            return Found.DAMAGE;
        }
    }
}
