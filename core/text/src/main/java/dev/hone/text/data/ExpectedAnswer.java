package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import dev.hone.text.template.ReplyFormat;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The rule that finds the expected answer of a prompt, for rewards and evaluations. The first of these counts:
 * <ol>
 * <li>the column that the user has named
 * <li>a column with a usual name, such as {@code answer}, {@code reference}, {@code output} or {@code chosen}
 * <li>the last reply of a dialogue
 * <li>the answer with the highest score in a list
 * </ol>
 * The reasoning before an answer is not a part of it.
 */
public final class ExpectedAnswer {
    /** The name under which rewards get the expected answer. */
    public static final String FACT = "answer";

    private static final List<String> COLUMNS = Stream.of(
            List.of(FACT, "answers", "expected", "reference", "completion", "references", "response", "output",
                    "solution", "target", "expected_answer", "expected_output", "correct_answer", "ground_truth"),
            Part.COMPLETION.names(),
            List.of("chosen", "preferred_output", "chosen_response", "assistant", "bot", "tgt"))
            .flatMap(List::stream).distinct().toList();
    /** The place of the answer in the data sets of verl. */
    private static final String NESTED = "reward_model.ground_truth";
    private static final Pattern BESIDE_TEXT = Pattern.compile("text|id|answer_\\w+");

    private final Row row;
    private final Schema schema;
    private final String question;
    /** The columns outside the prompt, by their normalised and translated names. */
    private final Map<String, String> columns = new HashMap<>();

    /** @param question the last message of the prompt */
    ExpectedAnswer(Row row, Schema schema, String question) {
        this.row = row;
        this.schema = schema;
        this.question = question.strip();
        List<String> others = row.fields().propertyNames().stream().filter(name -> !schema.prompt().contains(name))
                .toList();
        others.forEach(column -> columns.putIfAbsent(ColumnNames.normal(column), column));
        others.forEach(column -> columns.putIfAbsent(Part.english(column), column));
    }

    /**
     * The expected answer as text; lists and objects are JSON. Empty if the row has no answer.
     *
     * @param reply the reply that ended the prompt's column; can be empty
     */
    String find(String reply) {
        Optional<String> named = schema.column("completion");
        if (named.isPresent()) { return in(named.get()); }
        return Stream.<Supplier<String>>of(() -> first(COLUMNS), () -> text(Columns.value(row.fields(), NESTED)),
                () -> withoutReasoning(reply), this::lastReply, this::best)
                .map(Supplier::get).filter(text -> !text.isBlank()).findFirst().orElse("");
    }

    private Stream<String> named(List<String> names) {
        return names.stream().map(columns::get).filter(Objects::nonNull);
    }

    private String first(List<String> names) {
        return named(names).map(this::in).filter(text -> !text.isBlank()).findFirst().orElse("");
    }

    private String in(String column) {
        JsonNode value = parsed(column);
        if (TurnReader.endsWithReply(value) && isTurns(value)) { return reply(value, column); }
        if (Part.ANSWERS.isNamed(column) && !best().isEmpty()) { return best(); }
        if (!value.isString()) { return value.isArray() && value.isEmpty() && !column.equals(FACT) ? "" : text(value); }
        return withoutReasoning(Part.CHOSEN.isNamed(column) ? afterPrompt(value.stringValue()) : value.stringValue());
    }

    /** Only turns with roles count here: other lists are alternatives, or the answer itself. */
    private static boolean isTurns(JsonNode value) { return TurnReader.isTurnRow(value.path(0)); }

    /** The value of a column. A text can have lists and objects as JSON or in Python's syntax. */
    private JsonNode parsed(String column) {
        JsonNode value = row.fields().path(column);
        if (!value.isString()) { return value; }
        return JsonText.container(value.stringValue()).filter(inner -> isTurns(inner) || alternatives(inner)
                .filter(texts -> !inner.path(0).isNumber()).isPresent()).orElse(value);
    }

    /** The answer in a text that can begin with its prompt, as in preference pairs. */
    private String afterPrompt(String text) {
        return DialogueFormat.turns(text).map(turns -> turns.getLast().content())
                .orElseGet(() -> question.contains(" ") && text.strip().startsWith(question)
                        ? text.strip().substring(question.length()).strip()
                        : text);
    }

    private String lastReply() {
        return named(Part.MESSAGES.names()).filter(column -> isTurns(parsed(column)))
                .map(column -> reply(parsed(column), column)).findFirst().orElse("");
    }

    private String reply(JsonNode turns, String column) {
        try {
            Message last = new TurnReader(row).read(turns, column).getLast();
            return last.role() == Role.ASSISTANT ? withoutReasoning(last.content()) : "";
        } catch (BadRowException unusual) { // the prompt is usable, and not every reward needs an answer
            return "";
        }
    }

    private String best() {
        JsonNode answers = list(Part.ANSWERS);
        JsonNode scores = list(Part.SCORES);
        if (scores.size() != answers.size() || !scores.valueStream().allMatch(JsonNode::isNumber)) { return ""; }
        return IntStream.range(0, scores.size()).boxed()
                .max(Comparator.comparingDouble(i -> scores.path(i).doubleValue()))
                .map(i -> text(AnswerText.of(answers.path(i)))).orElse("");
    }

    private JsonNode list(Part part) {
        return named(part.names()).map(column -> JsonText.unpacked(row.fields().path(column)))
                .filter(JsonNode::isArray).findFirst().orElseGet(JsonText.MAPPER::createArrayNode);
    }

    private static String withoutReasoning(String reply) { return ReplyFormat.DEFAULT.read(reply).answer(); }

    private static String text(JsonNode value) {
        return value.isMissingNode() || value.isNull()
                ? ""
                : value.isString() ? withoutReasoning(value.stringValue()) : value.toString();
    }

    /**
     * The accepted answers in a value: the entries of a JSON list, or the texts in the objects of SQuAD, TriviaQA and
     * ToTTo. Any other value is a single answer.
     */
    public static List<String> texts(String value) {
        String start = value.stripLeading();
        if (!start.startsWith("[") && !start.startsWith("{")) { return List.of(value); }
        try {
            return alternatives(JsonText.MAPPER.readTree(value)).orElse(List.of(value));
        } catch (JacksonException plain) { // an answer that begins with a bracket
            return List.of(value);
        }
    }

    private static Optional<List<String>> alternatives(JsonNode value) {
        if (value.path("value").isString() && Cells.isTexts(value.path("aliases"))) {
            return Optional.of(Stream.concat(Stream.of(value.path("value")), value.path("aliases").valueStream())
                    .map(JsonNode::stringValue).distinct().toList());
        }
        JsonNode inner = inner(value);
        if (value.isObject() && inner.isString() && value.size() > 1) { return Optional.of(List.of(inner.asString())); }
        boolean texts = inner.isArray() && (value.isObject() || !inner.isEmpty())
                && inner.valueStream().map(ExpectedAnswer::inner).allMatch(each -> each.isString() || each.isNumber());
        return texts
                ? Optional.of(inner.valueStream().map(each -> inner(each).asString()).toList())
                : Optional.empty();
    }

    /** The text of an object that only describes an answer. Other objects are answers themselves. */
    private static JsonNode inner(JsonNode value) {
        if (value.has("final_sentence")) { return value.path("final_sentence"); }
        return value.has("text") && value.propertyNames().stream().allMatch(BESIDE_TEXT.asMatchPredicate())
                ? value.path("text")
                : value;
    }
}
