package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.rating.BinaryLabel;
import tools.jackson.databind.JsonNode;

/** The types of the values in rows. */
public final class Cells {
    private Cells() {}

    public static boolean isText(JsonNode value) { return value.isString(); }

    /** Texts that belong together, such as the documents for a question. */
    public static boolean isTexts(JsonNode value) {
        return value.isArray() && value.valueStream().allMatch(JsonNode::isString);
    }

    /** Whether a value is a text, a list of turns, or an object with a text. */
    public static boolean isSpeech(JsonNode value) {
        return value.isString() || TurnReader.isDialogue(value) || AnswerText.key(value).isPresent()
                || isTexts(value) && value.size() <= 1;
    }

    /** A list of turns, with or without role names. */
    public static boolean isDialogue(JsonNode value) {
        return TurnReader.isDialogue(value) || isTexts(value) && value.size() > 1;
    }

    /** A possible prompt. Texts without role names alternate between user and assistant. */
    public static boolean isPrompt(JsonNode value) { return isSpeech(value) || isTexts(value); }

    /** Several answers; can be JSON text in a cell. */
    public static boolean isList(JsonNode value) {
        return value.isArray() || value.isString() && value.stringValue().stripLeading().startsWith("[");
    }

    /** A number or truth value; can be text or a list with one element. */
    public static boolean isNumber(JsonNode found) {
        JsonNode value = BinaryLabel.single(found);
        if (value.isNumber() || value.isBoolean()) { return true; }
        return value.isString() && TryParse.number(value.stringValue().strip()).filter(Double::isFinite).isPresent();
    }

    /** A list of numbers; can be JSON text in a cell. */
    public static boolean isNumbers(JsonNode value) {
        return value.isArray()
                ? value.valueStream().allMatch(Cells::isNumber)
                : value.isString() && value.stringValue().matches("\\s*\\[[^\\[{\"]*]\\s*");
    }

    /** The index of the answer that a cell names by its index, its text or its letter; -1 for other cells. */
    public static int place(JsonNode cell, List<JsonNode> list) {
        String text = AnswerText.of(cell).asString("").strip();
        if (text.matches("\\d{1,9}(\\.0)?")) { return (int) Double.parseDouble(text); }
        int equal = list.stream().map(answer -> AnswerText.of(answer).asString("").strip()).toList().indexOf(text);
        if (equal >= 0 && !text.isEmpty()) { return equal; }
        String letter = ColumnNames.normal(text).replaceFirst("^(model|answer|response)_", "");
        return letter.matches("[a-z]") ? letter.charAt(0) - 'a' : -1;
    }
}
