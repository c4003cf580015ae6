package dev.hone.train.online;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.online.collect.Generation;

/** Counts the completions that training leaves out because they have no score. */
final class UnscoredCompletions {
    /** A further warning follows when the count has grown by this factor. */
    private static final int GROWTH = 10;

    private final int perGeneration;
    private long all;
    private long unscored;
    private long reported;

    /** @param perGeneration the completions of the first attempt at a generation, which its metrics describe */
    UnscoredCompletions(int perGeneration) { this.perGeneration = perGeneration; }

    /** Counts a generation, and returns a warning with the share and the reasons if one is due. */
    Optional<Notice> add(Generation generation) {
        Map<String, Double> metrics = generation.metrics();
        long missing = Math.round(
                Math.max(metrics.getOrDefault("rewards/unusable", 0.0), metrics.getOrDefault("costs/unusable", 0.0)));
        all += perGeneration;
        unscored += missing;
        if (missing == 0 || unscored < GROWTH * reported) { return Optional.empty(); }
        reported = unscored;
        return Optional.of(Notice.warning("unscored_completions", String.format(Locale.ROOT,
                "%,d of %,d completions so far (%.0f %%) have no score and are left out: %s. Correct these rows or the"
                        + " reward",
                unscored, all, 100.0 * unscored / all, reasons(generation))));
    }

    /** The reasons for missing scores, each after the name of its reward. */
    static String reasons(Generation generation) {
        return generation.unusable().entrySet().stream().map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("; "));
    }
}
