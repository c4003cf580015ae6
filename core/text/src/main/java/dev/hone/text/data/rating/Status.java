package dev.hone.text.data.rating;

import module java.base;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.RatingCell;
import tools.jackson.databind.JsonNode;

/** Whether a row counts, by the status that a labelling tool has given it. */
public enum Status {
    KEPT("kept|approved|accepted|completed?|submitted|done|finished|ok|success|succeeded|valid|validated|normal|active"
            + "|published|reviewed|labell?ed|final"),
    DROPPED("dropped|rejected|discarded|cancell?ed|withdrawn|deleted|skipped|draft|invalid|error|failed|spam|expired|returned");

    /** The name of a column in which true withdraws a row. */
    private static final Pattern WITHDRAWS = Pattern
            .compile("((is|was)_)?(cancell?ed|withdrawn|deleted|discarded|skipped|retracted|invalid)");

    private final Pattern words;

    Status(String words) { this.words = Pattern.compile(words); }

    public static boolean isNamed(String column) {
        return RatingCell.words(column).matches("(.*_)?status|" + WITHDRAWS);
    }

    /** Empty for an unknown value. A row without a status counts. */
    public static Optional<Status> of(String column, JsonNode cell) {
        if (RatingCell.isMissing(cell)) { return Optional.of(KEPT); }
        String word = ColumnNames.normal(RatingCell.text(cell));
        return Stream.of(values()).filter(status -> status.words.matcher(word).matches()).findFirst()
                .or(() -> BinaryLabel.of(cell).filter(_ -> WITHDRAWS.matcher(RatingCell.words(column)).matches())
                        .map(truth -> truth == BinaryLabel.GOOD ? DROPPED : KEPT));
    }
}
