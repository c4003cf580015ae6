package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import tools.jackson.databind.JsonNode;

/**
 * Detects the meaning of columns for each kind of data. {@link Part} has the names, {@link ShapeReader} the parts of
 * each shape, {@link PromptColumns} the columns of a prompt.
 */
public final class SchemaDetector {
    /** Number of rows that are analysed before the first sample is created. */
    static final int ROWS = 100;

    private final SampledColumns sampled;
    private final String where;

    /** @param rows the first rows, at least one */
    public SchemaDetector(List<Row> rows) {
        this.sampled = new SampledColumns(rows);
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
        SchemaDetector detector = new SchemaDetector(rows);
        List<Schema> found = Arrays.stream(DataKind.values()).filter(kind -> kind != DataKind.PROMPTS) // almost every row has a prompt
                .flatMap(kind -> {
                    try {
                        return detector.find(kind, options.columns(), true).map(detector::requireOrder).stream();
                    } catch (DataException e) {
                        return Stream.empty(); // the columns do not fit this kind
                    }
                }).toList();
        boolean named = found.stream().anyMatch(schema -> obeys(schema, options.columns()));
        return found.stream()
                .filter(schema -> !named || schema.shape().demonstrates() || obeys(schema, options.columns()))
                .map(schema -> DataKind.of(schema.shape())).distinct().sorted().toList();
    }

