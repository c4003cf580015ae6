package dev.hone.text.data;

import module java.base;
import dev.hone.text.data.file.ColumnNames;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** Reads answers and questions that are objects with further fields: {@code {"response": "…", "model": "…"}}. */
public final class AnswerText {
    private static final List<String> KEYS = Stream
            .of(List.of("text", "full_text"), Part.COMPLETION.names(), List.of("content", "generation", "post"),
                    Part.QUESTION.names())
            .flatMap(List::stream).distinct().toList();

    private AnswerText() {}

    /** The name of the field with the text; empty for messages and other values. */
    public static Optional<String> key(JsonNode value) {
        return value.isObject() && !value.has("role") && !value.has("from")
                ? KEYS.stream().filter(name -> isText(value.path(name))).findFirst()
                : Optional.empty();
    }

    /** Answers in SQuAD are lists of equivalent texts. */
    private static boolean isText(JsonNode value) {
        return value.isString() || !value.isEmpty() && Cells.isTexts(value);
    }

    /** The name of the field with a number for the answer. */
    public static Optional<String> number(JsonNode value, Part part) {
        return value.isObject()
                ? value.propertyNames().stream().filter(part::isNamed).filter(name -> Cells.isNumber(value.path(name)))
                        .min(Comparator.comparingInt(name -> part.names().indexOf(ColumnNames.normal(name))))
                : Optional.empty();
    }

    /** A finite number or a truth value as its text, as a table has it; other values do not change. */
    public static JsonNode written(JsonNode value) {
        boolean number = value.isIntegralNumber() || value.isNumber() && Double.isFinite(value.doubleValue());
        if (!number && !value.isBoolean()) { return value; }
        return StringNode.valueOf(number ? value.decimalValue().toPlainString() : value.toString());
    }

    /** The text in an object, or the value itself. */
    static JsonNode of(JsonNode value) {
        JsonNode inner = key(value).map(value::path).orElse(value);
        return Cells.isTexts(inner) && !inner.isEmpty() && (inner != value || inner.size() == 1)
                ? inner.path(0)
                : inner;
    }
}
