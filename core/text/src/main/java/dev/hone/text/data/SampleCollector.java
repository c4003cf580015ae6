package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.FeedbackForm;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.Meanings;
import dev.hone.text.data.rating.Rating;
import dev.hone.text.data.rating.Ratings;
import dev.hone.text.data.rating.Status;
import tools.jackson.databind.JsonNode;

/** Turns rows into a dataset, by the schemas that it is given. It guesses no column, and refuses values that it does not know. */
public final class SampleCollector {
    private final ReadOptions options;
    private final ReadMode mode;
    private final boolean imitates;
    private final Ratings ratings;
    private final ImageColumns images;
    private final Feedback feedback;
    private final KeptSamples samples;
    /** The scored lists of demonstrations. Their scale shows only at the end whether the best answer is good. */
    private final List<Sample> lists = new RowList<>();
    private Conversations conversations = new Conversations();
    private final List<String> examples = new ArrayList<>();
    private long skipped;
    private long unrated;
    private String firstUnrated = "";
    /** The comparisons whose order their safety labels have changed, and those without a safe answer. */
    private long reordered;
    private long unsafe;

    /** @param known the scales from an earlier reading */
    public SampleCollector(ReadOptions options, ReadMode mode, List<Rating> known) {
        this.options = options;
        this.mode = mode;
        this.imitates = options.kind() == DataKind.DEMONSTRATIONS && mode.combines();
        this.feedback = new Feedback(options.kind(), options.kind().compares() && mode != ReadMode.UNPAIRED);
        this.images = new ImageColumns(options.images());
        this.samples = new KeptSamples(options.characters());
        this.ratings = new Ratings(switch (mode) {
            case ANY_KIND -> Ratings.Use.DISPLAY;
            case TARGETS, EACH -> Ratings.Use.TARGETS;
            case COMBINED, UNPAIRED -> Ratings.Use.JUDGEMENTS;
        }, options.columns().scales(), options.columns().names());
        ratings.adopt(known);
    }

    public Ratings ratings() { return ratings; }

    /** Begins a file with its first rows. */
    public void begin(List<Row> first, Schema schema) {
        images.begin(first, schema);
        conversations = new Conversations();
    }

    /** Creates the samples of a row. */
    public void take(Row row, Schema schema) {
        try {
            boolean dropped = isDropped(row, schema);
            boolean corrected = !dropped && isCorrected(row, schema);
            boolean read = !dropped && !corrected && !(isFeedback(schema) && isUnrated(row, schema));
            List<Sample> made = read ? samples(row, schema, ratings) : List.of();
            PassageReader reader = new PassageReader(row, schema);
            UnaryOperator<Sample> joined = conversations.add(reader, () -> reply(reader, made));
            if (corrected) { addCorrection(row, schema, joined); }
            made.forEach(sample -> add(joined.apply(sample), row, schema));
        } catch (BadRowException e) {
            // Data with detected turn markers, such as HH-RLHF, contains rows without an answer.
            skip(e, schema.shape() != Shape.PROMPT && options.dialogueFormat() == DialogueFormat.AUTO
                    && schema.dialogues() != DialogueFormat.NONE);
        }
    }

    public void skip(BadRowException problem, boolean usual) {
        if (!usual && !options.skipBadRows()) { throw problem; }
        if (skipped++ < Dataset.Skipped.EXAMPLES) { examples.add(problem.problem()); }
    }

    /** The answer from which a conversation continues: the only one, or the best one. */
    private static Passage reply(PassageReader reader, List<Sample> made) {
        if (made.isEmpty()) {
            return reader.answer(reader.schema.column("completion").isPresent() ? "completion" : "first");
        }
        Sample best = made.getFirst().best();
        return best.answers().isEmpty() ? Passage.assistant(best.expected()) : best.answers().getFirst();
    }

    private boolean isDropped(Row row, Schema schema) {
        return schema.column("status").filter(column -> {
            JsonNode cell = row.fields().path(column);
            Status status = Status.of(column, cell)
                    .orElseThrow(() -> Meanings.unknown(row, column, cell, "dropped", "kept"));
            ratings.count(column, cell, status.name().toLowerCase(Locale.ROOT));
            return status == Status.DROPPED;
        }).isPresent();
    }

    private static String correction(Row row, Schema schema) {
        return schema.column(Schema.CORRECTION).map(row.fields()::path)
                .filter(text -> text.isString() && !RatingCell.isMissing(text)).map(JsonNode::stringValue).orElse("");
    }