    /** Whether a schema reads all judgements that the user has named. */
    private static boolean obeys(Schema schema, Columns columns) {
        return Stream.of("label", "score", "scores", "ranks", "best", "better").filter(columns.parts()::containsKey)
                .allMatch(schema.fields()::containsKey);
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
            Dataset.read(inputs, options); // says why there are no rows
            throw noRows(inputs);
        }
        SchemaDetector detector = new SchemaDetector(rows);
        detector.find(DataKind.PREFERENCES, options.columns(), true).ifPresent(detector::requireOrder);
        if (detector.any(options.columns()).shape() == Shape.PROMPT && detector.judgementFlags(false).isPresent()) {
            throw detector.unknown(DataKind.PREFERENCES);
        }
        return detector.sampled.all();
    }

    /**
     * Checks that the first rows of some files fit one of several ways to read them.
     *
     * @throws DataException with the problem of the first way
     */
    public static void requireAny(List<String> inputs, List<ReadOptions> readings) {
        List<DataException> problems = new ArrayList<>();
        for (ReadOptions options : readings) {
            try {
                List<Row> rows = firstRows(inputs, options);
                if (rows.isEmpty()) {
                    Dataset.read(inputs, options); // says why there are no rows
                } else {
                    new SchemaDetector(rows).detect(options.kind(), options.columns());
                }
                return;
            } catch (DataException problem) {
                problems.add(problem);
            }
        }
        throw problems.getFirst();
    }

    /**
     * The schema of rows of any kind: several answers if they are compared, else demonstrations, texts with a score or
     * prompts. A list of answers without ranks or scores is not assumed to be ordered; it stays a field of its prompt.
     *
     * @throws DataException if the columns fit no kind
     */
    Schema any(Columns columns) {
        boolean whole = columns.demonstrations().containsKey("text")
                || columns.demonstrations().containsKey("messages");
        List<DataKind> kinds = whole
                ? List.of(DataKind.DEMONSTRATIONS)
                : List.of(DataKind.PREFERENCES, DataKind.DEMONSTRATIONS, DataKind.GRADED, DataKind.PROMPTS);
        for (DataKind kind : kinds) {
            Optional<Schema> found = find(kind, columns, true).filter(schema -> !isUnordered(schema)
                    && (whole || columns.roles().entrySet().stream()
                            .allMatch(part -> schema.reads(part.getKey(), part.getValue()))));
            if (found.isPresent()) { return found.get(); }
        }
        return find(DataKind.DEMONSTRATIONS, columns, false).filter(schema -> columns.parts().isEmpty())
                .orElseThrow(() -> unknown(DataKind.DEMONSTRATIONS));
    }

    private static boolean isUnordered(Schema schema) { return ranksByOrder(schema) && !schema.prompt().isEmpty(); }

    private static boolean ranksByOrder(Schema schema) {
        return schema.shape() == Shape.RANKED && Stream.of("ranks", "best").noneMatch(schema.fields()::containsKey);
    }

    static DataException noRows(List<String> inputs) {
        return new DataException(
                inputs + " has no readable rows: expected at least one row" + DataFiles.adviceForNoRows(inputs));
    }

    static List<Row> firstRows(List<String> inputs, ReadOptions options) {
        Set<String> names = options.columns().names();
        List<Row> rows = new ArrayList<>();
        for (Path file : DataFiles.find(inputs)) {
            if (rows.size() == ROWS) { break; }
            try (RowReader reader = options.kind().open(file)) {
                GroupedRows grouped = new GroupedRows(reader);
                for (boolean more = true; more && rows.size() < ROWS;) {
                    try {
                        more = grouped.next().map(row -> rows.add(Columns.resolved(row, names))).orElse(false);
                    } catch (BadRowException e) {
                        // training reports the error
                    }
                }
            }
        }
        if (rows.size() == ROWS) { options.columns().expectRatings(rows.getLast()); }
        return rows;
    }

    /** @throws DataException if a named column does not exist, or if the columns do not fit the kind */
    public Schema detect(DataKind kind, Columns columns) {
        return find(kind, columns, true).or(() -> find(kind, columns, false))
                .or(() -> kind.compares() ? rated(columns) : Optional.empty()).map(this::requireOrder)
                .orElseThrow(() -> unknown(kind));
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

    /** The schema of single rated answers, which {@link Feedback} pairs by their prompts. */
    private Optional<Schema> rated(Columns columns) {
        return Stream.of(DataKind.JUDGED, DataKind.GRADED).flatMap(kind -> find(kind, columns, true).stream())
                .filter(schema -> schema.ratesAnswers() && obeys(schema, columns)).findFirst();
    }

    /** @param strict whether values must fit; if not, only names count, and errors name the first unsuitable row */
    private Optional<Schema> find(DataKind kind, Columns columns, boolean strict) {
        boolean demonstrations = kind == DataKind.DEMONSTRATIONS;
        Map<String, String> named = demonstrations ? columns.demonstrations() : columns.roles();
        Stream.concat(named.values().stream(), Stream.of(columns.system()).filter(name -> !name.isEmpty()))
                .flatMap(name -> columns(name).stream()).forEach(this::requireColumn);
        List<Shape> shapes = new ArrayList<>(kind.shapes());
        shapes.sort(Comparator.comparing(shape -> !shape.demonstrates()));
        return shapes.stream()
                .flatMap(shape -> new ShapeReader(sampled, where, named, strict, kind)
                        .read(shape, columns.system()).stream())
                .findFirst();
    }

    /** The columns in a setting: {@code context+question} are two columns, unless one column has this name. */
    private List<String> columns(String name) { return ShapeReader.columns(name, sampled); }

    private void requireColumn(String column) {
        int field = column.lastIndexOf('.'); // field in the elements of a list
        String outer = column.substring(0, Math.max(0, field));
        boolean inList = sampled.all().stream().filter(list -> column.startsWith(list + ".")).flatMap(sampled::values)
                .anyMatch(SampledColumns::isList);
        if (!sampled.all().contains(column) && !inList) {
            String inner = sampled.values(outer).findFirst().filter(JsonNode::isObject)
                    .map(value -> ", and " + outer + " has " + String.join(", ", value.propertyNames())).orElse("");
            String remedy = ". Correct the name in dataset_text_field, prompt_field, completion_field or columns"
                    + (textColumns().size() == 1 ? ", as in --dataset_text_field " + textColumns().getFirst() : "");
            throw DataException.ofColumns(where + ": there is no column " + column + "; the rows have "
                    + String.join(", ", sampled.all()) + inner, remedy);
        }
    }

    /** The columns with words, quoted for a shell. */
    private List<String> textColumns() { return sampled.withWords().stream().map(ColumnNames::forShell).toList(); }

    /** The flags that name the first columns with words. */
    private String suggestion(DataKind kind) {
        List<String> texts = textColumns();
        if (texts.isEmpty()) { return ""; }
        String flags = switch (kind) {
            case DEMONSTRATIONS -> texts.size() == 1
                    ? "--dataset_text_field " + texts.getFirst()
                    : "--prompt_field " + texts.get(0) + " --completion_field " + texts.get(1);
            case PROMPTS -> "--prompt_field " + texts.getFirst();
            case PREFERENCES -> judgementFlags(true).orElseGet(() -> texts().size() < 3 ? "" : pairFlags());
            case JUDGED, GRADED -> judgementFlags(false).orElse("");
            default -> "";
        };
        Optional<String> judged = judgementFlags(false).filter(_ -> kind == DataKind.DEMONSTRATIONS);
        return judged.map(each -> ". They seem to have judgements: use hone train with " + each
                + ". To imitate all answers, use hone sft with " + flags)
                .orElse(flags.isEmpty() ? "" : ". Say what they mean, for example with " + flags);
    }

    private String pairFlags() {
        return "--columns prompt=%s chosen=%s rejected=%s (swap the last two if chosen is not the better answer)"
                .formatted(quoted(TwoAnswers.guessPair(texts()).stream()));
    }

    private boolean namesPair() { return texts().stream().map(TwoAnswers::side).distinct().count() == 3; }

    private static boolean isId(String column) { return RatingCell.words(column).matches("(.*_)?(id|index)"); }

    private List<String> texts() { return sampled.withWords().stream().filter(column -> !isId(column)).toList(); }

    private static Object[] quoted(Stream<String> columns) { return columns.map(ColumnNames::forShell).toArray(); }

    /**
     * Names a rating or a vote if there is one, because otherwise each answer, or the first one, would count as good.
     *
     * @param compared whether the user has asked for pairs. If not, the names of two answers must differ only at the end.
     */
    private Optional<String> judgementFlags(boolean compared) {
        List<String> filled = sampled.all().stream()
                .filter(column -> !isId(column) && !sampled.ratings(column).isEmpty()).toList().reversed();
        return Stream
                .concat(filled.stream().map(this::ratingFlags), filled.stream().map(vote -> voteFlags(vote, compared)))
                .flatMap(Optional::stream).findFirst()
                .or(() -> namesPair() ? Optional.of(pairFlags()) : Optional.empty());
    }

    private Optional<String> ratingFlags(String rating) {
        List<String> others = texts().stream().filter(column -> !column.equals(rating)).limit(2).toList();
        boolean named = RatingNames.isJudgement(rating) && !Part.BETTER.isNamed(rating);
        boolean thumbs = sampled.ratings(rating).stream().allMatch(
                value -> named ? BinaryLabel.ofRating(value).isPresent() : BinaryLabel.isVerdict(value));
        if (others.size() < 2 || !thumbs && !(named && sampled.mostly(rating, JsonNode::isNumber))) {
            return Optional.empty();
        }
        return Optional.of(("--columns prompt=%s completion=%s "
                + (thumbs ? "label=%s" : "score=%s (ranks= if a lower number is better)"))
                .formatted(quoted(Stream.concat(others.stream(), Stream.of(rating)))));
    }

    private Optional<String> voteFlags(String vote, boolean compared) {
        List<String> all = texts().stream().filter(column -> !column.equals(vote)).toList();
        List<String> others = all.stream().limit(3).toList();
        boolean two = compared || all.size() == 3
                && all.stream().skip(1).map(name -> name.replaceFirst(".$", "")).distinct().count() == 1;
        boolean fits = two && others.size() == 3 && sampled.mostly(vote, value -> value.isValueNode()
                && (value.asString("").matches(".|-?[0-3]\\.0") || TwoAnswers.place(value, others.subList(1, 3))
                        .isPresent() && value.asString("").split(" ").length <= 3));
        return fits
                ? Optional.of("--columns prompt=%s first=%s second=%s better=%s"
                        .formatted(quoted(Stream.concat(others.stream(), Stream.of(vote)))))
                : Optional.empty();
    }

    private DataException unknown(DataKind kind) {
        if (ColumnNames.areTexts(sampled.all()) && sampled.all().size() > 1) { return withoutHeader(); }
        String found = where + ": the columns " + String.join(", ", sampled.all()) + " do not fit "
                + kind.title();
        Optional<String> export = export();
        if (export.isPresent()) { return new DataException(found + ": " + export.get()); }
        if (kind == DataKind.DEMONSTRATIONS && looksLike(Shape.PREFERENCE)) {
            return new DataException(found + ". They are preference data, for methods such as dpo. To train on the"
                    + " chosen answers, set " + (sampled.named("prompt").isPresent()
                            ? "prompt_field: prompt and completion_field: chosen"
                            : "dataset_text_field: chosen, and dialogue_format: hh if turns are marked Human: and Assistant:"));
        }
        Optional<String> judgement = sampled.all().stream().filter(RatingNames::isJudgement).findFirst();
        if (kind.compares() && judgement.isPresent() && looksLike(Shape.PROMPT_COMPLETION)) {
            return new DataException(found + ": " + Feedback.unclear(judgement.get()));
        }
        String hint = Arrays.stream(Shape.values()).sorted(Comparator.comparing(Shape::demonstrates))
                .filter(shape -> shape != Shape.PROMPT && !kind.shapes().contains(shape) && looksLike(shape))
                .findFirst().map(shape -> ". They look like " + DataKind.of(shape).title()
                        + ", for which there are other methods")
                .orElse("");
        return DataException.ofColumns(found + hint, (hint.isEmpty() ? suggestion(kind) : "") + ".\nExpected one of:"
                + kind.examples() + "\nor name the "
                + switch (kind) {
                    case DEMONSTRATIONS -> "columns: dataset_text_field for texts, messages_field for dialogues, or"
                            + " prompt_field and completion_field (translation.en is a field inside a column)";
                    case PROMPTS -> "column of the prompts with prompt_field";
                    default -> "columns with the setting columns, such as chosen=better_answer";
                });
    }

    private DataException withoutHeader() {
        return new DataException(sampled.rows().getFirst().origin().file()
                + ": the first line has texts, and no names of"
                + " columns. Add a header, such as prompt and completion, or prompt, chosen and rejected. If each line"
                + " ranks texts, these rankings have no prompts, which hone rlhf and hone dpo need. Add them; without"
                + " prompts, only hone reward-ranked and hone data --kind ranked read such a .tsv file");
    }

    private boolean looksLike(Shape shape) {
        try {
            return new ShapeReader(sampled, where, Map.of(), true, DataKind.of(shape)).read(shape, "").isPresent();
        } catch (DataException ambiguous) {
            return true;
        }
    }

    /** Advice for labelling tools that export nested columns. */
    private Optional<String> export() {
        return Optional
                .of("these are Argilla's records, whose columns are below fields and responses; export them flat,"
                        + " with dataset.records.to_datasets().to_json(\"rows.json\")")
                .filter(_ -> sampled.named("fields").isPresent() && sampled.named("responses").isPresent());
    }
}
