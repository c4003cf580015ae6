package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.StoredSchemas;
import dev.hone.text.data.rating.Rating;
import tools.jackson.databind.JsonNode;

/** The schema of one file, and those of its rows with other columns. A resumed run takes them from its checkpoint. */
final class FileGuess {
    /** Rows with more names than this use names as values. */
    private static final int MOST_COLUMNS = 1000;

    /** What a run stores about a file. */
    record Stored(Shape shape, Map<String, String> columns, List<String> prompt, List<String> unused,
            DialogueFormat dialogues, List<Schema.Note> notes, List<Rating> ratings) {
        Schema schema() { return new Schema(shape, columns, prompt, unused, dialogues, Set.copyOf(notes)); }
    }

    private final List<Row> rows;
    private final ReadOptions options;
    private final ReadMode mode;
    private final int files;
    private final StoredSchemas stored = RowCache.schemas();
    /** The schemas to store, by their keys. */
    private final Map<String, Schema> used = new HashMap<>();
    private final List<Rating> storedScales = new ArrayList<>();
    /** Whether the run has read these rows before. */
    private boolean resumed;
    private final Schema schema;
    /** Of the single rated answers among comparisons, or of the comparisons among such answers. */
    private Optional<Schema> mixed = Optional.empty();
    /** The columns that have had a value. */
    private final Set<String> filled = new HashSet<>();
    private final UnusedColumns unused;

    /**
     * @param rows the first rows, and later ones that have changed an earlier guess
     * @param files the number of files in the dataset
     * @param first the guess for the first of them. If no other fits, errors name the parts of it that a row lacks.
     */
    FileGuess(List<Row> rows, ReadOptions options, ReadMode mode, int files, Optional<FileGuess> first) {
        this.rows = rows;
        this.options = options;
        this.mode = mode;
        this.files = files;
        this.schema = first.map(known -> attempt(rows).orElse(known.schema)).orElseGet(() -> resolve(rows));
        this.unused = new UnusedColumns(rows, options, mode);
        rows.forEach(this::fillsColumn);
        rows.forEach(this::of);
    }

    Path file() { return rows.getFirst().origin().file(); }

    Schema schema() { return schema; }

    Stream<Schema> schemas() { return Stream.concat(Stream.of(schema), mixed.stream()); }

    /** The schema with only the columns as unused that no row uses. */
    Schema described() {
        String label = schema.shape() == Shape.TEXT ? options.columns().parts().get("label") : null; // of a classifier
        return schema.with(label == null ? Map.of() : Map.of("label", label))
                .using(mixed.map(Schema::texts).orElse(Set.of()));
    }

    Stream<String> ignored() {
        return new SampledColumns(rows).all().stream()
                .filter(column -> options.hides(column) && !options.fields().contains(column));
    }

    List<Rating> storedScales() { return storedScales; }

    Optional<String> warning() {
        return DialogueFormat.warning(rows, schema.texts())
                .filter(_ -> options.dialogueFormat() == DialogueFormat.AUTO);
    }

    void store(List<Rating> scales) {
        used.forEach((key, each) -> stored.put(key, new Stored(each.shape(), each.fields(), each.prompt(),
                each.unused(), each.dialogues(), each.notes().stream().sorted().toList(), scales)));
    }

    private boolean fillsColumn(Row row) {
        int before = filled.size();
        if (before >= MOST_COLUMNS) { return false; }
        row.fields().forEachEntry(
                (column, cell) -> { if (!filled.contains(column) && !isEmpty(cell)) { filled.add(column); } });
        return filled.size() > before;
    }

    /** Whether a row has the first value of a column that gets a role, such as an input that most rows omit. */
    boolean isChangedBy(Row row) {
        return fillsColumn(row) && isFilled(row, schema)
                && attempt(Stream.concat(rows.stream(), Stream.of(row)).toList())
                        .filter(wider -> !wider.withDialogues(schema.dialogues()).parts().equals(schema.parts()))
                        .isPresent();
    }

    /** @throws DataException if the row has an unused column that the user must map or ignore */
    Schema of(Row row) {
        Schema found = schemaOf(row);
        if (!resumed) { unused.check(row, found); }
        return found;
    }