    private static boolean isCorrected(Row row, Schema schema) {
        String text = correction(row, schema).strip();
        return !text.isEmpty() && !text.equals(new PassageReader(row, schema).answer("completion").text().strip());
    }

    /** A correction judges its own text as good and the reply as bad. It replaces the rating in its row. */
    private void addCorrection(Row row, Schema schema, UnaryOperator<Sample> joined) {
        Row rated = new Row(row.fields().deepCopy().put(schema.rating().orElseThrow(), 1), row.origin());
        Sample reply = joined
                .apply(samples(rated, schema, new Ratings(Ratings.Use.DISPLAY, Map.of(), Set.of())).getFirst());
        feedback.addThumb(reply, 0, Set.of());
        feedback.addThumb(reply.withAnswers(List.of(Passage.assistant(correction(row, schema)))), 1, Set.of());
    }

    /** Whether rows are ratings or votes. Rows with a reward are episodes, whose frequency counts in offline RL. */
    private boolean isFeedback(Schema schema) {
        if (schema.shape() == Shape.COMPARED) { return mode.combines() && schema.column("first_score").isEmpty(); }
        return schema.ratesAnswers() && (options.kind().compares() || imitates
                || mode.combines() && schema.rating().filter("reward"::equalsIgnoreCase).isEmpty());
    }

    /** Counts a row whose rating is missing or neutral. */
    private boolean isUnrated(Row row, Schema schema) {
        if (schema.turnRating().isPresent()) { return false; }
        String column = schema.rating().or(() -> schema.column("better")).or(() -> schema.column("score"))
                .orElseThrow();
        JsonNode cell = row.fields().path(column);
        if (!RatingCell.isMissing(cell) && !SampleReader.isNeutral(cell, schema)) { return false; }
        if (imitates && schema.ratesAnswers() && !ratings.isNamed(column) && !Meanings.isDefined(cell)) {
            boolean thumbs = schema.shape() == Shape.JUDGED;
            String value = RatingCell.isMissing(cell) ? Meanings.UNRATED : Meanings.written(cell);
            throw new DataException(row.origin() + ": the column " + column + " rates other answers, but not this one."
                    + " To imitate only the good answers, set --columns " + (thumbs ? "label=" : "score=")
                    + ColumnNames.forShell(column) + ". To imitate those like this one too, give them a rating: "
                    + Meanings.flag(column, value, thumbs ? "good" : "NUMBER"));
        }
        ratings.count(column, cell, "none");
        if (unrated++ == 0) { firstUnrated = row.origin() + ": field " + column + ": found " + Row.describe(cell); }
        return true;
    }

    private void add(Sample sample, Row row, Schema schema) {
        JsonNode recorded = row.fields().path(FeedbackForm.RATING);
        if (recorded.isObject()) {
            Set<Feedback.Mark> marks = EnumSet.allOf(Feedback.Mark.class);
            marks.removeIf(mark -> !recorded.path(ColumnNames.normal(mark.name())).asBoolean(false));
            feedback.addThumb(sample, recorded.path("value").asDouble(Feedback.NEUTRAL), marks);
        } else if (!isFeedback(schema)) {
            keep(sample);
        } else if (schema.shape() == Shape.COMPARED) {
            feedback.addVote(sample);
        } else {
            boolean marked = new SampleReader(row, schema, ratings).isUnsafe(0, sample.answers().getFirst());
            feedback.addRated(sample, marked ? Set.of(Feedback.Mark.UNSAFE) : Set.of());
        }
    }

    /** Only a cost model, and the reward model beside it, get an unsafe answer that is preferred. */
    private void keep(Sample given) {
        Optional<Sample> safe = mode == ReadMode.COMBINED && options.kind() != DataKind.SAFETY
                ? AnswerChoice.safeFirst(given, options.kind() == DataKind.JUDGED)
                : Optional.of(given);
        unsafe += safe.isEmpty() ? 1 : 0;
        reordered += safe.filter(pair -> !pair.equals(given)).isPresent() ? 1 : 0;
        safe.ifPresent(sample -> {
            if (options.kind() != DataKind.DEMONSTRATIONS) {
                samples.add(sample);
            } else if (imitates && !sample.numbers(Label.SCORE).isEmpty()) {
                lists.add(sample);
            } else if (!sample.isTie() || !imitates) { // a tie can mean that both answers are bad
                samples.add(sample.best());
            }
        });
    }

