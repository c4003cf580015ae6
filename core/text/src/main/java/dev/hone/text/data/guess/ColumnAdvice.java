package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Part;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.SampleCollector;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import dev.hone.text.data.rating.Status;
import dev.hone.text.data.rating.UnclearValueException;
import dev.hone.text.data.rating.Vote;
import tools.jackson.databind.JsonNode;

/** Proposes roles for columns with unknown names. It advises flags only after it has read the first rows with them. */
final class ColumnAdvice {
    private static final Pattern ASKS = Pattern
            .compile("prompt|question|query|instruction|input|request|user|human|customer|frage");
    private static final Pattern ANSWERS = Pattern
            .compile("answer|response|reply|completion|output|assistant|bot|ai|agent|antwort");
    /** Texts that are shorter on average, and repeat, are the names of classes. */
    private static final int SHORT = 20;

    private final List<Row> rows;
    private final SampledColumns sampled;
    private final ReadOptions options;
    private final ReadMode mode;

    ColumnAdvice(List<Row> rows, ReadOptions options, ReadMode mode) {
        this.rows = rows;
        this.sampled = new SampledColumns(rows, options::hides);
        this.options = options;
        this.mode = mode;
    }

    /** The columns that can be prompts or answers: they have words, vary, and are no ids, dates, addresses or judgements. */
    List<String> texts() {
        List<String> all = sampled.withWords().stream()
                .filter(column -> !sampled.isMetadata(column) && !Status.isNamed(column) && !isJudgement(column))
                .toList();
        List<String> varying = all.stream()
                .filter(column -> rows.size() < 3 || different(column) > 1 || hint(column) != 0).toList();
        return varying.isEmpty() ? all : varying;
    }

    private long different(String column) { return sampled.values(column).distinct().count(); }

    private double length(String column) {
        return sampled.values(column).mapToInt(value -> value.asString("").length()).average().orElse(0);
    }

    /** Whether a column repeats a few short names. */
    boolean isCategory(String column) {
        return hint(column) == 0 && length(column) < SHORT && 2 * different(column) <= sampled.values(column).count();
    }

    /** -1 if a name suggests a prompt, 1 for an answer, and otherwise 0. */
    private static int hint(String column) {
        List<String> words = Vote.words(RatingCell.words(column));
        if (words.getLast().matches("name|type|source|model|category|lang(uage)?")) { return 0; }
        return words.stream().anyMatch(ANSWERS.asMatchPredicate())
                ? 1
                : words.stream().anyMatch(ASKS.asMatchPredicate()) ? -1 : 0;
    }

    /** The likeliest texts, with the prompt first. Names decide, then the lengths; the order is that of the file. */
    List<String> texts(int count) {
        List<String> all = texts();
        List<String> best = all.stream()
                .sorted(Comparator.comparing((String column) -> hint(column) == 0 && TwoAnswers.side(column) == 0)
                        .thenComparingDouble(column -> -length(column)))
                .limit(count).toList();
        return all.stream().filter(best::contains)
                .sorted(Comparator.comparingInt(column -> TwoAnswers.side(column) != 0 ? 1 : hint(column))).toList();
    }

    /** The prompt, the better and the worse answer. */
    List<String> pair() {
        List<String> three = new ArrayList<>(texts(3));
        if (three.size() == 3) {
            three.subList(1, 3).sort(Comparator.comparingInt(column -> -TwoAnswers.side(column)));
        }
        return three;
    }

    private boolean isJudgement(String column) {
        List<JsonNode> values = sampled.ratings(column);
        return !values.isEmpty() && !RatingNames.isNeutral(RatingCell.words(column)) && !Status.isNamed(column)
                && (values.stream().allMatch(BinaryLabel::isVerdict) || isVote(column)
                        || RatingNames.isJudgement(column) && !Part.REJECTED.isNamed(column) && length(column) < SHORT);
    }

    private boolean isVote(String column) {
        return sampled.mostly(column, value -> value.isValueNode()
                && (value.asString("").matches("-?[0-3](\\.0)?") || Vote.of(value, List.of("a", "b")).isPresent()));
    }

    /** The flags for rows with a rating or a vote, or with two answers whose names say which is better. */
    Optional<String> forJudged() {
        List<String> judgements = sampled.all().stream().filter(this::isJudgement)
                .sorted(Comparator.comparing(column -> !RatingNames.isJudgement(column))).toList();
        List<String> three = texts(3);
        boolean two = three.size() == 3 && (options.kind().compares() || Vote.marks(three.subList(1, 3)).size() == 2);
        Stream<Map<String, String>> votes = judgements.stream().filter(column -> two && isVote(column))
                .map(vote -> roles("prompt first second better", three, vote));
        Stream<Map<String, String>> ratings = judgements.stream()
                .filter(column -> RatingNames.isJudgement(column) || !isVote(column))
                .flatMap(column -> ratingRoles(column)
                        .map(role -> roles("prompt completion " + role, texts(2), column)));
        Stream<Map<String, String>> pair = Stream.of(roles("prompt chosen rejected", pair()))
                .filter(_ -> three.stream().map(TwoAnswers::side).distinct().count() == 3);
        return firstThatWorks(Stream.of(votes, ratings, pair).flatMap(each -> each), DataKind.PREFERENCES);
    }

