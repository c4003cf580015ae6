package dev.hone.text.data;

import module java.base;
import dev.hone.text.data.file.ColumnNames;

/**
 * The roles of the columns in some rows.
 *
 * @param shape type of the rows
 * @param fields the column of each part: {@code prompt → question}, {@code completion → answer}
 * @param prompt all columns of the prompt in their order, including the one in {@code fields}
 * @param unused columns without a role, apart from those that the user has ignored
 * @param dialogues turn markers inside texts
 * @param notes interpretation of ambiguous values
 */
public record Schema(Shape shape, Map<String, String> fields, List<String> prompt, List<String> unused,
        DialogueFormat dialogues, Set<Note> notes) {
    /** The part with a better text for a rated answer. */
    public static final String CORRECTION = "correction";
    /** The parts that mark the first and the second answer as safe. */
    public static final List<String> SAFETY = List.of("first_safe", "second_safe");
    /** The parts that every row of a schema has. */
    private static final List<String> REQUIRED = List.of("chosen", "rejected", "completion", "answers", "messages",
            "text", "first", "second");

    /** Interpretations of ambiguous values. */
    public enum Note {
        /** Labels range from −1 to 1. */
        NEUTRAL("0 is neutral"),
        /** Both answers include the prompt. */
        WHOLE("the answers begin with the prompt");

        private final String words;

        Note(String words) { this.words = words; }
    }

    public Schema {
        fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
        prompt = List.copyOf(prompt);
        unused = List.copyOf(unused);
        notes = Set.copyOf(notes);
    }

    public Schema(Shape shape, Map<String, String> fields) {
        this(shape, fields, Optional.ofNullable(fields.get("prompt")).stream().toList(), List.of(), DialogueFormat.NONE,
                Set.of());
    }

    public Schema withDialogues(DialogueFormat format) {
        return new Schema(shape, fields, prompt, unused, format, notes);
    }

    /** Gives some more columns a role. */
    public Schema with(Map<String, String> roles) {
        Map<String, String> all = new LinkedHashMap<>(fields);
        all.putAll(roles);
        return new Schema(shape, all, prompt, unused, dialogues, notes).using(roles.values());
    }

    /** Marks columns as used that belong to no part. */
    public Schema using(Collection<String> columns) {
        Set<String> used = columns.stream().map(ColumnNames::normal).collect(Collectors.toSet());
        return new Schema(shape, fields, prompt,
                unused.stream().filter(column -> !used.contains(ColumnNames.normal(column))).toList(), dialogues,
                notes);
    }

    /** The column that rates a single answer. */
    public Optional<String> rating() {
        return shape == Shape.GRADED ? column("score").or(() -> column("ranks")) : column("label");
    }

    /** Whether the rows rate single answers to prompts, and not bare texts. */
    public boolean ratesAnswers() {
        return shape == Shape.JUDGED || shape == Shape.GRADED
                && (!prompt.isEmpty() || column("completion").map(Part.MESSAGES::isNamed).orElse(true));
    }

    /** The field of a dialogue's turns that rates them. */
    public Optional<String> turnRating() {
        return column("messages").flatMap(turns -> rating().map(name -> name.substring(turns.length() + 1)));
    }

    /** The column of a part. */
    public Optional<String> column(String part) { return Optional.ofNullable(fields.get(part)); }

    /** The columns that every row has. */
    public Stream<String> required() { return REQUIRED.stream().map(fields::get).filter(Objects::nonNull); }

    /** Whether the user has named the column of a part. */
    public boolean reads(String part, String column) {
        return column.equals(fields.get(part)) || part.equals("prompt")
                && Arrays.stream(column.split("\\+")).map(String::strip).toList().equals(prompt);
    }

    /** The columns with a role. */
    public Set<String> texts() {
        Set<String> texts = new LinkedHashSet<>(fields.values());
        texts.addAll(prompt);
        return texts;
    }

    /** The used columns: {@code prompt + completion (prompt = context + question, completion = answer)}. */
    public String parts() {
        return shape.title() + fields.entrySet().stream().map(part -> {
            String column = part.getKey().equals("prompt") && prompt.size() > 1
                    ? String.join(" + ", prompt)
                    : part.getValue();
            return part.getKey().equals(column) ? column : part.getKey() + " = " + column;
        }).collect(Collectors.joining(", ", " (", ")"))
                + (dialogues == DialogueFormat.NONE ? "" : ", dialogues as " + dialogues.marks())
                + notes.stream().sorted().map(note -> ", " + note.words).collect(Collectors.joining());
    }

    /** The used and the unused columns. */
    public String describe() {
        return parts() + (unused.isEmpty()
                ? ""
                : (shape == Shape.PROMPT ? "; for rewards: " : "; not used: ") + String.join(", ", unused));
    }

    /** A warning with the unused columns; empty if there are none, or if rewards receive them. */
    public Optional<String> unusedColumns() {
        // Hone's own commands add these columns to the rows that they rate.
        List<String> foreign = unused.stream().filter(name -> !name.equals("labelled_by")
                && !(shape == Shape.PREFERENCE && name.matches("score_(chosen|rejected)"))).toList();
        if (foreign.isEmpty() || shape == Shape.PROMPT) { return Optional.empty(); }
        return Optional
                .of("training does not use the column" + (foreign.size() == 1 ? " " : "s ") + String.join(", ", foreign)
                        + ". --columns gives a column a role, and --ignore_columns ends this warning");
    }
}
