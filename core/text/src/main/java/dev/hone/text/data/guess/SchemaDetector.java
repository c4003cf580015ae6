package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Cells;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.GroupedRows;
import dev.hone.text.data.Part;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.RatingNames;
import tools.jackson.databind.JsonNode;

/**
 * Guesses the roles of columns for a kind of data. {@link Part} has the names, {@link ShapeReader} the parts of each
 * shape, {@link PromptColumns} the columns of a prompt.
 */
public final class SchemaDetector {
    /** Number of rows that are analysed before the first sample is created. */
    static final int ROWS = 100;

    private final SampledColumns sampled;
    private final ReadOptions options;
    private final Columns columns;
    private final ReadMode mode;
    private final String where;

    /** @param rows the first rows, at least one */
    SchemaDetector(List<Row> rows, ReadOptions options, ReadMode mode) {
        this.sampled = new SampledColumns(rows, options::hides);
        this.options = options;
        this.columns = options.columns();
        this.mode = mode;
        this.where = rows.getFirst().origin().toString();
    }

    /**
     * The kinds of data that the first rows of some files can be, judged by their columns, in the order of {@link
     * DataKind}. Each shape counts for its main kind. Empty if no kind fits.
     *
     * @param options named columns limit the result; the kind in the options is ignored
     * @throws DataException if an input does not exist or a file is damaged
     */
    public static List<DataKind> kinds(List<String> inputs, ReadOptions options) {
        List<Row> rows = firstRows(inputs, options);
        if (rows.isEmpty()) { return List.of(); }
        SchemaDetector detector = new SchemaDetector(rows, options, ReadMode.COMBINED);
        List<Schema> found = Arrays.stream(DataKind.values()).filter(kind -> kind != DataKind.PROMPTS) // almost every row has a prompt
                .flatMap(kind -> {
                    try {
                        return detector.find(kind, true).map(detector::requireOrder).stream();
                    } catch (DataException e) {
                        return Stream.empty(); // the columns do not fit this kind
                    }
                }).toList();
        boolean named = found.stream().anyMatch(detector::obeys);
        return found.stream().filter(schema -> !named || schema.shape().demonstrates() || detector.obeys(schema))
                .map(schema -> DataKind.of(schema.shape())).distinct().sorted().toList();
    }

    /** Whether a schema reads all judgements that the user has named. */
    private boolean obeys(Schema schema) {
        return Columns.JUDGEMENTS.stream().filter(columns.parts()::containsKey).allMatch(schema.fields()::containsKey);
    }

    /**
     * Checks that the first rows of some files have at least a prompt, and all columns that the user has named.
     *
     * @return the names of their columns
     * @throws DataException with the columns that were found and the settings that name them
     */
    public static List<String> requireUsable(List<String> inputs, ReadOptions options) {
        List<Row> rows = firstRows(inputs, options);
        if (rows.isEmpty()) {
            DatasetReader.read(inputs, options); // says why there are no rows
            throw noRows(inputs);
        }
        SchemaDetector detector = new SchemaDetector(rows, options, ReadMode.ANY_KIND);
        detector.find(DataKind.PREFERENCES, true).ifPresent(detector::requireOrder);
        if (detector.detect().shape() == Shape.PROMPT
                && detector.advice(DataKind.DEMONSTRATIONS).forJudged().isPresent()) {
            throw detector.unknown(DataKind.PREFERENCES);
        }
        return detector.sampled.all();
    }

    static DataException noRows(List<String> inputs) {
        return new DataException(
                inputs + " has no readable rows: expected at least one row" + DataFiles.adviceForNoRows(inputs));
    }

    /** Without the rows that cannot be read. Training reports them. */
    static List<Row> firstRows(List<String> inputs, ReadOptions options) {
        List<Row> rows = new ArrayList<>();
        for (Path file : DataFiles.find(inputs)) {
            if (rows.size() == ROWS) { break; }
            try (GroupedRows reader = new GroupedRows(file, options, ReadMode.EACH)) {
                rows.addAll(reader.first(ROWS - rows.size(), _ -> {}));
            }
        }
        return rows;
    }

    /** @throws DataException if a named column does not exist, or if the columns do not fit; it has tested advice */
    Schema detect() {
        return find().orElseThrow(() -> unknown(mode == ReadMode.ANY_KIND ? DataKind.DEMONSTRATIONS : options.kind()));
    }

