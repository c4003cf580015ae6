package dev.hone.text.data.rating;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.rating.Rating.Kind;
import tools.jackson.databind.JsonNode;

/** The rating columns of a dataset. Columns of several files share a meaning if they have the same name and kind. */
public final class Ratings {
    /** The purpose of the rows. */
    public enum Use {
        /** A method learns which answers are good. */
        JUDGEMENTS,

        /** A model predicts the number of a single answer, which can be a class. */
        TARGETS,
        /** Nothing is trained, so an unclear meaning is no error. */
        DISPLAY
    }

    private record Key(String column, Kind kind) {
        Key { column = column.toLowerCase(Locale.ROOT); }
    }

    private final Use use;
    private final Map<String, RatingScale> settings = new HashMap<>();
    private final Set<String> named;
    private final Map<Key, Rating> known = new HashMap<>();
    private final Map<Key, RatingColumn> columns = new LinkedHashMap<>();
    /** The cells that have no score, by column, and by text and meaning. */
    private final Map<String, Map<List<String>, Long>> counts = new LinkedHashMap<>();
    private final Map<List<Object>, Optional<Vote>> votes = new HashMap<>();
    private Optional<Rating> target = Optional.empty();

    /**
     * @param scales the checked setting {@code rating_scale}
     * @param named the columns to which the user has given a role
     */
    public Ratings(Use use, Map<String, String> scales, Set<String> named) {
        this.use = use;
        this.named = named;
        scales.forEach(
                (column, text) -> settings.put(ColumnNames.normal(column), RatingScale.parse(text).orElseThrow()));
    }

    public Use use() { return use; }

    /** Takes the meanings from an earlier reading, instead of resolving them. All scores then get one scale. */
    public void adopt(List<Rating> ratings) {
        ratings.forEach(rating -> known.putIfAbsent(new Key(rating.column(), rating.kind()), rating));
        if (use == Use.JUDGEMENTS) { target = target.or(() -> Rating.ofScores(ratings)); }
    }

    /** @param answerWords gives the words by which the name of a column can refer to its answer */
    public RatingColumn column(String name, Kind kind, Supplier<Set<String>> answerWords) {
        return columns.computeIfAbsent(new Key(name, kind), _ -> new RatingColumn(name, kind, answerWords.get(), this));
    }

    public boolean isNamed(String column) { return named.contains(column); }

    public Optional<RatingScale> setting(String column) {
        return settings.isEmpty() ? Optional.empty() : Optional.ofNullable(settings.get(ColumnNames.normal(column)));
    }

    Optional<Rating> known(String column, Kind kind) { return Optional.ofNullable(known.get(new Key(column, kind))); }

    Optional<Rating> target() { return target; }

    private Stream<RatingColumn> filled() { return columns.values().stream().filter(column -> !column.isEmpty()); }

    /**
     * The meanings, after all rows were read. Scores precede thumbs and votes, because their scale is finer.
     *
     * @throws DataException if the cells of a column contradict each other
     */
    public List<Rating> resolved() {
        filled().forEach(RatingColumn::requireConsistent);
        return filled().map(RatingColumn::rating).sorted(Comparator.comparing(Rating::binary)).toList();
    }

    /** Whether the scores that were read have different scales, so that they cannot be compared. */
    public boolean needConversion() {
        List<Rating> scored = resolved().stream().filter(rating -> rating.kind().givesScores()).toList();
        return use == Use.JUDGEMENTS && target.isEmpty()
                && !scored.stream().allMatch(rating -> rating.hasScaleOf(scored.getFirst()));
    }

    /** {@link Vote#of}, which is computed once for each value. */
    public Optional<Vote> vote(JsonNode cell, List<String> answers) {
        return votes.computeIfAbsent(List.of(RatingCell.text(cell), answers), _ -> Vote.of(cell, answers));
    }

    /** Counts a cell that has no score: a vote, a status or a missing rating. */
    public void count(String column, JsonNode cell, String meaning) {
        Map<List<String>, Long> cells = counts.computeIfAbsent(column, _ -> new HashMap<>());
        List<String> key = List.of(Values.quoted(cell), meaning);
        cells.merge(cells.size() < Values.MOST || cells.containsKey(key) ? key : List.of("others", meaning), 1L,
                Long::sum);
    }

    /** The values of all columns with judgements. */
    public List<Values> values() {
        Map<String, List<Values.Value>> all = new TreeMap<>();
        filled().forEach(column -> all.computeIfAbsent(column.rating().column(), _ -> new ArrayList<>())
                .addAll(column.values()));
        counts.forEach(
                (column, cells) -> cells.forEach((key, count) -> all.computeIfAbsent(column, _ -> new ArrayList<>())
                        .add(new Values.Value(key.getFirst(), key.getLast(), count))));
        all.values().removeIf(List::isEmpty);
        return all.entrySet().stream().map(column -> new Values(column.getKey(), column.getValue())).toList();
    }

    /** A line for each column, with a good and a bad example. */
    public List<String> describe() { return filled().map(RatingColumn::describe).toList(); }
}
