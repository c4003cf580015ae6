package dev.hone.text.data.rating;

import module java.base;
import dev.hone.config.Checks;

/**
 * A value of the setting {@code rating_scale}: the worst and the best rating, as in {@code 1..10}.
 *
 * @param range empty if the value gives only the direction
 */
public record RatingScale(boolean descending, Optional<Range> range) {
    private static final Pattern NUMBERS = Pattern.compile("([-+]?\\d+(?:\\.\\d+)?)\\.\\.([-+]?\\d+(?:\\.\\d+)?)");

    static Optional<RatingScale> parse(String value) {
        String text = value.replace(" ", "").toLowerCase(Locale.ROOT);
        Matcher numbers = NUMBERS.matcher(text);
        if (numbers.matches()) {
            double worst = Double.parseDouble(numbers.group(1));
            double best = Double.parseDouble(numbers.group(2));
            Range range = new Range(Math.min(worst, best), Math.max(worst, best));
            return Optional.of(new RatingScale(best < worst, Optional.of(range)))
                    .filter(_ -> worst != best && Double.isFinite(best - worst));
        }
        return switch (text) {
            case "false..true", "no..yes", "low..high" -> Optional.of(new RatingScale(false, Optional.empty()));
            case "true..false", "yes..no", "high..low" -> Optional.of(new RatingScale(true, Optional.empty()));
            default -> Optional.empty();
        };
    }

    /** Adds the checks of the setting. */
    public static Checks require(Map<String, String> scales, Checks checks) {
        new TreeMap<>(scales).forEach((column, value) -> checks.require(parse(value).isPresent(), "rating_scale",
                column + "=" + value, "the worst and the best rating after the =",
                "Write 1..10, 6..1, false..true, true..false, low..high or high..low."));
        return checks;
    }
}
