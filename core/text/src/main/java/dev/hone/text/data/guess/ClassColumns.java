package dev.hone.text.data.guess;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.RowTexts;
import dev.hone.text.data.Cells;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Part;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.text.data.file.ToolExports;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import tools.jackson.databind.JsonNode;

/**
 * The columns of rows for a classifier. A name can join several columns with {@code +}.
 *
 * @param first the first text of a pair; empty if a row has one text
 * @param label the class, the labels or the answer; empty if the rows have only texts
 * @param several whether the role {@code labels} has named the column, so that a row can have any number of labels
 */
public record ClassColumns(String first, String text, String label, boolean several) {
    private static final List<String> TEXTS = List.of("text", "sentence", "content", "utterance", "review", "message",
            "comment", "comment_text", "ticket", "body", "description");
    private static final List<String> LABELS = List.of("label_text", "label_name", "label", "class", "category",
            "intent", "sentiment", "emotion", "labels", "classes", "categories", "intents", "emotions", "tags", "cats");
    /** The usual names of the two texts of a pair. */
    private static final List<List<String>> PAIRS = Stream.of("premise hypothesis", "sentence1 sentence2",
            "sentence_1 sentence_2", "sentence_a sentence_b", "question1 question2", "text1 text2", "text_1 text_2",
            "text_a text_b", "text text_pair", "claim evidence").map(pair -> List.of(pair.split(" "))).toList();
    private static final int LONGEST_NAME = 100;
    /** The field of a sample with the name that its file stores for the number of its class. */
    private static final String STORED_NAME = "name of the class";
    /** The cell of a row that its file marks as having no class. */
    static final String UNLABELLED = "-1 (no label)";

    /**
     * Finds the columns in the first rows of some files. The roles {@code prompt}, {@code completion} and {@code label}
     * or {@code labels} name them.
     *
     * @param certain whether the model can only classify. Two columns can then have any names, and questions with answers
     *     are a FAQ.
     */
    public static Optional<ClassColumns> find(List<String> inputs, ReadOptions options, boolean certain) {
        Map<String, String> named = options.columns().roles();
        if (!Set.of("prompt", "completion", "label", "labels").containsAll(named.keySet())) { return Optional.empty(); }
        List<Row> rows = SchemaDetector.firstRows(inputs, options);
        return rows.isEmpty()
                ? Optional.empty()
                : new Search(new SampledColumns(rows, options::hides), named, certain).find();
    }

    /** Searches rows that are already read, if the user has named no columns. */
    static Optional<ClassColumns> find(SampledColumns rows, boolean certain) {
        return new Search(rows, Map.of(), certain).find();
    }

    /**
     * Finds the texts for a trained classifier. The rows need no labels.
     *
     * @param trained the columns of its training. They count if the rows have them, and if no role names others.
     */
    public static Optional<ClassColumns> texts(List<String> inputs, ReadOptions options, ClassColumns trained) {
        Map<String, String> named = options.columns().roles();
        SampledColumns columns = new SampledColumns(SchemaDetector.firstRows(inputs, options), options::hides);
        Optional<ClassColumns> found = find(inputs, options, true);
        if (named.containsKey("prompt") && named.containsKey("completion") && trained.isPair()) {
            return Optional.of(new ClassColumns(named.get("prompt"), named.get("completion"),
                    named.getOrDefault("label", named.getOrDefault("labels", "")), false));
        }
        if (!named.containsKey("prompt") && !named.containsKey("completion") && !trained.text.isEmpty()
                && columns.all().containsAll(trained.textColumns())) {
            String label = found.map(ClassColumns::label).filter(name -> !trained.textColumns().contains(name))
                    .orElse("");
            return Optional.of(new ClassColumns(trained.first, trained.text, label, false));
        }
        return found.or(() -> new Search(columns, named, true).withLabel(""));
    }

    /** The search in the first rows. */
    private record Search(SampledColumns columns, Map<String, String> named, boolean certain) {
        Optional<ClassColumns> find() {
            Optional<String> given = Optional.ofNullable(named.getOrDefault("labels", named.get("label")));
            if (named.containsKey("prompt") && named.containsKey("completion")) {
                String answer = named.get("completion");
                if (given.orElse(answer).equals(answer)) {
                    return Optional.of(columnsOf("", named.get("prompt"), answer)).filter(_ -> certain);
                }
                return Optional.of(columnsOf(named.get("prompt"), answer, given.orElseThrow()))
                        .filter(pair -> certain || !isVerdict(pair.label));
            }
            Optional<String> label = given.or(() -> known(LABELS).filter(this::hasNames).findFirst())
                    .or(this::annotated);
            if (!certain || given.isPresent()) { return label.flatMap(this::withLabel); }
            // The category of a FAQ's entry is no judgement of its question and answer.
            boolean judges = label.filter(name -> Part.english(name).matches("label.*|class")).isPresent()
                    || known(Part.SCORE.names()).anyMatch(column -> columns.fits(column, Cells::isNumber));
            return faq().filter(_ -> !judges).or(() -> label.flatMap(this::withLabel)).or(this::flags)
                    .or(this::anyTwo);
        }

