package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.RatingNames;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The columns that the user has named; all others are detected.
 *
 * @param demonstrations columns of data without labels, by part: text, messages, or prompt and completion
 * @param parts columns of labelled data, by part: {@code chosen → better_answer}. In both maps, a prompt can have
 *         several columns, which are joined: {@code prompt → context+question}
 * @param system column with the system prompt of each row; can be empty
 */
public record Columns(Map<String, String> demonstrations, Map<String, String> parts, String system) {
    /** Parts of labelled rows whose columns can be named. */
    public static final List<String> PARTS = List.of("prompt", "system", "tools", "history", "chosen", "rejected",
            "margin", "reference", "completion", "label", "answers", "scores", "ranks", "best", "score", "prefix",
            "steps", "labels", "first", "second", "better", "safer", "first_better", "first_safer", "first_safe",
            "second_safe");
    /** Precedes the name of a column in the key of its scale, which is kept among the parts. */
    private static final String SCALE = "scale of ";

    /**
     * Columns of demonstrations; an empty name means that the column is detected. The shape follows from the names that
     * are given: {@code text}, {@code messages}, or {@code prompt} and {@code completion}.
     */
    public Columns(String text, String messages, String prompt, String completion, String system) {
        this(demonstrations(text, messages, prompt, completion), Map.of(), system);
    }

    private static Map<String, String> demonstrations(String text, String messages, String prompt, String completion) {
        if (prompt.isEmpty() != completion.isEmpty()) {
            throw new DataException("only the " + (prompt.isEmpty() ? "completion" : "prompt")
                    + " column is named: expected both prompt and completion");
        }
        if (Stream.of(text, messages, prompt).filter(name -> !name.isEmpty()).count() > 1) {
            throw new DataException("columns for several shapes are named (text: " + text + ", messages: " + messages
                    + ", prompt: " + prompt + "): name those of one shape");
        }
        Map<String, String> named = new HashMap<>(
                Map.of("text", text, "messages", messages, "prompt", prompt, "completion", completion));
        named.values().removeIf(String::isEmpty);
        return named;
    }

    /** All columns are detected. */
    public static Columns detected() { return ofParts(Map.of()); }

    /**
     * Columns of labelled data, by part: prompt, chosen, rejected, margin, completion, label, answers, scores, score, …
     */
    public static Columns ofParts(Map<String, String> parts) { return new Columns(Map.of(), parts, ""); }

    public Columns withSystem(String column) { return new Columns(demonstrations, parts, column); }

    /** Adds the values of the setting {@code rating_scale}, by column. */
    public Columns withScales(Map<String, String> scales) {
        Map<String, String> all = new TreeMap<>(parts);
        scales.forEach((column, scale) -> all.put(SCALE + column, scale));
        return new Columns(demonstrations, all, system);
    }

    Map<String, String> scales() {
        return parts.entrySet().stream().filter(part -> part.getKey().startsWith(SCALE))
                .collect(Collectors.toMap(part -> part.getKey().substring(SCALE.length()), Map.Entry::getValue));
    }

    /** The parts without the scales. */
    public Map<String, String> roles() {
        Map<String, String> roles = new LinkedHashMap<>(parts);
        roles.keySet().removeIf(part -> part.startsWith(SCALE));
        return roles;
    }

    /** Whether a column of this name would be read as a part of a preference pair or of its prompt. */
    public static boolean belongsToPair(String column) {
        return Part.english(column).matches("(.*_)?(chosen|rejected)(_.*)?") || ImageColumns.USUAL.contains(column)
                || Stream.of(Part.MESSAGES, Part.SYSTEM, Part.TOOLS, Part.HISTORY, Part.TASK, Part.MATERIAL,
                        Part.QUESTION, Part.CHOSEN, Part.REJECTED, Part.MARGIN, Part.REFERENCE)
                        .anyMatch(part -> part.isNamed(column));
    }

    /** All names that the user has given. */
    Set<String> names() {
        return Stream.of(demonstrations.values(), roles().values(), List.of(system)).flatMap(Collection::stream)
                .flatMap(name -> Stream.concat(Stream.of(name), Arrays.stream(name.split("\\+")).map(String::strip)))
                .filter(name -> !name.isEmpty()).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Adds the named judgements to a row that lacks them, because the first rated row of a log can come late. */
    void expectRatings(Row row) {
        Stream.of("label", "score", "ranks").flatMap(part -> Stream.ofNullable(parts.get(part)))
                .filter(name -> RatingNames.isJudgement(name) && !name.contains(".") && !row.fields().has(name))
                .forEach(row.fields()::putNull);
    }

    /** Adds a column to a row for each name that refers to a nested field or is spelled differently in the row. */
    static Row resolved(Row row, Collection<String> names) {
        for (String name : names) {
            if (row.fields().has(name)) { continue; }
            JsonNode value = value(row.fields(), name);
            if (!value.isMissingNode()) {
                key(row.fields().propertyNames(), name).ifPresent(row.fields()::remove);
                row.fields().set(name, value);
            }
        }
        return row;
    }

    /**
     * The value that a name refers to; a missing node if there is none. Case does not matter. A dot leads to a field of
     * an object or to an element of a list: {@code translation.de}, {@code answers.0}.
     */
    public static JsonNode value(JsonNode row, String name) {
        if (row.has(name)) { return row.path(name); }
        if (row.isArray() && name.matches("\\d{1,9}")) { return row.path(Integer.parseInt(name)); }
        Optional<String> key = key(row.propertyNames(), name);
        int dot = name.indexOf('.');
        if (key.isPresent() || dot < 0) { return row.path(key.orElse(name)); }
        return value(JsonText.unpacked(value(row, name.substring(0, dot))), name.substring(dot + 1));
    }

    /** The same as {@link #value}, for the fields of a sample. Lists and objects are JSON text. */
    public static Optional<String> text(Map<String, String> fields, String name) {
        if (fields.containsKey(name)) { return Optional.of(fields.get(name)); }
        ObjectNode row = JsonText.MAPPER.createObjectNode();
        new TreeMap<>(fields).forEach(row::put);
        return Optional.of(value(row, name)).filter(value -> !value.isMissingNode() && !value.isNull())
                .map(value -> value.isString() ? value.stringValue() : value.toString());
    }

    private static Optional<String> key(Collection<String> keys, String name) {
        String wanted = ColumnNames.normal(name);
        return keys.stream().filter(key -> ColumnNames.normal(key).equals(wanted)).findFirst();
    }
}
