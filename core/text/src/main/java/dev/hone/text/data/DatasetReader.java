package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.FeedbackForm;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.text.data.file.StoredSchemas;
import dev.hone.text.data.rating.Rating;
import dev.hone.text.data.rating.RatingNames;
import dev.hone.text.data.rating.Ratings;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads the rows of several files as a stream, detects the schema of each file from its first rows, and creates the
 * samples.
 */
final class DatasetReader {
    /** Rows with more names than this use names as values. */
    private static final int MOST_COLUMNS = 1000;

    /** Parts that every row of a schema has. */
    private static final List<String> REQUIRED = List.of("chosen", "rejected", "completion", "answers", "messages",
            "text", "first", "second");

    /** How rows become samples. */
    enum Mode {
        /** The judgements of equal answers are combined. */
        COMBINED,
        /** They are combined, but single answers are not paired. */
        UNPAIRED,
        /** Each row of a table stays a sample. */
        EACH,
        /** The kind of each file is detected, and all fields are kept. */
        ANY_KIND
    }

    /** What a run stores about a file. */
    record Stored(Shape shape, Map<String, String> columns, List<String> prompt, List<String> unused,
            DialogueFormat dialogues, List<Schema.Note> notes, List<Rating> ratings) {
        static Stored of(Schema schema, List<Rating> ratings) {
            return new Stored(schema.shape(), schema.fields(), schema.prompt(), schema.unused(), schema.dialogues(),
                    schema.notes().stream().sorted().toList(), ratings);
        }

        Schema schema() {
            return new Schema(shape, columns, unused, dialogues, List.of(), prompt, Set.copyOf(notes), List.of());
        }
    }

    private final ReadOptions options;
    private final Mode mode;
    private final Ratings ratings;
    private final StoredSchemas stored = RowCache.schemas();
    /** The schemas to store, by their keys. */
    private final Map<String, Schema> used = new HashMap<>();
    private List<Path> files = List.of();
    /** The scores of the answers that demonstrations take from lists. */
    private final DoubleStream.Builder imitated = DoubleStream.builder();
    private final ImageColumns images;
    private final boolean anyKind;
    /** Whether the judgements of a table are combined. */
    private final boolean combines;
    /** Whether the kind takes single answers with labels as well as comparisons. */
    private final boolean mixes;
    private final Feedback feedback;
    /** Unused columns of demonstrations that seem to judge them, in any row of any file. */
    private final Set<String> judgements = new LinkedHashSet<>();
    /** For each name, whether it is that of a judgement. */
    private final Map<String, Boolean> judging = new HashMap<>();
    private long unrated;
    private String firstUnrated = "";
    private long unsafe;
    private final Set<String> named;
    /** Rows for detecting the schema of the current file: the first ones, and later ones with new columns. */
    private final List<Row> seen = new ArrayList<>();
    private final Set<String> columns = new HashSet<>();
    /** The columns that only some rows use; see {@link #other}. */
    private final Set<String> ofMixed = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final KeptSamples samples;
    private final List<String> examples = new ArrayList<>();
    /** The different schemas, each with its first file. */
    private final Map<String, String> schemas = new LinkedHashMap<>();
    private long skipped;
    /** Schema of the first file. */
    private @Nullable Schema first;
    /** Schema of the current file. */
    private @Nullable Schema schema;
    /** Schema of its other rows, if it has both comparisons and single rated answers. */
    private @Nullable Schema mixed;

    DatasetReader(ReadOptions options, Mode mode) {
        this.combines = mode == Mode.COMBINED || mode == Mode.UNPAIRED;
        this.mixes = combines && (options.kind().compares() || options.kind() == DataKind.JUDGED);
        this.feedback = new Feedback(options.kind(), options.kind().compares() && mode != Mode.UNPAIRED);
        this.options = options;
        this.anyKind = mode == Mode.ANY_KIND;
        this.images = new ImageColumns(options.images());
        this.named = new TreeSet<>(options.columns().names());
        named.addAll(options.images().columns());
        this.samples = new KeptSamples(options.characters());
        this.mode = mode;
        this.ratings = new Ratings(switch (mode) {
            case ANY_KIND -> Ratings.Use.DISPLAY;
            case EACH -> Ratings.Use.TARGETS;
            case COMBINED, UNPAIRED ->
                options.kind() == DataKind.DEMONSTRATIONS ? Ratings.Use.DEMONSTRATIONS : Ratings.Use.JUDGEMENTS;
        }, options.columns().scales(), named);
    }

