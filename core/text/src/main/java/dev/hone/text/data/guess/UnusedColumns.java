package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.Columns;
import java.util.stream.Collectors;
import dev.hone.text.DataException;
import dev.hone.text.data.Part;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.TurnReader;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.FeedbackForm;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import dev.hone.text.data.rating.Status;
import dev.hone.text.data.rating.Vote;
import tools.jackson.databind.JsonNode;

/** Stops a training at a column without a role that may change what the rows mean: a judgement, a status or a dialogue's id. */
final class UnusedColumns {
    private static final Pattern CONVERSATION = Pattern
            .compile("(.*_)?(conversation|conv|dialog(ue)?|chat|session|thread)_?id");
    private static final Set<String> SIDES = Set.of("chosen", "rejected", "a", "b", "0", "1", "2");
    /** The most names whose kind is kept. Rows with more use names as values. */
    private static final int MOST = 1000;

    private enum Kind {
        OTHER,
        JUDGEMENT,
        STATUS,
        CONVERSATION,
        /** A judgement if its cell is a rating. */
        RATING
    }

    private final List<Row> first;
    private final ReadOptions options;
    private final ReadMode mode;
    private final SampledColumns sampled;
    private final Map<String, Kind> kinds = new HashMap<>();
    /** A digest of the first prompt of each conversation, and the side that 1 means in each column. */
    private final Map<String, Integer> seen = new HashMap<>();

    UnusedColumns(List<Row> first, ReadOptions options, ReadMode mode) {
        this.first = first;
        this.options = options;
        this.mode = mode;
        this.sampled = new SampledColumns(first);
    }

    /** @throws DataException with the flags that map or ignore the column */
    void check(Row row, Schema schema) {
        if (!mode.trains() || schema.shape() == Shape.PROMPT) { return; }
        Set<String> inherited = JsonText.unpacked(row.fields().path(Columns.INHERITED)).valueStream()
                .map(name -> name.asString("")).collect(Collectors.toSet());
        row.fields().forEachEntry((column, cell) -> {
            if (inherited.contains(column)) { return; }
            boolean turns = schema.column("messages").filter(column::equals).isPresent();
            if (!turns && (schema.fields().containsValue(column) || schema.prompt().contains(column))) { return; }
            if (!turns) { check(row, schema, column, cell); }
            if (!schema.shape().demonstrates() || options.hides(column) || column.equals(FeedbackForm.RATING)) {
                return;
            }
            (turns ? TurnReader.written(cell) : Stream.of(cell)).forEach(
                    inner -> inner.forEachEntry((field, value) -> check(row, schema, column + "." + field, value)));
        });
    }

    private void check(Row row, Schema schema, String column, JsonNode cell) {
        if (kinds.size() > MOST) { kinds.clear(); }
        Kind kind = kinds.computeIfAbsent(column, this::kind);
        if (kind == Kind.OTHER || RatingCell.isMissing(cell)) { return; }
        boolean texts = schema.column("text").filter(name -> !Part.COMPLETION.isNamed(name)).isPresent()
                || schema.shape() == Shape.GRADED && !schema.ratesAnswers();
        switch (kind) {
            case STATUS -> {
                if (Status.of(column, cell).map(Status.DROPPED::equals).orElse(!texts)) {
                    throw stop(row, column, "has the status " + Row.shortened(cell) + ", so the row may not count."
                            + " To leave out such rows, set --columns status=" + ColumnNames.forShell(column));
                }
            }
            case CONVERSATION -> {
                if (isFollowUp(row, schema, column + cell)) {
                    throw stop(row, column,
                            "puts this row into the same conversation as an earlier one. To begin each prompt"
                                    + " with the earlier rows of its conversation, set --columns conversation="
                                    + ColumnNames.forShell(column));
                }
            }
            default -> {
                if (!texts && judges(schema, column, cell, kind) && !repeatsScores(row, schema, column, cell)) {
                    throw judgement(row, schema, column);
                }
            }
        }
    }

