package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.rating.Meanings;
import dev.hone.text.data.rating.Rating;
import dev.hone.text.data.rating.Values;

/**
 * How some files were read: the role of each column, and the meaning of each judgement. Every interface shows its
 * {@link #lines}.
 *
 * @param schema of the first file
 * @param others descriptions of the files and rows with other columns
 * @param ignored the columns that the user has left without a role
 * @param ratings the scale of each column with ratings
 * @param examples a line for each of the ratings, with a good and a bad answer
 * @param feedback how many judgements were read, combined, contradictory and unused
 */
public record Mapping(Schema schema, List<String> others, List<String> ignored, List<Values> values,
        List<Rating> ratings, List<String> examples, Optional<String> feedback, List<String> warnings) {
    /** For rows without judgements. */
    public static Mapping of(Schema schema) {
        return new Mapping(schema, List.of(), List.of(), List.of(), List.of(), List.of(), Optional.empty(), List.of());
    }

    /** The meaning of the scores of the samples. */
    public Optional<Rating> scale() { return Rating.ofScores(ratings); }

    /** Marks a column as used, because another part of a run reads it. */
    public Mapping withUsed(String column) {
        return new Mapping(schema.using(List.of(column)), others, ignored, values, ratings, examples, feedback,
                warnings);
    }

    /** The roles in one line: {@code prompt + completion (prompt = question, completion = answer); not used: id}. */
    public String columns() {
        return schema.describe() + (ignored.isEmpty() ? "" : "; ignored: " + String.join(", ", ignored))
                + others.stream().map("; "::concat).collect(Collectors.joining());
    }

    /** The lines after {@link #columns}, each with its title. */
    public List<Map.Entry<String, String>> judgements() {
        return Stream.of(values.stream().map(each -> Map.entry("values", each.describe())),
                examples.stream().map(each -> Map.entry("rating", each)),
                feedback.stream().map(each -> Map.entry("feedback", each))).flatMap(lines -> lines).toList();
    }

    public List<String> lines() {
        return Stream.concat(Stream.of(columns()), judgements().stream().map(Map.Entry::getValue)).toList();
    }

    /** @throws DataException if {@code rating_scale} or {@code meanings} has a column that no reading takes as a judgement */
    public static void requireUsed(Columns given, List<Mapping> readings) {
        require("rating_scale", given.scales().keySet().stream(),
                readings.stream().flatMap(each -> each.ratings.stream()).map(Rating::column), "a rating");
        require("meanings", given.meanings().keySet().stream().map(Meanings::column),
                readings.stream().flatMap(each -> each.values.stream()).map(Values::column), "a judgement");
    }

    private static void require(String key, Stream<String> named, Stream<String> columns, String what) {
        List<String> read = columns.distinct().toList();
        List<String> unused = named.distinct().sorted()
                .filter(name -> read.stream().map(Meanings::name).noneMatch(Meanings.name(name)::equals)).toList();
        if (unused.isEmpty()) { return; }
        throw new DataException(key + " names " + String.join(", ", unused) + ", but "
                + (read.isEmpty() ? "no column is read as " + what : "the ratings are in " + String.join(", ", read))
                + ". Correct or remove this entry, or give the column a role, as in --columns score="
                + ColumnNames.forShell(unused.getFirst()));
    }
}