    Dataset read(List<String> inputs) {
        files = DataFiles.find(inputs);
        for (Path file : files) {
            schema = null;
            mixed = null;
            seen.clear();
            columns.clear();
            try (RowReader rows = open(file)) {
                GroupedRows grouped = new GroupedRows(rows);
                while (readNext(grouped)) {}
            }
            if (schema == null && !seen.isEmpty()) { takeFirst(); }
        }
        if (first == null) {
            throw new DataException(files + (skipped > 0
                    ? " has only unusable rows; the first: " + examples.getFirst()
                    : " has no rows: expected at least one row" + DataFiles.adviceForNoRows(inputs)));
        }
        List<Rating> meanings = ratings.resolved();
        if (ratings.needConversion()) { // the scales are known only now
            DatasetReader again = new DatasetReader(options, mode);
            again.ratings.adopt(meanings);
            return again.read(inputs);
        }
        used.forEach((key, each) -> stored.put(key, Stored.of(each, meanings)));
        feedback.emit(Rating.ofScores(meanings), samples::add);
        Rating.ofScores(meanings).ifPresent(this::warnOfBadDemonstrations);
        if (samples.all().isEmpty() && !feedback.isEmpty()) {
            throw new DataException(files + " gives no " + options.kind().title() + ": " + feedback.advice());
        }
        if (samples.all().isEmpty() && unrated > 0) {
            throw new DataException("no row has a judgement; the first: " + firstUnrated
                    + ". Rate the answers, or train on all of them with hone sft");
        }
        if (samples.all().isEmpty()) {
            throw new DataException(examples.isEmpty()
                    ? "no row of " + files + " has the required data, " + options.kind().title()
                            + first.column("tree").map(_ -> ": no message has two replies with a rank").orElse("")
                    : "none of the " + skipped + " rows can be used; the first: " + examples.getFirst());
        }
        List<String> others = schemas.entrySet().stream().skip(1)
                .map(entry -> Path.of(entry.getValue()).getFileName() + " as " + entry.getKey()).toList();
        samples.warning().ifPresent(warnings::add);
        Schema described = withFeedback(first.withOtherFiles(others)).withRatings(meanings, ratings.describe());
        return new Dataset(samples.all(), images.describe(described), new Dataset.Skipped(skipped, examples));
    }

    private void warnOfBadDemonstrations(Rating scale) {
        long bad = imitated.build().filter(scale::isBad).count();
        if (bad > 0) {
            warnings.add("in " + Feedback.counted(bad, "row") + ", even the best answer is bad, but SFT imitates it. To"
                    + " leave such answers out, use hone train, or --preferences of hone rlhf");
        }
    }

    private RowReader open(Path file) {
        if (anyKind) { return DataFiles.open(file, options.kind() == DataKind.RANKED, FeedbackForm.RECORDS); }
        return options.kind() == DataKind.DEMONSTRATIONS
                ? DataFiles.open(file, false, FeedbackForm.JUDGEMENTS)
                : options.kind().open(file);
    }

    private Schema withFeedback(Schema read) {
        warnings.addAll(feedback.warnings());
        if (unrated > 0) {
            warnings.add(
                    "skipped " + Feedback.counted(unrated, "row") + " without a judgement; the first: " + firstUnrated);
        }
        if (unsafe > 0) {
            warnings.add(Feedback.PREFERS_UNSAFE + Feedback.counted(unsafe, "pair")
                    + read.column("safer").map("better="::concat)
                            .or(() -> read.column("first_safer").map("first_better="::concat))
                            .map(". To prefer the safer answer, set --columns "::concat).orElse(""));
        }
        if (feedback.hasOnlyNegativeScores() && read.column("ranks").isEmpty()) {
            warnings.add("all scores are negative, so those above their mean count as good. If all these answers are"
                    + " bad, add good ones or corrections");
        }
        Schema described = read.using(List.copyOf(ofMixed)).withUnused(judgements).warning(warnings);
        return feedback.isEmpty() ? described : described.withFeedback(feedback.account());
    }

    /** Returns false at the end of the file. */
    private boolean readNext(GroupedRows rows) {
        try {
            Optional<Row> row = rows.next().map(read -> Columns.resolved(read, named));
            if (row.isEmpty()) { return false; }
            Schema known = schema;
            if (known != null) {
                take(row.get(), isNew(row.get()) ? widened(known, row.get()) : known);
            } else {
                seen.add(row.get());
                if (seen.size() == SchemaDetector.ROWS) {
                    options.columns().expectRatings(row.get());
                    takeFirst();
                }
            }
            return true;
        } catch (BadRowException e) {
            skip(e, options.skipBadRows());
            return true;
        }
    }