    /** The flags for the kind of the options. */
    Optional<String> forKind() {
        return switch (options.kind()) {
            case DEMONSTRATIONS -> forJudged().filter(flags -> !flags.contains("chosen="))
                    .or(() -> texts().size() == 1
                            ? firstThatWorks(Stream.of(roles("text", texts())), DataKind.DEMONSTRATIONS)
                            : firstThatWorks(Stream.of(roles("prompt completion", texts(2))), DataKind.DEMONSTRATIONS));
            case PROMPTS -> firstThatWorks(Stream.of(roles("prompt", texts(2))), DataKind.PROMPTS);
            case PREFERENCES, RANKED -> forJudged()
                    .or(() -> firstThatWorks(Stream.of(roles("prompt chosen rejected", pair())), DataKind.PREFERENCES));
            case JUDGED, GRADED -> forJudged();
            default -> Optional.empty();
        };
    }

    /** The flags that make a column the judgement of a schema's answers. */
    Optional<String> forJudgement(Schema schema, String column) {
        Map<String, String> texts = new LinkedHashMap<>();
        if (!schema.prompt().isEmpty()) { texts.put("prompt", String.join("+", schema.prompt())); }
        schema.column("completion").ifPresent(name -> texts.put("completion", name));
        Stream<String> roles = schema.column("answers").isPresent()
                ? Stream.of("scores", "best")
                : schema.shape() == Shape.COMPARED ? Stream.of("better") : ratingRoles(column);
        return firstThatWorks(roles.flatMap(role -> Stream.of(Map.<String, String>of(), texts).map(others -> {
            Map<String, String> all = new LinkedHashMap<>(others);
            all.put(role, column);
            return all;
        })), options.kind());
    }

    private Stream<String> ratingRoles(String column) {
        if (Vote.words(column).stream().anyMatch(RatingNames::isOrder)) { return Stream.of("ranks"); }
        boolean thumbs = sampled.ratings(column).stream().filter(JsonNode::isNumber)
                .allMatch(value -> BinaryLabel.ofRating(value).isPresent());
        return thumbs ? Stream.of("label", "score") : Stream.of("score");
    }

    /** Empty if there are fewer columns than roles. */
    private static Map<String, String> roles(String roles, List<String> texts, String... more) {
        List<String> names = List.of(roles.split(" "));
        List<String> columns = Stream.concat(texts.stream(), Stream.of(more)).toList();
        Map<String, String> all = new LinkedHashMap<>();
        for (int i = 0; i < names.size() && columns.size() >= names.size(); i++) {
            all.put(names.get(i), columns.get(i));
        }
        return all;
    }

    /** Advice that needs no further question precedes the other. */
    private Optional<String> firstThatWorks(Stream<Map<String, String>> candidates, DataKind kind) {
        return candidates.filter(roles -> !roles.isEmpty()).flatMap(roles -> tried(roles, kind).stream())
                .min(Comparator.comparing(advice -> advice.contains("a question: ")));
    }

    /**
     * Reads the rows with some roles. If only the meaning of a value or of a direction is open, the advice has that
     * question too.
     */
    private Optional<String> tried(Map<String, String> roles, DataKind kind) {
        Map<String, String> all = new LinkedHashMap<>(options.columns().roles());
        all.keySet().removeAll(Columns.JUDGEMENTS);
        all.putAll(roles);
        ReadOptions trial = new ReadOptions(options.columns().withOnly(all), options.dialogueFormat(), false, kind);
        List<Row> copies = rows.stream()
                .map(row -> Columns.resolved(new Row(row.fields().deepCopy(), row.origin()), all.values())).toList();
        String flags = flags(all, kind);
        try {
            Optional<Schema> found = new SchemaDetector(copies, trial, mode.trains() ? mode : ReadMode.COMBINED).find()
                    .filter(schema -> all.entrySet().stream()
                            .allMatch(role -> schema.reads(role.getKey(), role.getValue())));
            if (found.isEmpty()) { return Optional.empty(); }
            SampleCollector samples = new SampleCollector(trial, ReadMode.COMBINED, List.of());
            copies.forEach(row -> samples.take(row, found.get()));
            return Optional.of(flags);
        } catch (UnclearValueException open) {
            return Optional.of(flags + ". That leaves a question: "
                    + String.valueOf(open.getMessage()).replaceFirst("^.*?, (line|row) \\d+: ", ""));
        } catch (DataException refused) {
            return Optional.empty();
        }
    }

    private static String flags(Map<String, String> roles, DataKind kind) {
        UnaryOperator<String> column = role -> ColumnNames.forShell(roles.getOrDefault(role, ""));
        if (roles.containsKey("text")) { return "--dataset_text_field " + column.apply("text"); }
        if (Set.of("prompt", "completion").containsAll(roles.keySet())) {
            return "--prompt_field " + column.apply("prompt")
                    + (kind == DataKind.PROMPTS ? "" : " --completion_field " + column.apply("completion"));
        }
        return "--columns "
                + roles.keySet().stream().map(role -> role + "=" + column.apply(role)).collect(Collectors.joining(" "))
                + (roles.containsKey("chosen") ? " (swap the last two if chosen is not the better answer)" : "")
                + (roles.containsKey("score") ? " (ranks= if a lower number is better)" : "");
    }
}