    /** @throws DataException if a named column does not exist, or if the columns are ambiguous */
    Optional<Schema> find() {
        DataKind kind = options.kind();
        Stream.concat(columns.further().values().stream(), Stream.of(columns.system()).filter(name -> !name.isEmpty()))
                .forEach(this::requireColumn);
        boolean imitates = kind == DataKind.DEMONSTRATIONS && mode.combines()
                && !columns.demonstrations().containsKey("text");
        Optional<Schema> found = mode == ReadMode.ANY_KIND
                ? any()
                : (imitates ? rated().filter(this::ratesDemonstrations) : Optional.<Schema>empty())
                        .or(() -> find(kind, true)).or(() -> find(kind, false))
                        .or(() -> kind.compares() ? rated() : Optional.empty()).map(this::requireOrder);
        return found.map(schema -> schema.with(columns.further())).map(schema -> schema.with(correction(schema)));
    }

    /** The column with corrections of single rated answers. */
    private Map<String, String> correction(Schema schema) {
        boolean corrects = mode.combines() && options.kind() != DataKind.GRADED && schema.ratesAnswers()
                && schema.turnRating().isEmpty();
        return schema.unused().stream().filter(RatingNames::isCorrection).filter(_ -> corrects).findFirst()
                .map(column -> Map.of(Schema.CORRECTION, column)).orElse(Map.of());
    }

    /**
     * The schema of rows of any kind: several answers if they are compared, else demonstrations, texts with a score or
     * prompts. A list of answers without ranks or scores is not assumed to be ordered; it stays a field of its prompt.
     */
    private Optional<Schema> any() {
        boolean whole = columns.demonstrations().containsKey("text")
                || columns.demonstrations().containsKey("messages");
        return (whole
                ? Stream.of(DataKind.DEMONSTRATIONS)
                : Stream.of(DataKind.PREFERENCES, DataKind.DEMONSTRATIONS, DataKind.GRADED, DataKind.PROMPTS))
                .flatMap(kind -> find(kind, true).stream())
                .filter(schema -> !(ranksByOrder(schema) && !schema.prompt().isEmpty()) && (whole || columns.roles()
                        .entrySet().stream().allMatch(part -> schema.reads(part.getKey(), part.getValue()))))
                .findFirst().or(() -> find(DataKind.DEMONSTRATIONS, false).filter(_ -> columns.parts().isEmpty()));
    }

    private static boolean ranksByOrder(Schema schema) {
        return schema.shape() == Shape.RANKED && Stream.of("ranks", "best").noneMatch(schema.fields()::containsKey);
    }

    /** @throws DataException if a schema ranks answers by their order, although something else may judge them */
    private Schema requireOrder(Schema schema) {
        if (ranksByOrder(schema)) {
            schema.column("answers").flatMap(answers -> new ListOrder(sampled, answers).obstacle(schema.unused()))
                    .ifPresent(obstacle -> {
                        throw new DataException(where + ": " + obstacle);
                    });
        }
        return schema;
    }

    /** The schema of single rated answers. {@link Feedback} pairs them by their prompts, or selects the good ones. */
    private Optional<Schema> rated() {
        return Stream.of(DataKind.JUDGED, DataKind.GRADED).flatMap(kind -> find(kind, true).stream())
                .filter(schema -> schema.ratesAnswers() && obeys(schema)).findFirst();
    }

    /** Whether a rating surely judges the answers that would otherwise be imitated. A number as the label can be a class. */
    private boolean ratesDemonstrations(Schema rated) {
        String column = rated.rating().orElseThrow();
        return columns.namesJudgement()
                || !sampled.ratings(column).isEmpty() && sampled.mostly(column, JsonNode::isValueNode)
                        && (rated.shape() == Shape.JUDGED || !Part.english(column).matches("label|class"))
                        && find(DataKind.DEMONSTRATIONS, true).filter(plain -> rated.texts().containsAll(plain.texts()))
                                .isPresent();
    }

    /** @param strict whether values must fit; if not, only names count, and errors name the first unsuitable row */
    private Optional<Schema> find(DataKind kind, boolean strict) {
        List<Shape> shapes = new ArrayList<>(kind.shapes());
        shapes.sort(Comparator.comparing(shape -> !shape.demonstrates()));
        Map<String, String> roles = columns.roles();
        Optional.ofNullable(columns.demonstrations().get("messages"))
                .ifPresent(turns -> roles.putIfAbsent("messages", turns));
        // Roles such as answers and better mean the best of several answers.
        boolean several = kind == DataKind.DEMONSTRATIONS && columns.demonstrations().isEmpty()
                && Stream.of("answers", "first", "scores", "better").anyMatch(roles::containsKey);
        shapes.removeIf(shape -> several && shape.demonstrates());
        Map<String, String> named = kind == DataKind.DEMONSTRATIONS && !several ? columns.demonstrations() : roles;
        named.values().stream().flatMap(name -> ShapeReader.columns(name, sampled).stream())
                .forEach(this::requireColumn);
        return shapes.stream().flatMap(
                shape -> new ShapeReader(sampled, where, named, strict, kind).read(shape, columns.system()).stream())
                .findFirst();
    }