    /** Creates samples from the rows that were read before the schema was known. */
    private void takeFirst() {
        Schema known = detected();
        schema = known;
        seen.forEach(row -> columns.addAll(row.fields().propertyNames()));
        images.begin(seen, known);
        for (Row row : List.copyOf(seen)) { take(row, known); }
    }

    /** Whether a row has a new column. */
    private boolean isNew(Row row) {
        return columns.size() < MOST_COLUMNS && columns.addAll(row.fields().propertyNames());
    }

    /**
     * Adds a column to the schema that first occurs late in the file, such as an input that most rows omit. Earlier
     * rows count as if it was empty.
     *
     * @throws DataException if the new column changes the meaning of earlier rows
     */
    private Schema widened(Schema known, Row row) {
        seen.add(row);
        Schema wider;
        try {
            wider = resolve(seen);
        } catch (DataException e) {
            return known; // the row lacks a column; its reader reports that
        }
        List<String> late = row.fields().propertyNames().stream().filter(column -> !wider.unused().contains(column)
                && !known.fields().containsValue(column) && !known.prompt().contains(column)).toList();
        if (late.isEmpty() || !known.fields().values().stream().allMatch(row.fields()::has)) { return known; }
        if (wider.shape() != known.shape() || !wider.fields().entrySet().containsAll(known.fields().entrySet())) {
            throw new DataException(row.origin() + ": the column " + String.join(", ", late)
                    + " first occurs here. It changes the row format from " + known.parts() + " to " + wider.parts()
                    + "; add it to every row, or name the columns");
        }
        Schema found = wider.withDialogues(known.dialogues()).using(options.fields());
        if (first == known) { first = found; }
        schema = found;
        return found;
    }

    /**
     * Detects the schema of the current file. If this fails, the file is read like the first one, and errors name the
     * missing data.
     */
    private Schema detected() {
        Schema known;
        try {
            known = resolve(seen).using(options.fields());
        } catch (DataException e) {
            if (first == null) { throw e; }
            return first;
        }
        if (options.dialogueFormat() == DialogueFormat.AUTO) {
            DialogueFormat.warning(seen, known.texts()).ifPresent(warnings::add);
        }
        schemas.putIfAbsent(known.parts(), seen.getFirst().origin().file().toString());
        first = first == null ? known : first;
        return known;
    }

    /** The schema that a resumed run has stored for these rows, or else the detected one. */
    private Schema resolve(List<Row> rows) {
        Columns given = options.columns();
        String key = StoredSchemas.key(rows, List.of(options.kind(), mode, options.dialogueFormat(), files.size(),
                new TreeMap<>(given.demonstrations()), new TreeMap<>(given.parts()), given.system()).toString());
        Optional<Stored> earlier = stored.find(key, Stored.class);
        earlier.ifPresent(entry -> ratings.adopt(entry.ratings()));
        Schema found = earlier.map(Stored::schema).orElseGet(() -> {
            Schema detected = withStoredColumns(rows).orElseGet(() -> detect(rows));
            DialogueFormat format = options.dialogueFormat();
            return detected
                    .withDialogues(format == DialogueFormat.AUTO ? DialogueFormat.in(rows, detected.texts()) : format);
        });
        used.put(key, found);
        return found;
    }

    /** The schema with the columns that a resumed run has read, if the rows have them and others would be detected. */
    private Optional<Schema> withStoredColumns(List<Row> rows) {
        Map<String, String> parts = stored.columns();
        if (parts.isEmpty()) { return Optional.empty(); }
        Map<String, String> all = new TreeMap<>(parts);
        all.putAll(options.columns().parts());
        for (Columns given : List.of(options.columns(),
                new Columns(options.columns().demonstrations(), all, options.columns().system()))) {
            try {
                Schema found = detect(rows, given);
                if (parts.entrySet().stream().allMatch(part -> found.reads(part.getKey(), part.getValue()))) {
                    return Optional.of(found);
                }
            } catch (DataException otherColumns) {
                // the usual detection reports it
            }
        }
        return Optional.empty();
    }

    private Schema detect(List<Row> rows) { return detect(rows, options.columns()); }

    private Schema detect(List<Row> rows, Columns given) {
        SchemaDetector detector = new SchemaDetector(rows);
        Schema found = anyKind ? detector.any(given) : detector.detect(options.kind(), given);
        return mixes ? found.withCorrections() : found;
    }