    private Schema schemaOf(Row row) {
        if (mode == ReadMode.ANY_KIND && !schema.required().allMatch(row.fields()::has)) { return alone(row, schema); }
        if (schema.shape() != Shape.PROMPT) {
            boolean mixes = mode.combines() && (options.kind().compares() || options.kind() == DataKind.JUDGED);
            return mixes && !isFilled(row, schema) ? other(row) : schema;
        }
        // Prompts can have different markers and columns.
        Schema known = options.dialogueFormat() == DialogueFormat.AUTO
                ? schema.withDialogues(DialogueFormat.in(List.of(row), schema.texts()))
                : schema;
        boolean present = row.fields().hasNonNull(known.column("prompt").orElse(""));
        return present || options.columns().parts().containsKey("prompt") ? known : alone(row, known);
    }

    private static boolean isFilled(Row row, Schema known) {
        return known.required().map(row.fields()::path).noneMatch(FileGuess::isEmpty);
    }

    private static boolean isEmpty(JsonNode cell) {
        return cell.isValueNode() ? cell.asString("").isBlank() : cell.isEmpty();
    }

    private static Row withoutEmpty(Row row) {
        return new Row(row.fields().deepCopy().removeIf(FileGuess::isEmpty), row.origin());
    }

    private Schema other(Row row) {
        Optional<Schema> found = mixed
                .or(() -> attempt(Stream.concat(rows.stream(), Stream.of(row)).filter(each -> !isFilled(each, schema))
                        .map(FileGuess::withoutEmpty).toList()).map(each -> each.withDialogues(schema.dialogues())))
                .filter(each -> each.ratesAnswers() != schema.ratesAnswers() && isFilled(row, each));
        if (found.isPresent()) { mixed = found; }
        return found.orElse(schema); // the reader reports the missing column
    }

    private Schema alone(Row row, Schema known) {
        try {
            return new SchemaDetector(List.of(withoutEmpty(row)), options, mode).find().orElse(known)
                    .withDialogues(known.dialogues());
        } catch (DataException e) {
            return known; // the reader reports the missing column
        }
    }

    private Optional<Schema> attempt(List<Row> some) {
        try {
            return Optional.of(resolve(some));
        } catch (DataException otherColumns) {
            return Optional.empty();
        }
    }

    /** The schema that a resumed run has stored for these rows, or else the detected one. */
    private Schema resolve(List<Row> some) {
        Columns given = options.columns();
        Map<String, String> parts = new TreeMap<>(given.parts());
        parts.keySet().removeAll(given.demonstrations().keySet());
        String key = StoredSchemas.key(some,
                List.of(options.kind(), mode == ReadMode.TARGETS ? ReadMode.EACH : mode, options.dialogueFormat(),
                        files, new TreeMap<>(given.demonstrations()), parts, given.system())
                        + String.join(",", given.ignored()));
        Optional<Stored> earlier = stored.find(key, Stored.class);
        earlier.ifPresent(entry -> storedScales.addAll(entry.ratings()));
        Optional<Schema> kept = earlier.map(Stored::schema).or(() -> withStoredColumns(some));
        resumed |= kept.isPresent();
        Schema found = kept.orElseGet(() -> detect(some, options));
        used.put(key, found);
        return found;
    }

    private Schema detect(List<Row> some, ReadOptions with) {
        Schema found = new SchemaDetector(some, with, mode).detect();
        DialogueFormat format = options.dialogueFormat();
        return found.withDialogues(format == DialogueFormat.AUTO ? DialogueFormat.in(some, found.texts()) : format);
    }

    /** The schema with only the columns that a resumed run has read, if the rows have them. */
    private Optional<Schema> withStoredColumns(List<Row> some) {
        Map<String, String> parts = stored.columns();
        if (parts.isEmpty()) { return Optional.empty(); }
        List<String> others = new ArrayList<>(new SampledColumns(some).all());
        parts.values().forEach(names -> Stream.of(names.split("\\+"))
                .forEach(name -> others.removeIf(column -> (name.strip() + ".").startsWith(column + "."))));
        Columns given = options.columns().ignoring(others);
        for (Columns columns : List.of(given, given.withRoles(parts))) {
            try {
                Schema found = detect(some, options.withColumns(columns));
                if (parts.entrySet().stream().allMatch(part -> found.reads(part.getKey(), part.getValue()))) {
                    return Optional.of(found);
                }
            } catch (DataException otherColumns) {
                // the usual detection reports it
            }
        }
        return Optional.empty();
    }
}
