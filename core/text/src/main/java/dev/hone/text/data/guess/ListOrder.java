package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.AnswerText;
import dev.hone.text.data.Cells;
import dev.hone.text.data.Part;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import tools.jackson.databind.JsonNode;

/**
 * Searches rows for anything that may judge their listed answers. Only without it does the order of a list count.
 *
 * @param answers the column with the lists
 */
record ListOrder(SampledColumns columns, String answers) {
    /**
     * What may judge the answers, with the remedy.
     *
     * @param free the columns without a role
     */
    Optional<String> obstacle(List<String> free) {
        List<String> filled = free.stream().filter(column -> !columns.ratings(column).isEmpty()).toList();
        Optional<String> scores = Stream.concat(filled.stream().filter(this::ratesEach), innerRatings())
                .min(Comparator.comparing(name -> !RatingNames.isJudgement(name)));
        return scores.map(name -> String.format(Locale.ROOT, "%s may rate each of them. Set --columns scores=%2$s if"
                + " higher or true is better, or ranks=%2$s if lower is better", name, ColumnNames.forShell(name)))
                .or(() -> filled.stream().filter(column -> judges(column) || selects(column)).findFirst()
                        .map(name -> name + " may judge them. If it has the best answer's index from 0, its letter or"
                                + " its text, set --columns best=" + ColumnNames.forShell(name)
                                + "; otherwise add a column scores with a number for each answer"))
                .map(found -> "the column " + answers + " has several answers, and " + found + ". If " + answers
                        + " has the best answer first, remove the other field, or name it in --ignore_columns");
    }

    private List<JsonNode> list(Row row) {
        return JsonText.unpacked(row.fields().path(answers)).valueStream().toList();
    }

    /** Whether a cell is a list of ratings, in any notation. */
    static boolean isRatings(JsonNode cell) {
        JsonNode list = JsonText.unpacked(cell);
        return list.isArray() && list.valueStream().allMatch(ListOrder::isRating);
    }

    static boolean isRating(JsonNode cell) {
        return Cells.isNumber(RatingCell.value(cell)) || BinaryLabel.ofRating(cell).isPresent();
    }

    private static boolean judges(String name) {
        return !RatingNames.describesPrompt(name) && (RatingNames.isJudgement(name)
                || Stream.of(RatingCell.words(name).split("_")).anyMatch(word -> RatingNames.isOrder(word)
                        || Stream.of(Part.BETTER, Part.LABEL, Part.SCORES).anyMatch(part -> part.isNamed(word))));
    }

    private static boolean mayRate(String name) {
        return judges(name) || !RatingNames.isNeutral(RatingCell.words(name));
    }

    private boolean ratesEach(String column) {
        return mayRate(column) && columns.rows().stream().anyMatch(row -> {
            JsonNode cells = JsonText.unpacked(row.fields().path(column));
            return cells.isArray() && cells.size() == list(row).size()
                    && cells.valueStream().anyMatch(ListOrder::isRating);
        });
    }

    /** The fields inside the answers that look like ratings. */
    private Stream<String> innerRatings() {
        return columns.rows().stream().map(this::list).flatMap(List::stream).flatMap(ListOrder::ratedFields).distinct()
                .filter(ListOrder::mayRate).map(field -> answers + "." + field);
    }

    private static Stream<String> ratedFields(JsonNode answer) {
        String text = AnswerText.key(answer).orElse(answer.has("from") ? "value" : "content");
        return answer.propertyStream().filter(field -> !field.getKey().equals(text))
                .flatMap(field -> field.getValue().isObject()
                        ? ratedFields(field.getValue()).map(inner -> field.getKey() + "." + inner)
                        : Stream.of(field.getKey()).filter(name -> !RatingCell.isMissing(field.getValue())
                                && (isRating(field.getValue()) || judges(name))));
    }

    /** Whether a column of any name points to one answer of each row, and not always to the same place. */
    private boolean selects(String column) {
        List<Row> rows = columns.rows().stream().filter(row -> !RatingCell.isMissing(row.fields().path(column)))
                .toList();
        List<Integer> places = rows.stream().map(row -> Cells.place(row.fields().path(column), list(row))).toList();
        long different = places.stream().distinct().count();
        int[] behind = IntStream.range(0, rows.size()).map(i -> list(rows.get(i)).size() - places.get(i)).toArray();
        boolean counts = different == rows.size() && !mayRate(column) || IntStream.of(behind).allMatch(n -> n == 0);
        return different > 1 && !counts && !places.contains(-1) && IntStream.of(behind).allMatch(n -> n >= 0);
    }
}