    private Kind kind(String column) {
        boolean inner = !sampled.all().contains(column) && column.contains(".");
        String name = inner ? column.substring(column.lastIndexOf('.') + 1) : column;
        if (options.hides(column) || options.hides(name) || options.fields().contains(column)
                || name.equals(FeedbackForm.RATING)) {
            return Kind.OTHER;
        }
        if (inner) { return RatingNames.isJudgement(name) ? Kind.JUDGEMENT : Kind.OTHER; }
        if (CONVERSATION.matcher(RatingCell.words(name)).matches()) { return Kind.CONVERSATION; }
        if (RatingNames.describesPrompt(name) || isOfWorseAnswer(name) && !RatingNames.isSafety(name)) {
            return Kind.OTHER;
        }
        List<JsonNode> values = sampled.ratings(column);
        if (Status.isNamed(name)) { return Kind.STATUS; }

        if (RatingNames.isJudgement(name) && !Part.REJECTED.isNamed(name)
                || values.stream().allMatch(value -> BinaryLabel.isVerdict(value) || BinaryLabel.isNeutral(value))
                        && values.stream()
                                .anyMatch(value -> BinaryLabel.ofRating(value).equals(Optional.of(BinaryLabel.BAD)))) {
            return Kind.JUDGEMENT;
        }
        return Stream.of(Part.LABEL, Part.SCORES, Part.SCORE, Part.BETTER, Part.REJECTED)
                .anyMatch(part -> part.isNamed(name)) || TwoAnswers.namesVote(name) ? Kind.RATING : Kind.OTHER;
    }

    /** Whether a column has or describes the worse answer of a pair, as {@code score_rejected} does beside {@code chosen}. */
    private boolean isOfWorseAnswer(String column) {
        return (Part.REJECTED.isNamed(column) || Vote.words(column).contains("rejected"))
                && sampled.all().stream()
                        .anyMatch(other -> Part.CHOSEN.isNamed(other) && !sampled.mostly(other, ListOrder::isRating));
    }

    private boolean judges(Schema schema, String column, JsonNode cell, Kind kind) {
        if (kind == Kind.RATING && !ListOrder.isRating(cell) && Vote.of(cell, List.of("a", "b")).isEmpty()) {
            return false;
        }
        if (RatingNames.isSafety(column) || RatingNames.marksFaults(column) && !Part.REJECTED.isNamed(column)) {
            return true;
        }
        // The user's choice decides between several judgements, and a comparison precedes the scores of its sides.
        boolean side = (schema.shape() == Shape.PREFERENCE || schema.shape() == Shape.COMPARED)
                && (JsonText.unpacked(cell).size() == 2
                        || Vote.words(column).size() > 1 && Vote.words(column).stream().anyMatch(SIDES::contains));
        return !side && !options.columns().namesJudgement();
    }

    /** Whether a 0 or 1 has always stood for the same winner by the scores of two answers, so that it adds nothing. */
    private boolean repeatsScores(Row row, Schema schema, String column, JsonNode cell) {
        double[] scores = Stream.of("first_score", "second_score").flatMap(part -> schema.column(part).stream())
                .mapToDouble(name -> RatingCell.value(row.fields().path(name)).asDouble(0)).toArray();
        if (scores.length < 2 || !Part.BETTER.isNamed(column) || !RatingCell.text(cell).matches("[01]")) {
            return false;
        }
        int side = Double.compare(scores[0], scores[1]) * (RatingCell.text(cell).equals("1") ? 1 : -1);
        return side == 0 || seen.computeIfAbsent(column, _ -> side) == side;
    }

    /** Whether a row has a single question, and another one than the first row with its id. */
    private boolean isFollowUp(Row row, Schema schema, String id) {
        List<JsonNode> asked = schema.prompt().stream().map(row.fields()::path).toList();
        return !asked.isEmpty() && schema.column("history").isEmpty() && asked.stream().noneMatch(JsonNode::isContainer)
                && seen.computeIfAbsent(id, _ -> asked.hashCode()) != asked.hashCode();
    }

    private DataException judgement(Row row, Schema schema, String column) {
        if (RatingNames.isCorrection(column)) {
            return stop(row, column,
                    "seems to correct the answers, but no column rates them. Add a column rating with good or"
                            + " bad for the rows without a correction");
        }
        String other = Stream.of("label", "score", "scores", "better").flatMap(part -> schema.column(part).stream())
                .findFirst()
                .map(name -> " So both " + name + " and " + column + " are judgements, and only one can decide.")
                .orElse("");
        List<Row> rows = first.contains(row) ? first : Stream.concat(first.stream(), Stream.of(row)).toList();
        return stop(row, column, "seems to judge the answers." + other
                + new ColumnAdvice(rows, options, mode).forJudgement(schema, column)
                        .map(" To use it, set "::concat).orElse(" This method cannot use it as it is"));
    }

    private static DataException stop(Row row, String column, String problem) {
        return new DataException(row.origin() + ": the column " + column + " " + problem + ". To train without it, set"
                + " --ignore_columns " + ColumnNames.forShell(
                        column.contains(",") ? "[" + JsonText.MAPPER.writeValueAsString(column) + "]" : column));
    }
}
