package dev.hone.text.data;

import module java.base;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.rating.Rating;
import dev.hone.text.data.rating.RatingNames;

/**
 * The meaning of the columns in a dataset.
 *
 * @param shape type of the rows
 * @param fields the column of each part: {@code prompt → question}, {@code completion → answer}
 * @param unused columns without a meaning
 * @param dialogues turn markers inside texts
 * @param others descriptions of files with different columns, the {@link #feedback} and the {@link #ratings}
 * @param prompt all columns of the prompt in their order, including the one in {@code fields}
 * @param notes interpretation of ambiguous values
 * @param warnings ambiguous columns, each with the setting that decides
 */
public record Schema(Shape shape, Map<String, String> fields, List<String> unused, DialogueFormat dialogues,
        List<String> others, List<String> prompt, Set<Note> notes, List<String> warnings) {
    private static final String FEEDBACK = "feedback: ";
    private static final String RATING = "rating: ";
    private static final String EXAMPLES = "rated examples: ";
    /** The part with a better text for a rated answer. */
    static final String CORRECTION = "correction";
    /** The parts that mark the first and the second answer as safe. */
    static final List<String> SAFETY = List.of("first_safe", "second_safe");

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
        unused = List.copyOf(unused);
        others = List.copyOf(others);
        prompt = List.copyOf(prompt);
        notes = Set.copyOf(notes);
        warnings = List.copyOf(warnings);
    }

    public Schema(Shape shape, Map<String, String> fields, List<String> unused, DialogueFormat dialogues,
            List<String> others) {
        this(shape, fields, unused, dialogues, others, Optional.ofNullable(fields.get("prompt")).stream().toList(),
                Set.of(), List.of());
    }

    Schema withDialogues(DialogueFormat format) {
        return new Schema(shape, fields, unused, format, others, prompt, notes, warnings);
    }

    Schema withOtherFiles(List<String> files) {
        return new Schema(shape, fields, unused, dialogues, files, prompt, notes, warnings);
    }

    Schema withFeedback(String account) {
        return withOtherFiles(Stream.concat(others.stream(), Stream.of(FEEDBACK + account)).toList());
    }

    /** How many judgements were read, combined, contradictory and unused; empty for rows without ratings and votes. */
    public Optional<String> feedback() { return entries(FEEDBACK).findFirst(); }

    Schema withRatings(List<Rating> ratings, List<String> examples) {
        List<String> all = new ArrayList<>(others);
        ratings.forEach(rating -> all.add(RATING + JsonText.MAPPER.writeValueAsString(rating)));
        examples.forEach(line -> all.add(EXAMPLES + line));
        return withOtherFiles(all);
    }

    /** The meaning of each column with ratings. */
    public List<Rating> ratings() {
        return entries(RATING).map(json -> JsonText.MAPPER.readValue(json, Rating.class)).toList();
    }

    /** The meaning of the scores of the samples. */
    public Optional<Rating> scale() { return Rating.ofScores(ratings()); }

    /** A line for each of the {@link #ratings}, with a good and a bad example from the rows. */
    public List<String> describeRatings() { return entries(EXAMPLES).toList(); }

    private Stream<String> entries(String prefix) {
        return others.stream().filter(each -> each.startsWith(prefix)).map(each -> each.substring(prefix.length()));
    }

    private Stream<String> otherFiles() {
        return others.stream().filter(each -> Stream.of(FEEDBACK, RATING, EXAMPLES).noneMatch(each::startsWith));
    }

    /** Marks a column as used, because another part of a run reads it. */
    public Schema withUsed(String column) {
        List<String> rest = unused.stream().filter(name -> !ColumnNames.normal(name).equals(ColumnNames.normal(column)))
                .toList();
        return new Schema(shape, fields, rest, dialogues, others, prompt, notes, warnings);
    }

    /** Whether some files have different columns. */
    public boolean hasOtherFiles() { return otherFiles().findAny().isPresent(); }

    /** The column that rates a single answer. */
    Optional<String> rating() {
        return shape == Shape.GRADED ? column("score").or(() -> column("ranks")) : column("label");
    }

    /** Whether the rows rate single answers to prompts, and not bare texts. */
    boolean ratesAnswers() {
        return shape == Shape.JUDGED || shape == Shape.GRADED
                && (!prompt.isEmpty() || column("completion").map(Part.MESSAGES::isNamed).orElse(true));
    }

    /** Uses a column with corrections of the rated answers, if there is one. */
    Schema withCorrections() {
        Optional<String> column = unused.stream().filter(RatingNames::isCorrection).findFirst();
        if (column.isEmpty() || !ratesAnswers() || turnRating().isPresent()) { return this; }
        Map<String, String> parts = new LinkedHashMap<>(fields);
        parts.put(CORRECTION, column.get());
        return new Schema(shape, parts, unused, dialogues, others, prompt, notes, warnings)
                .using(List.of(column.get()));
    }

    /** The field of a dialogue's turns that rates them. */
    Optional<String> turnRating() {
        return column("messages").flatMap(turns -> rating().map(name -> name.substring(turns.length() + 1)));
    }

    Schema withUnused(Collection<String> more) {
        return new Schema(shape, fields, Stream.concat(unused.stream(), more.stream()).distinct().toList(), dialogues,
                others, prompt, notes, warnings);
    }

    Schema warning(List<String> more) {
        return new Schema(shape, fields, unused, dialogues, others, prompt, notes,
                Stream.concat(warnings.stream(), more.stream()).distinct().toList());
    }

    /** Marks columns as used that belong to no part. */
    Schema using(List<String> columns) {
        return new Schema(shape, fields, unused.stream().filter(column -> !columns.contains(column)).toList(),
                dialogues, others, prompt, notes, warnings);
    }

    /** The column of a part. */
    public Optional<String> column(String part) { return Optional.ofNullable(fields.get(part)); }

    /** Whether the user has named the column of a part. */
    public boolean reads(String part, String column) {
        return column.equals(fields.get(part)) || part.equals("prompt")
                && Arrays.stream(column.split("\\+")).map(String::strip).toList().equals(prompt);
    }

    /** The columns to train on. */
    Set<String> texts() {
        Set<String> texts = new LinkedHashSet<>(fields.values());
        texts.addAll(prompt);
        return texts;
    }

    /**
     * A description of the used columns: {@code prompt + completion (prompt = context + question, completion =
     * answer)}.
     */
    String parts() {
        return shape.title() + fields.entrySet().stream().map(part -> {
            String column = part.getKey().equals("prompt") && prompt.size() > 1
                    ? String.join(" + ", prompt)
                    : part.getValue();
            return part.getKey().equals(column) ? column : part.getKey() + " = " + column;
        }).collect(Collectors.joining(", ", " (", ")"))
                + (dialogues == DialogueFormat.NONE ? "" : ", dialogues as " + dialogues.marks())
                + notes.stream().sorted().map(note -> ", " + note.words).collect(Collectors.joining());
    }

    /**
     * A description in one line: {@code prompt + completion (prompt = question, completion = answer); not used: id}.
     */
    public String describe() {
        return parts() + (unused.isEmpty()
                ? ""
                : (shape == Shape.PROMPT ? "; for rewards: " : "; not used: ") + String.join(", ", unused))
                + otherFiles().map("; "::concat).collect(Collectors.joining());
    }

    /** A warning with the unused columns; empty if there are none, or if rewards receive them. */
    public Optional<String> unusedColumns() {
        // Hone's own commands add these columns to the rows that they rate.
        List<String> foreign = unused.stream().filter(name -> !name.equals("labelled_by")
                && !(shape == Shape.PREFERENCE && name.matches("score_(chosen|rejected)"))).toList();
        if (foreign.isEmpty() || shape == Shape.PROMPT) { return Optional.empty(); }
        List<String> counting = foreign.stream().filter(name -> Part.counts(name) || RatingNames.isJudgement(name))
                .toList();
        String columns = "training does not use the column" + (foreign.size() == 1 ? " " : "s ")
                + String.join(", ", foreign);
        if (counting.isEmpty()) { return Optional.of(columns); }
        boolean verdicts = shape.demonstrates() && counting.stream().anyMatch(column -> Part.LABEL.isNamed(column)
                || Part.SCORE.isNamed(column) || RatingNames.isJudgement(column)
                || ColumnNames.normal(column).equals("weight"));
        return Optional.of(columns + ". Should " + String.join(" or ", counting) + " count? " + (verdicts
                ? "All rows have the same weight: remove bad rows, set how often rows are used with"
                        + " 'FILE(priority=COLUMN)', or choose a method for labelled data"
                : shape.demonstrates()
                        ? "Name the columns with prompt_field and completion_field; prompt_field: context+question"
                                + " joins two"
                        : "Name the column with --columns, such as prompt=context+question"));
    }
}