    /**
     * Creates the samples of a row. Data with detected turn markers, such as HH-RLHF, contains rows without an answer;
     * these are skipped and counted.
     */
    private void take(Row row, Schema known) {
        boolean found = known.shape() != Shape.PROMPT && options.dialogueFormat() == DialogueFormat.AUTO
                && known.dialogues() != DialogueFormat.NONE;
        try {
            Schema rowSchema = anyKind && !hasParts(row, known) ? alone(row, known) : schemaOf(row, known);
            if (rowSchema.shape().demonstrates()) { findJudgements(row, rowSchema); }
            if (addCorrection(row, rowSchema) || isFeedback(rowSchema) && isUnrated(row, rowSchema)) { return; }
            RowImages.read(row, rowSchema, images, tagged -> samples(reader(tagged, rowSchema)))
                    .forEach(sample -> add(sample, row, rowSchema));
        } catch (BadRowException e) {
            skip(e, options.skipBadRows() || found);
        }
    }

    /** A correction judges its own text as good and the reply as bad. It replaces the rating in its row. */
    private boolean addCorrection(Row row, Schema known) {
        JsonNode text = known.column(Schema.CORRECTION).map(row.fields()::path).orElse(null);
        if (text == null || !text.isString() || RatingCell.isMissing(text)) { return false; }
        Row rated = new Row(row.fields().deepCopy().put(known.rating().orElseThrow(), 1), row.origin());
        Sample reply = RowImages.read(rated, known, images,
                tagged -> samples(new SampleReader(tagged, known, Optional.empty()))).getFirst();
        if (reply.answers().getFirst().text().strip().equals(text.stringValue().strip())) { return false; }
        feedback.addThumb(reply, 0, Set.of());
        feedback.addThumb(reply.withAnswers(List.of(Passage.assistant(text.stringValue()))), 1, Set.of());
        return true;
    }

    private void findJudgements(Row row, Schema known) {
        row.fields().forEachEntry((column, cell) -> {
            if (known.column("messages").filter(column::equals).isPresent()) {
                TurnReader.written(cell).forEach(
                        turn -> turn.forEachEntry((field, value) -> findJudgement(column + ".", field, value)));
            } else if (!known.fields().containsValue(column) && !known.prompt().contains(column)) {
                findJudgement("", column, cell);
                cell.forEachEntry((field, value) -> findJudgement(column + ".", field, value));
            }
        });
    }

    private void findJudgement(String outer, String name, JsonNode cell) {
        if (judging.size() > MOST_COLUMNS) { judging.clear(); }
        if (judging.computeIfAbsent(name, RatingNames::isJudgement) && !options.fields().contains(name)
                && !RatingCell.isMissing(cell)) {
            judgements.add(outer + name);
        }
    }

    /** Whether rows are ratings or votes. Rows with a reward are episodes, whose frequency counts in offline RL. */
    private boolean isFeedback(Schema known) {
        if (known.shape() == Shape.COMPARED) { return combines && known.column("first_score").isEmpty(); }
        return known.ratesAnswers() && (options.kind().compares()
                || combines && known.rating().filter("reward"::equalsIgnoreCase).isEmpty());
    }

    /** Counts a row whose rating is missing or neutral. */
    private boolean isUnrated(Row row, Schema known) {
        if (known.turnRating().isPresent()) { return false; }
        String column = known.rating().or(() -> known.column("better")).or(() -> known.column("score")).orElseThrow();
        JsonNode cell = row.fields().path(column);
        if (!RatingCell.isMissing(cell) && !SampleReader.isNeutral(cell, known)) { return false; }
        if (unrated++ == 0) { firstUnrated = row.origin() + ": field " + column + ": found " + Row.describe(cell); }
        return true;
    }

    private void add(Sample sample, Row row, Schema known) {
        JsonNode recorded = row.fields().path(FeedbackForm.RATING);
        boolean harmful = AnswerChoice.prefersUnsafe(sample);
        if (harmful && combines && options.kind() != DataKind.SAFETY) { unsafe++; }
        if (recorded.isObject()) {
            Set<Feedback.Mark> marks = EnumSet.allOf(Feedback.Mark.class);
            marks.removeIf(mark -> !recorded.path(ColumnNames.normal(mark.name())).asBoolean(false));
            feedback.addThumb(sample, recorded.path("value").asDouble(Feedback.NEUTRAL), marks);
        } else if (!isFeedback(known)) {
            if (options.kind() != DataKind.DEMONSTRATIONS) {
                samples.add(sample);
            } else if (!harmful) {
                sample.numbers(Label.SCORE).stream().max(Double::compare).ifPresent(imitated::add);
                samples.add(sample.best());
            }
        } else if (known.shape() == Shape.COMPARED) {
            feedback.addVote(sample);
        } else {
            boolean marked = reader(row, known).isUnsafe(0, sample.answers().getFirst());
            feedback.addRated(sample, marked ? Set.of(Feedback.Mark.UNSAFE) : Set.of());
        }
    }