        /** In Label Studio, the project names the column of the classes. It is the only one other than the text. */
        private Optional<String> annotated() {
            Optional<String> text = namedText().or(() -> known(TEXTS).findFirst());
            if (text.isEmpty() || columns.named(ToolExports.ANNOTATION).isEmpty()) { return Optional.empty(); }
            List<String> rest = others(text.get(), "annotator", "created_at", "updated_at", "lead_time");
            return rest.stream().findFirst().filter(column -> rest.size() == 1 && hasNames(column)
                    && !isOfDialogue(column) && !RatingNames.isJudgement(column)
                    && columns.values(column).distinct().count() < columns.values(column).count());
        }

        private ClassColumns columnsOf(String first, String text, String label) {
            return new ClassColumns(first, text, label, named.containsKey("labels") || parts(label).size() > 1);
        }

        private Stream<String> known(List<String> names) {
            return names.stream().flatMap(name -> columns.named(name).stream());
        }

        private Optional<String> namedText() {
            return Optional.ofNullable(named.getOrDefault("completion", named.get("prompt")));
        }

        /** The columns that are neither these nor ids, dates or addresses. */
        private List<String> others(String... taken) {
            List<String> rest = new ArrayList<>(columns.all());
            Stream.of(taken).map(ClassColumns::parts).forEach(rest::removeAll);
            rest.removeIf(columns::isMetadata);
            return rest;
        }

        Optional<ClassColumns> withLabel(String label) {
            List<String> rest = others(label);
            if (namedText().isEmpty()) {
                for (List<String> names : PAIRS) {
                    List<String> pair = known(names).toList();
                    if (pair.size() == 2) { return Optional.of(columnsOf(pair.getFirst(), pair.getLast(), label)); }
                }
            }
            Optional<String> text = namedText().or(() -> known(TEXTS).filter(rest::contains).findFirst())
                    .or(() -> rest.size() == 1 ? Optional.of(rest.getFirst()) : Optional.empty());
            List<String> texts = rest.stream().filter(column -> columns.fits(column, Cells::isText)).toList();
            boolean asked = texts.stream()
                    .anyMatch(column -> Part.QUESTION.isNamed(column) || Part.TASK.isNamed(column));
            if (certain && namedText().isEmpty() && texts.size() == 2 && (text.isEmpty() || asked)) {
                return Optional.of(columnsOf(texts.getFirst(), texts.getLast(), label));
            }
            if (text.isEmpty() || !columns.fits(text.get(), JsonNode::isValueNode)) { return Optional.empty(); }
            boolean dialogue = others(label, text.get()).stream().anyMatch(Search::isOfDialogue)
                    || isVerdict(label) && isOfDialogue(text.get()) && !TEXTS.contains(Part.english(text.get()));
            return Optional.of(columnsOf("", text.get(), label)).filter(_ -> certain || !dialogue);
        }

        private static boolean isOfDialogue(String column) {
            return Stream.of(Part.TASK, Part.QUESTION, Part.COMPLETION, Part.CHOSEN, Part.MESSAGES)
                    .anyMatch(part -> part.isNamed(column));
        }

        private Optional<ClassColumns> faq() {
            Optional<String> question = namedText()
                    .or(() -> Stream.concat(known(Part.QUESTION.names()), known(Part.TASK.names())).findFirst());
            return known(Part.COMPLETION.names()).filter(column -> columns.fits(column, JsonNode::isValueNode))
                    .findFirst().flatMap(answer -> question.filter(text -> !text.equals(answer))
                            .filter(text -> columns.fits(text, JsonNode::isValueNode))
                            .map(text -> columnsOf("", text, answer)));
        }

        /** A text, and a column of 0 and 1 for each label. */
        private Optional<ClassColumns> flags() {
            List<String> flags = others().stream().filter(column -> columns.values(column).findAny().isPresent()
                    && columns.fits(column,
                            value -> value.isValueNode() && value.asString().matches("(?i)[01](\\.0)?|true|false")))
                    .toList();
            return flags.size() < 2 ? Optional.empty() : withLabel(String.join("+", flags));
        }

        /** Of two columns, the one with fewer different values has the classes. Answers follow their questions. */
        private Optional<ClassColumns> anyTwo() {
            Optional<String> text = namedText().or(() -> known(TEXTS).findFirst());
            List<String> rest = others(text.orElse(""));
            if (rest.size() != (text.isPresent() ? 1 : 2)) { return Optional.empty(); }
            return rest.reversed().stream()
                    .filter(column -> hasNames(column)
                            || columns.fits(column, value -> value.isString() && !Cells.isNumber(value)))
                    .min(Comparator.comparingLong(column -> columns.values(column).distinct().count()))
                    .flatMap(this::withLabel);
        }

