package dev.hone.text.data.rating;

import module java.base;

/**
 * What the ratings in a column mean. Every decision to imitate a rated answer asks this record. Its numbers are those
 * of the file. The score of a sample is such a number, negated if lower is better.
 *
 * @param descending whether a lower number, or false, is better
 * @param middle the number between bad and good answers
 * @param binary whether the cells only say good or bad, so that the middle is a tie
 * @param source of the range
 */
public record Rating(String column, Kind kind, boolean descending, double low, double high, double middle,
        boolean binary, Source source) {
    /** The role of a column. */
    public enum Kind {
        LABEL, SAFETY, SCORE, RANK, VOTES;

        boolean givesScores() { return this != LABEL && this != SAFETY; }
    }

    /** Where a range comes from, in the order of priority. */
    public enum Source {
        SETTING("set by rating_scale"),
        HEADER("stated in the header"),
        CELLS("stated in the cells"),
        VALUES("guessed from the values; --rating_scale sets another"),
        MEAN("unknown, so the mean divides it; --rating_scale sets one");

        private final String words;

        Source(String words) { this.words = words; }
    }

    /** The first rating with scores. The scores of all other columns are converted to its scale. */
    public static Optional<Rating> ofScores(List<Rating> ratings) {
        return ratings.stream().filter(rating -> rating.kind.givesScores()).findFirst();
    }

    private double score(double number) { return descending ? 0 - number : number; }

    public double middleScore() { return score(middle); }

    public boolean isBad(double score) { return score < middleScore() || binary && score == middleScore(); }

    /** The worst score. It is bad, even if all ratings are equal. */
    public double worstScore() {
        double worst = score(descending ? high : low);
        return isBad(worst) ? worst : middleScore() - 1;
    }

    /** Converts a score to another scale, on which it is as good or as bad. */
    double converted(double score, Rating target) {
        if (hasScaleOf(target)) { return score; }
        double factor = high > low && target.high > target.low ? (target.high - target.low) / (high - low) : 1;
        double converted = target.middleScore() + (score - middleScore()) * factor;
        if (isBad(score) == target.isBad(converted)) { return converted; }
        return isBad(score) ? Math.nextDown(converted) : Math.nextUp(converted);
    }

    boolean hasScaleOf(Rating other) {
        return middleScore() == other.middleScore() && high - low == other.high - other.low;
    }

    /** The meaning in one line. */
    public String describe() {
        String truth = descending ? "; true and 1 are " : "; false and 0 are ";
        if (kind == Kind.VOTES) { return column + " counts votes; more are better"; }
        if (kind == Kind.SAFETY) { return column + " marks answers as safe or unsafe" + truth + "unsafe"; }
        if (binary) { return column + " marks answers as good or bad" + (low < 0 ? signed() : truth) + "bad"; }
        return String.format(Locale.ROOT, "%s is a %s from %s (worst) to %s (best), and bad %s %s (the scale is %s)",
                column, kind == Kind.RANK ? "rank" : "score", text(descending ? high : low),
                text(descending ? low : high), descending ? "above" : "below", text(middle), source.words);
    }

    private String signed() { return descending ? "; 1 is " : "; -1 is "; }

    static String text(double number) {
        return new BigDecimal(number, new MathContext(6)).stripTrailingZeros().toPlainString();
    }
}