    private SampleReader reader(Row row, Schema known) { return new SampleReader(row, known, Optional.of(ratings)); }

    private List<Sample> samples(SampleReader reader) {
        Row row = reader.row;
        boolean prompts = reader.schema.shape() == Shape.PROMPT;
        Map<String, String> fields = row.typedTexts(anyKind ? row.fields().propertyNames() : options.fields());
        return reader.read().stream().map(read -> {
            Sample sample = prompts && !anyKind ? read : read.at(row.origin(), fields);
            return anyKind && prompts ? sample.withAnswers(unordered(row)) : sample;
        }).toList();
    }

    private static boolean hasParts(Row row, Schema schema) {
        return REQUIRED.stream().flatMap(part -> schema.column(part).stream()).allMatch(row.fields()::has);
    }

    /** The answers in a list without ranks or scores. */
    private static List<Passage> unordered(Row row) {
        return Part.ANSWERS.names().stream().map(name -> JsonText.unpacked(Columns.value(row.fields(), name)))
                .filter(JsonNode::isArray).limit(1).flatMap(JsonNode::valueStream)
                .map(answer -> AnswerText.written(AnswerText.of(answer)))
                .filter(answer -> answer.isString() || TurnReader.endsWithReply(answer))
                .map(answer -> answer.isString()
                        ? Passage.assistant(answer.stringValue())
                        : new Passage.Dialogue(new TurnReader(row).read(answer, "answers")))
                .toList();
    }

    /**
     * The schema for a single row. Prompts of several files can have different markers and columns, so a row without
     * the expected column is analysed separately.
     */
    private Schema schemaOf(Row row, Schema first) {
        if (first.shape() != Shape.PROMPT) { return mixes && !isFilled(row, first) ? other(row, first) : first; }
        Schema known = options.dialogueFormat() == DialogueFormat.AUTO
                ? first.withDialogues(DialogueFormat.in(List.of(row), first.texts()))
                : first;
        boolean present = row.fields().hasNonNull(known.column("prompt").orElse(""));
        return present || options.columns().parts().containsKey("prompt") ? known : alone(row, known);
    }

    private static boolean isFilled(Row row, Schema known) {
        return REQUIRED.stream().flatMap(part -> known.column(part).stream()).map(row.fields()::path)
                .noneMatch(DatasetReader::isEmpty);
    }

    private static boolean isEmpty(JsonNode cell) {
        return cell.isValueNode() ? cell.asString("").isBlank() : cell.isEmpty();
    }

    /** The schema of a single rated answer among comparisons, or of a comparison among such answers. */
    private Schema other(Row row, Schema known) {
        if (mixed == null) {
            List<Row> others = Stream.concat(seen.stream(), Stream.of(row)).filter(each -> !isFilled(each, known))
                    .map(each -> new Row(each.fields().deepCopy().removeIf(DatasetReader::isEmpty), each.origin()))
                    .toList();
            try {
                mixed = resolve(others).withDialogues(known.dialogues());
            } catch (DataException e) {
                return known; // the reader reports the missing column
            }
        }
        if (mixed.ratesAnswers() == known.ratesAnswers() || !isFilled(row, mixed)) { return known; }
        schemas.putIfAbsent(mixed.parts(), row.origin().file().toString());
        ofMixed.addAll(mixed.texts());
        return mixed;
    }

    /** The schema of a row whose columns differ from those of its file. */
    private Schema alone(Row row, Schema known) {
        try {
            return detect(List.of(new Row(row.fields().deepCopy().removeIf(JsonNode::isNull), row.origin())))
                    .withDialogues(known.dialogues());
        } catch (DataException e) {
            return known; // the reader reports the missing column
        }
    }

    private void skip(BadRowException problem, boolean allowed) {
        if (!allowed) { throw problem; }
        skipped++;
        if (examples.size() < Dataset.Skipped.EXAMPLES) { examples.add(problem.problem()); }
    }
}
