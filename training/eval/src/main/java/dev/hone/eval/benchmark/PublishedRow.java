package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Restores the published form of a benchmark's row that a spreadsheet or a script has saved as a table. */
final class PublishedRow {
    private static final List<String> LETTERS = "ABCDEFGHIJ".chars().mapToObj(Character::toString).toList();
    /** Fields with a list or an object. */
    private static final List<String> NESTED = List.of("choices", "options", "endings", "mc1_targets", "mc2_targets",
            "target_scores", "instruction_id_list", "kwargs", "answers", "test_list", "test_imports");
    private static final List<String> TEXTS = List.of("question", "answer", "answerKey", "label", "subject", "category",
            "cot_content", "ctx_a", "ctx_b", "activity_label", "sentence", "option1", "option2", "goal", "sol1", "sol2",
            "passage", "input", "prompt", "title", "context", "task_id", "test", "entry_point", "canonical_solution",
            "code", "test_setup_code", "text");
    /** All fields of the benchmarks, by their names in lower case and without separators. */
    private static final Map<String, String> FIELDS = Stream.of(LETTERS, NESTED, TEXTS).flatMap(List::stream)
            .collect(Collectors.toMap(PublishedRow::bare, field -> field));
    private static final Pattern CHOICE = Pattern.compile("(?:choice|option|answer)([a-j])");

    private PublishedRow() {}

    private static String bare(String name) { return name.toLowerCase(Locale.ROOT).replaceAll("[\\s_-]", ""); }

    /** A copy of the row with the published names of its fields, and with lists and objects instead of their texts. */
    static Row of(Row row) {
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        row.fields().forEachEntry((column, value) -> {
            int dot = column.indexOf('.');
            String name = name(dot < 0 ? column : column.substring(0, dot));
            if (dot > 0 && (!fields.has(name) || fields.get(name).isObject())) { // as pandas flattens objects
                fields.withObjectProperty(name).set(column.substring(dot + 1), JsonText.unpacked(value));
            } else if (dot < 0 && (name.equals(column) || !fields.has(name))) {
                fields.set(name, NESTED.contains(name) || isArcQuestion(value) ? JsonText.unpacked(value) : value);
            }
        });
        if (fields.has("A") && fields.has("B") && !fields.has("choices") && !fields.has("options")) {
            ArrayNode choices = fields.putArray("choices");
            LETTERS.stream().takeWhile(fields::has).forEach(letter -> choices.add(fields.get(letter)));
            while (choices.size() > 4 && choices.get(choices.size() - 1).asString("").isBlank()) {
                choices.remove(choices.size() - 1);
            }
        }
        return new Row(fields, row.origin());
    }

    private static String name(String column) {
        Matcher choice = CHOICE.matcher(bare(column));
        return FIELDS.getOrDefault(choice.matches() ? choice.group(1) : bare(column), column);
    }

    private static boolean isArcQuestion(JsonNode value) {
        return value.isString() && value.stringValue().startsWith("{")
                && JsonText.unpacked(value).has("stem");
    }

    /**
     * Checks the fields that a benchmark needs.
     *
     * @throws dev.hone.text.data.file.BadRowException for a missing field, an empty question, or a text in place of a
     *         list
     */
    static void require(Row row, List<String> needed) {
        for (String field : needed) {
            JsonNode value = field.startsWith("answer") && row.fields().has(field)
                    ? row.fields().get(field) // test sets hide their answers
                    : row.required(field);
            if (NESTED.contains(field) && !value.isContainer()) {
                throw row.unexpected(field, value, "a list or an object, as JSON or in Python's syntax");
            }
        }
        JsonNode first = row.fields().get(needed.getFirst());
        if (first.isString() && first.stringValue().isBlank()) {
            throw row.unexpected(needed.getFirst(), first, "the text of a question");
        }
    }
}
