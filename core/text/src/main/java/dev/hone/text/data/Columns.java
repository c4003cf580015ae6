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
 * @param meanings of the values of judgements; see {@link dev.hone.text.data.rating.Meanings}
 * @param ignored columns that get no role
 */
public record Columns(Map<String, String> demonstrations, Map<String, String> parts, String system,
        Map<String, String> meanings, List<String> ignored) {
    /** The column that lists those which new answers have inherited from their prompt. They do not judge these answers. */
    public static final String INHERITED = "inherited_columns";

    /** Parts of labelled rows whose columns can be named. */
    public static final List<String> PARTS = List.of("prompt", "system", "tools", "history", "chosen", "rejected",
            "margin", "reference", "completion", "label", "answers", "scores", "ranks", "best", "score", "prefix",
            "steps", "labels", "first", "second", "better", "safer", "first_better", "first_safer", "first_safe",
            "second_safe", "status", "conversation", "turn");
    /** The parts that judge answers. */
    public static final List<String> JUDGEMENTS = List.of("label", "score", "scores", "ranks", "best", "better");
    /** The parts that rows of any shape can have. */
    private static final List<String> FURTHER = List.of("status", "conversation", "turn");
    /** Precedes the name of a column in the key of its scale, which is kept among the parts. */
    private static final String SCALE = "scale of ";

    /**
     * The columns in the settings. An empty name means that the column is detected.
     *
     * @param roles the setting {@code columns}; its prompt and completion precede the other ones
     */
    public static Columns of(String text, String messages, String prompt, String completion,
            Map<String, String> roles) {
        Map<String, String> parts = new TreeMap<>(Map.of("prompt", prompt, "completion", completion));
        parts.values().removeIf(String::isEmpty);
        parts.putAll(roles);
        String system = Objects.requireNonNullElse(parts.remove("system"), "");
        Map<String, String> demonstrations = new TreeMap<>(Map.of("text", text, "messages", messages, "prompt",
                parts.getOrDefault("prompt", ""), "completion", parts.getOrDefault("completion", "")));
        demonstrations.values().removeIf(String::isEmpty);
        if (Stream.of("text", "messages", "prompt").filter(demonstrations::containsKey).count() > 1) {
            throw new DataException("columns for several shapes are named (text: " + text + ", messages: " + messages
                    + ", prompt: " + demonstrations.getOrDefault("prompt", "") + "): name those of one shape");
        }
        return new Columns(demonstrations, parts, system, Map.of(), List.of());
    }

    /** All columns are detected. */
    public static Columns detected() { return ofParts(Map.of()); }

    /**
     * Columns of labelled data, by part: prompt, chosen, rejected, margin, completion, label, answers, scores, score, …
     */
    public static Columns ofParts(Map<String, String> parts) {
        return new Columns(Map.of(), parts, "", Map.of(), List.of());
    }

    /** For labelled data and prompts, which have no shape of demonstrations. */
    public Columns asParts() { return new Columns(Map.of(), parts, system, meanings, ignored); }

    private Columns withSystem(String column) { return new Columns(demonstrations, parts, column, meanings, ignored); }

    public Columns withMeanings(Map<String, String> more) {
        return new Columns(demonstrations, parts, system, more, ignored);
    }

    public Columns ignoring(List<String> more) {
        return new Columns(demonstrations, parts, system, meanings,
                Stream.concat(ignored.stream(), more.stream()).toList());
    }

    /** Adds roles that the user has left open. */
    public Columns withRoles(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(more);
        all.putAll(parts);
        return new Columns(demonstrations, all, system, meanings, ignored);
    }

    /** Replaces the roles. The part {@code text} is the column of whole texts. */
    public Columns withOnly(Map<String, String> roles) {
        Map<String, String> all = new TreeMap<>(roles);
        String text = Objects.requireNonNullElse(all.remove("text"), "");
        all.putAll(further());
        return of(text, "", "", "", all).withSystem(system).withScales(scales()).withMeanings(meanings)
                .ignoring(ignored);
    }

    /** For a classifier: its text, the first text of a pair, and its label. */
    public Columns ofTexts(Map<String, String> roles) {
        Map<String, String> texts = new TreeMap<>(roles);
        Map<String, String> others = further();
        Optional.ofNullable(texts.remove("label")).ifPresent(label -> others.put("label", label));
        return new Columns(texts, others, "", meanings, ignored);
    }

    /** Whether the user has named the column that judges the answers. */
    public boolean namesJudgement() { return JUDGEMENTS.stream().anyMatch(parts::containsKey); }

    /** Adds the values of the setting {@code rating_scale}, by column. */
    public Columns withScales(Map<String, String> scales) {
        Map<String, String> all = new TreeMap<>(parts);
        scales.forEach((column, scale) -> all.put(SCALE + column, scale));
        return new Columns(demonstrations, all, system, meanings, ignored);
    }

    Map<String, String> scales() {
        return parts.entrySet().stream().filter(part -> part.getKey().startsWith(SCALE))
                .collect(Collectors.toMap(part -> part.getKey().substring(SCALE.length()), Map.Entry::getValue));
    }

    /** The parts that determine the shape of the rows. */
    public Map<String, String> roles() {
        Map<String, String> roles = new LinkedHashMap<>(parts);
        roles.keySet().removeIf(part -> part.startsWith(SCALE) || FURTHER.contains(part));
        return roles;
    }

    /** The columns with the status of a row, its conversation, and its judged turn. */
    public Map<String, String> further() {
        Map<String, String> further = new TreeMap<>(parts);
        further.keySet().retainAll(FURTHER);
        return further;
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
        return Stream.of(demonstrations.values(), roles().values(), further().values(), List.of(system))
                .flatMap(Collection::stream)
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
    public static Row resolved(Row row, Collection<String> names) {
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
