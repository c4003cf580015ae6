package dev.hone.text.data.rating;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.rating.Rating.Kind;

/** The rating columns of a dataset. Columns of several files share a meaning if they have the same name and kind. */
public final class Ratings {
    /** The purpose of the rows. */
    public enum Use {
        /** A method learns which answers are good. */
        JUDGEMENTS,
        /** SFT learns the best answer of each row. It has no setting for scales. */
        DEMONSTRATIONS,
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

    /** A line for each column, with a good and a bad example. */
    public List<String> describe() { return filled().map(RatingColumn::describe).toList(); }

    /** @throws DataException if the setting {@code rating_scale} has a column that is not among the ratings */
    public static void requireUsed(Map<String, String> scales, List<Rating> ratings) {
        List<String> read = ratings.stream().map(Rating::column).distinct().toList();
        List<String> unused = scales.keySet().stream().sorted()
                .filter(name -> read.stream().map(ColumnNames::normal).noneMatch(ColumnNames.normal(name)::equals))
                .toList();
        if (unused.isEmpty()) { return; }
        throw new DataException("rating_scale names " + String.join(", ", unused) + ", but "
                + (read.isEmpty() ? "no column is read as a rating" : "the ratings are in " + String.join(", ", read))
                + ". Correct or remove this entry, or give the column a role, as in --columns score="
                + ColumnNames.forShell(unused.getFirst()));
    }
}