    private void requireColumn(String column) {
        int field = column.lastIndexOf('.'); // field in the elements of a list
        String outer = column.substring(0, Math.max(0, field));
        boolean inList = sampled.all().stream().filter(list -> column.startsWith(list + ".")).flatMap(sampled::values)
                .anyMatch(Cells::isList);
        if (!sampled.all().contains(column) && !inList) {
            String inner = sampled.values(outer).findFirst().filter(JsonNode::isObject)
                    .map(value -> ", and " + outer + " has " + String.join(", ", value.propertyNames())).orElse("");
            List<String> texts = sampled.withWords();
            String remedy = ". Correct the name in dataset_text_field, prompt_field, completion_field or columns"
                    + (texts.size() == 1
                            ? ", as in --dataset_text_field " + ColumnNames.forShell(texts.getFirst())
                            : "");
            throw DataException.ofColumns(where + ": there is no column " + column + "; the rows have "
                    + String.join(", ", sampled.all()) + inner, remedy);
        }
    }

    private ColumnAdvice advice(DataKind kind) {
        return new ColumnAdvice(sampled.rows(), options.withKind(kind), mode);
    }

    private DataException unknown(DataKind kind) {
        if (ColumnNames.areTexts(sampled.all()) && sampled.all().size() > 1) { return withoutHeader(); }
        String found = where + ": the columns " + String.join(", ", sampled.all()) + " do not fit " + kind.title();
        if (sampled.named("fields").isPresent() && sampled.named("responses").isPresent()) {
            return new DataException(found + ": these are Argilla's records, whose columns are below fields and"
                    + " responses; export them flat, with dataset.records.to_datasets().to_json(\"rows.json\")");
        }
        if (kind == DataKind.DEMONSTRATIONS && looksLike(Shape.PREFERENCE)) {
            return new DataException(found + ". They are preference data, for methods such as dpo. To train on the"
                    + " chosen answers, set " + (sampled.named("prompt").isPresent()
                            ? "prompt_field: prompt and completion_field: chosen"
                            : "dataset_text_field: chosen, and dialogue_format: hh if turns are marked Human: and Assistant:"));
        }
        Optional<String> hint = Arrays.stream(Shape.values()).sorted(Comparator.comparing(Shape::demonstrates))
                .filter(shape -> shape != Shape.PROMPT && !kind.shapes().contains(shape) && looksLike(shape))
                .findFirst()
                .map(shape -> ". They look like " + DataKind.of(shape).title() + ", for which there are other methods");
        Optional<String> flags = hint.isPresent()
                ? advice(kind).forJudged().filter(_ -> kind != DataKind.DEMONSTRATIONS)
                : advice(kind).forKind();
        return DataException.ofColumns(found + hint.filter(_ -> flags.isEmpty()).orElse(""),
                flags.map(". Give them roles, for example with "::concat).orElse("") + ".\nExpected one of:"
                        + kind.examples() + "\nor name the " + switch (kind) {
                            case DEMONSTRATIONS ->
                                "columns: dataset_text_field for texts, messages_field for dialogues, or"
                                        + " prompt_field and completion_field (translation.en is a field inside a column)";
                            case PROMPTS -> "column of the prompts with prompt_field";
                            default -> "columns with the setting columns, such as chosen=better_answer";
                        });
    }

    private DataException withoutHeader() {
        return new DataException(sampled.rows().getFirst().origin().file() + ": the first line has texts, and no names"
                + " of columns. Add a header, such as prompt and completion, or prompt, chosen and rejected. If each"
                + " line ranks texts, these rankings have no prompts, which hone rlhf and hone dpo need. Add them;"
                + " without prompts, only hone reward-ranked and hone data --kind ranked read such a .tsv file");
    }

    private boolean looksLike(Shape shape) {
        try {
            return new ShapeReader(sampled, where, Map.of(), true, DataKind.of(shape)).read(shape, "").isPresent();
        } catch (DataException ambiguous) {
            return true;
        }
    }
}
