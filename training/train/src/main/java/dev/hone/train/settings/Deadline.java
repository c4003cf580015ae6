package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;

/** The time limit of work that can end early. The clock starts when this object is created. */
public final class Deadline {
    public static final Deadline NONE = new Deadline(Optional.empty());
    private static final Pattern TIME = Pattern.compile("(\\d{1,5}(?:\\.\\d+)?) ?(s|min|m|h|d) ?");

    private final Optional<Duration> limit;
    private final long begun = System.nanoTime();

    private Deadline(Optional<Duration> limit) { this.limit = limit; }

    /** @param time such as 90s; empty for no limit */
    public static Deadline after(Optional<String> time) { return new Deadline(time.map(Deadline::duration)); }

    public boolean hasPassed() { return limit.isPresent() && System.nanoTime() - begun >= limit.get().toNanos(); }

    /** Adds the check that a setting is a time. */
    public static Checks require(Checks checks, String key, Optional<String> time) {
        return checks.require(time.isEmpty() || duration(time.get()).isPositive(), key, time,
                "a time above 0 with a unit: s, m, h or d", "Write it as in 90s, 30m or 1h30m.");
    }

    /** Zero if the text is not a time. */
    public static Duration duration(String text) {
        Matcher part = TIME.matcher(text);
        double seconds = 0;
        for (int at = 0; at < text.length(); at = part.end()) {
            if (!part.region(at, text.length()).lookingAt()) { return Duration.ZERO; }
            seconds += Double.parseDouble(part.group(1)) * switch (part.group(2)) {
                case "s" -> 1;
                case "h" -> 3600;
                case "d" -> 86_400;
                default -> 60;
            };
        }
        return Duration.ofNanos(Math.round(1e9 * seconds));
    }

    /** A time as a setting, such as 1h20m5s; at least a second. */
    public static String text(double seconds) {
        return Duration.ofSeconds(Math.max(1, Math.round(seconds))).toString().substring(2).toLowerCase(Locale.ROOT);
    }
}