        /** Whether a column has numbers or truth values, which can also judge an answer. */
        private boolean isVerdict(String column) {
            if (columns.ratings(column).stream()
                    .allMatch(value -> value.isNumber() || BinaryLabel.ofRating(value).isPresent())) {
                return true;
            }
            return columns.fits(column, value -> Cells.isNumber(value) || BinaryLabel.of(value).isPresent());
        }

        private boolean hasNames(String column) {
            List<JsonNode> values = columns.values(column).map(JsonText::unpacked)
                    .map(ClassNames::choices)
                    .flatMap(value -> value.isArray() ? value.valueStream() : Stream.of(value)).toList();
            List<JsonNode> numeric = values.stream().filter(Cells::isNumber).toList();
            boolean tokens = columns.named("input_ids").isPresent();
            return !values.isEmpty() && !tokens
                    && values.stream()
                            .allMatch(value -> value.isValueNode() && value.asString().length() <= LONGEST_NAME)
                    && (2 * numeric.size() < values.size()
                            || numeric.stream().allMatch(value -> value.isBoolean() || value.asDouble(0.5) % 1 == 0));
        }
    }

    private static List<String> parts(String name) {
        return Stream.of(name.split("\\+")).map(String::strip).filter(part -> !part.isEmpty()).toList();
    }

    private List<String> textColumns() { return parts(first + "+" + text); }

    public boolean isPair() { return !first.isEmpty(); }

    /** Whether the column of the classes has a usual name for one, so that it holds no answers. */
    boolean namesClasses() { return several || LABELS.contains(Part.english(label)); }

    /** The value of the setting {@code columns} that names these columns. */
    public Map<String, String> roles() {
        Map<String, String> roles = new LinkedHashMap<>();
        if (isPair()) { roles.put("prompt", first); }
        roles.put("completion", text);
        roles.put(several ? "labels" : "label", label);
        return roles;
    }

    /** Reads the texts. The first text of a pair is the sample's prompt. {@link ClassNames} gives the classes. */
    public Dataset read(List<String> inputs, ReadOptions options) {
        Dataset rows = readTexts(inputs, options);
        Map<Path, List<String>> names = new HashMap<>();
        for (Path file : DataFiles.find(inputs)) {
            if (!file.toString().toLowerCase(Locale.ROOT).endsWith(".parquet")) { continue; }
            try (RowReader reader = DataFiles.open(file, false)) {
                reader.classNames().forEach((column, stored) -> {
                    if (ColumnNames.normal(column).equals(ColumnNames.normal(label))) { names.put(file, stored); }
                });
            }
        }
        if (names.isEmpty()) { return rows; }
        return rows.with(
                RowList.map(rows.samples(), row -> withName(row, names.getOrDefault(row.origin().file(), List.of()))));
    }

    private Sample withName(Sample row, List<String> names) {
        if (names.isEmpty()) { return row; }
        UnaryOperator<String> name = number -> {
            if (number.isEmpty() || number.equals("-1")) { return UNLABELLED; }
            return number.matches("\\d{1,9}") && Integer.parseInt(number) < names.size()
                    ? names.get(Integer.parseInt(number))
                    : number;
        };
        String cell = rawCell(row);
        String named = JsonText.container(cell).map(list -> JsonText.MAPPER
                .writeValueAsString(list.valueStream().map(number -> name.apply(number.asString(""))).toList()))
                .orElseGet(() -> name.apply(cell));
        return row.at(row.origin(), RowTexts.with(row.fields(), STORED_NAME, named));
    }

    private Dataset readTexts(List<String> inputs, ReadOptions options) {
        List<String> kept = Stream.of(List.of(label), parts(label), options.fields()).flatMap(List::stream)
                .filter(name -> !name.isEmpty()).distinct().toList();
        Map<String, String> roles = new HashMap<>(Map.of("text", text, "first text", first, "label", label));
        roles.values().removeIf(String::isEmpty);
        return DatasetReader.read(inputs,
                options.withKind(DataKind.DEMONSTRATIONS).withDialogueFormat(DialogueFormat.NONE)
                        .withColumns(options.columns().ofTexts(roles)).withFields(kept));
    }

    /** The class of a sample: the name that a Parquet file stores for its number, or else its cell. */
    public String cell(Sample sample) {
        return Objects.requireNonNullElseGet(sample.fields().get(STORED_NAME), () -> rawCell(sample));
    }

    /** The cell with the class of a sample, as it is written. The labels of several columns become a JSON list. */
    String rawCell(Sample sample) {
        Optional<String> cell = Columns.text(sample.fields(), label);
        if (cell.isPresent() || parts(label).size() < 2) { return cell.orElse("").strip(); }
        return JsonText.MAPPER.writeValueAsString(parts(label).stream()
                .filter(flag -> Columns.text(sample.fields(), flag).orElse("").strip()
                        .matches("(?i)1(\\.0)?|true|yes|x"))
                .toList());
    }

    /** The text of a sample, or the second one of a pair. */
    public static String text(Sample sample) { return sample.answers().getFirst().text(); }
}