    private List<Sample> samples(Row row, Schema schema, Ratings counted) {
        boolean any = mode == ReadMode.ANY_KIND;
        boolean prompts = schema.shape() == Shape.PROMPT;
        return RowImages.read(row, schema, images, tagged -> {
            Map<String, String> fields = tagged.typedTexts(any ? tagged.fields().propertyNames() : options.fields());
            return new SampleReader(tagged, schema, counted).read().stream().map(read -> {
                Sample sample = prompts && !any ? read : read.at(row.origin(), fields);
                return any && prompts ? sample.withAnswers(unordered(tagged)) : sample;
            }).toList();
        });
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

    /** The first row that was skipped. */
    public Optional<String> firstProblem() { return examples.stream().findFirst(); }

    /**
     * The dataset, after all rows were taken.
     *
     * @param others descriptions of further schemas
     * @param doubts warnings about the schemas
     */
    public Dataset dataset(List<Path> files, Schema first, List<String> others, List<String> ignored,
            List<String> doubts) {
        List<Rating> scales = ratings.resolved();
        Optional<Rating> scale = Rating.ofScores(scales);
        if (imitates && first.ratesAnswers()) { scale.ifPresent(each -> requireScale(files, each)); }
        feedback.emit(scale, this::keep);
        // A mean says only that an answer is below the average, and not that it is bad.
        Optional<Rating> firm = scale.filter(each -> each.source() != Rating.Source.MEAN);
        long bad = 0;
        for (Sample list : lists) {
            if (firm.isPresent() && firm.get().isBad(Collections.max(list.numbers(Label.SCORE)))) {
                bad++;
            } else {
                samples.add(list.best());
            }
        }
        if (samples.all().isEmpty()) { throw nothing(files, first); }
        List<String> warnings = Stream.of(doubts.stream(), samples.warning().stream(), feedback.warnings().stream(),
                images.unread().stream(),
                counted(unrated, "skipped %s without a judgement; the first: ").map(text -> text + firstUnrated),
                Stream.of("all scores are negative, so those above their mean count as good. If all these answers are"
                        + " bad, add good ones or corrections")
                        .filter(_ -> feedback.hasOnlyNegativeScores() && first.column("ranks").isEmpty()))
                .flatMap(each -> each).distinct().toList();

        String account = Stream.of(Stream.of(feedback).filter(each -> !each.isEmpty()).map(Feedback::account),
                counted(reordered, "in %s, a safe answer wins against the preferred, unsafe one"),
                counted(unsafe, "%s without a safe answer left out"), counted(bad, "%s without a good answer left out"))
                .flatMap(each -> each).collect(Collectors.joining("; "));
        return new Dataset(samples.all(),
                new Mapping(images.describe(first), others, ignored, ratings.values(), scales, ratings.describe(),
                        Optional.of(account).filter(text -> !text.isEmpty()), warnings),
                new Dataset.Skipped(skipped, examples));
    }

    private static Stream<String> counted(long rows, String text) {
        return rows == 0 ? Stream.empty() : Stream.of(text.replace("%s", Feedback.counted(rows, "row")));
    }

    private static void requireScale(List<Path> files, Rating rating) {
        if (rating.source() != Rating.Source.MEAN) { return; }
        String name = ColumnNames.forShell(rating.column());
        throw new DataException(files + ": the column " + rating.column() + " rates the answers on an unknown scale. To"
                + " imitate only those in its better half, set --rating_scale " + name + "=WORST..BEST. To imitate all,"
                + " set --ignore_columns " + name);
    }

    private DataException nothing(List<Path> files, Schema first) {
        String none = files + " gives no " + options.kind().title() + ": ";
        if (unsafe > 0 || !lists.isEmpty()) {
            return new DataException(none + "all answers are bad or unsafe. " + Feedback.ONLY_BAD);
        }
        if (!feedback.isEmpty()) { return new DataException(none + feedback.advice()); }
        if (unrated > 0) {
            return new DataException("no row has a judgement; the first: " + firstUnrated
                    + ". Rate the answers, or train on all of them with hone sft");
        }
        return new DataException(
                examples.isEmpty()
                        ? "no row of " + files + " has the required data, " + options.kind().title()
                                + first.column("tree").map(_ -> ": no message has two replies with a rank").orElse("")
                                + first.column("status").map(": all are dropped because of the column "::concat)
                                        .orElse("")
                        : "none of the " + skipped + " rows can be used; the first: " + examples.getFirst());
    }
}
