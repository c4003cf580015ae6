package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.Cells;
import dev.hone.text.data.Part;
import dev.hone.text.data.TurnReader;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.RatingNames;
import tools.jackson.databind.JsonNode;

/** The columns of some rows and the types of their values. */
final class SampledColumns {
    private static final Pattern ID = Pattern.compile("|(.*_)?(id|idx|index|uuid|hash|timestamp|date|at)");
    /** A UUID or hash, a code such as T-1001, a date, an e-mail address or a web address. */
    private static final Pattern METADATA = Pattern
            .compile("(?i)[\\da-f-]{24,}|[a-z]{1,10}[-_#]?\\d{3,}|(\\d{4}([-/.])\\d\\d?\\3\\d\\d?"
                    + "|\\d\\d?([-/.])\\d\\d?\\4\\d{4})([ T,]+\\d\\d?:[\\d:.+ amputcz-]*)?|[^\\s@]+@[^\\s@]+\\.\\w+|https?://\\S+");

    private final List<Row> rows;
    private final Predicate<String> hidden;
    /** Normalised and translated names, and the names in the file. */
    private final Map<String, String> names = new LinkedHashMap<>();

    SampledColumns(List<Row> rows) { this(rows, _ -> false); }

    SampledColumns(List<Row> rows, Predicate<String> hidden) {
        this.rows = rows;
        Set<String> all = new LinkedHashSet<>();
        rows.forEach(row -> all.addAll(row.fields().propertyNames()));
        all.removeIf(hidden);
        this.hidden = hidden;
        all.forEach(name -> names.putIfAbsent(ColumnNames.normal(name), name));
        all.forEach(name -> names.putIfAbsent(name, name));
        all.forEach(name -> names.putIfAbsent(Part.english(name), name));
    }

    List<Row> rows() { return rows; }

    List<String> all() { return names.values().stream().distinct().toList(); }

    Optional<String> named(String name) { return Optional.ofNullable(names.get(name)); }

    /** All values of a column. */
    Stream<JsonNode> values(String column) {
        return rows.stream().map(row -> row.fields().path(column)).filter(value -> !value.isNull()
                && !value.isMissingNode() && !(value.isString() && value.stringValue().isBlank()));
    }

    /** The ratings in a column, or in a field of the turns such as {@code messages.feedback}. */
    List<JsonNode> ratings(String column) {
        int dot = column.lastIndexOf('.');
        Stream<JsonNode> cells = dot < 0 || names.containsValue(column)
                ? values(column)
                : turns(column.substring(0, dot)).map(turn -> turn.path(column.substring(dot + 1)));
        return cells.filter(cell -> !RatingCell.isMissing(cell)).map(RatingCell::value).toList();
    }

    /** The fields of a column's turns that seem to judge them, such as {@code messages.feedback}. */
    List<String> turnJudgements(String column) {
        return turns(column).flatMap(turn -> turn.propertyNames().stream()).distinct()
                .filter(field -> RatingNames.isJudgement(field) || labelsReplies(column, field))
                .filter(hidden.negate()).map(field -> column + "." + field)
                .filter(field -> !hidden.test(field) && !ratings(field).isEmpty()).toList();
    }

    /** A label in all turns is no judgement, because it also marks the user's turns. */
    private boolean labelsReplies(String column, String field) {
        return field.matches("label|annotation") && 2 * ratings(column + "." + field).size() <= turns(column).count();
    }

    private Stream<JsonNode> turns(String column) {
        return values(column).map(JsonText::unpacked).flatMap(TurnReader::written);
    }

    /** Whether at least half of a column's ratings satisfy a condition. The reader names the other cells. */
    boolean mostly(String column, Predicate<JsonNode> kind) {
        List<JsonNode> ratings = ratings(column);
        return 2 * ratings.stream().filter(kind).count() >= ratings.size();
    }

    /** Whether the name of a column, or all its values, are those of ids, dates or addresses. */
    boolean isMetadata(String column) {
        return ID.matcher(RatingCell.words(column)).matches() || values(column).findAny().isPresent()
                && fits(column, value -> value.isString() && METADATA.matcher(value.stringValue().strip()).matches());
    }

    /** The columns with texts that have letters. */
    List<String> withWords() {
        return all().stream().filter(column -> fits(column, Cells::isText)
                && values(column).anyMatch(value -> value.stringValue().chars().anyMatch(Character::isLetter)))
                .toList();
    }

    /** Whether all values of a column satisfy a condition. */
    boolean fits(String column, Predicate<JsonNode> kind) { return values(column).allMatch(kind); }

    /** Whether the text of a column contains that of another one in all rows with both columns, if there are any. */
    boolean repeats(String whole, String part) {
        List<Row> both = rows.stream().filter(row -> row.fields().path(whole).isString()
                && row.fields().path(part).isString() && !row.fields().path(part).stringValue().isBlank()).toList();
        return !both.isEmpty() && both.stream().allMatch(row -> words(row, whole).contains(words(row, part)));
    }

    /** Whether the text of a column begins with that of another one, which has several words, in all rows. */
    boolean begins(String whole, String start) {
        return rows.stream().allMatch(row -> {
            String first = row.fields().path(start).asString("").strip();
            return first.contains(" ") && row.fields().path(whole).asString("").strip().startsWith(first);
        });
    }

    boolean all(Predicate<JsonNode> kind) { return rows.stream().map(Row::fields).allMatch(kind); }

    private static String words(Row row, String column) {
        return row.fields().path(column).stringValue().strip().replaceAll("\\s+", " ");
    }
}
