package dev.hone.train.verdict;

import dev.hone.reward.metric.Repetition;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds signs that the completions of a model have degenerated. It reads characters, so it works in any language. */
public final class Collapse {
    private static final int GRAM = 6;
    /** Characters that are read of each text, so that long and short texts can be compared. */
    private static final int WINDOW = 160;
    static final double RISE = 0.4;
    /** This many samples show every sign. */
    public static final int ENOUGH = 24;

    private Collapse() {}

    /**
     * A completion.
     *
     * @param prompt equal for completions of the same prompt
     * @param expected empty if unknown
     */
    public record Text(String prompt, String text, String expected, boolean truncated) {}

    /** A kind of degeneration, measured as a share. */
    public enum Sign {
        REPETITION("answers that repeat themselves", RISE),
        EMPTY("empty answers", 0.5),
        SAME("prompts with one and the same answer", 0.8),
        UNIFORM("text that recurs across answers", 0.75),
        TRUNCATED("truncated answers", RISE);

        private final String label;
        private final double limit;

        Sign(String label, double limit) {
            this.label = label;
            this.limit = limit;
        }

        public double share(List<Text> texts) {
            return switch (this) {
                case REPETITION -> mean(texts, each -> Repetition.of(List.of(each.text()), GRAM, WINDOW) > 0.55
                        || Repetition.ofPhrases(each.text()) > 0.1);
                case EMPTY -> mean(texts, each -> each.text().isBlank());
                case TRUNCATED -> mean(texts, Text::truncated);
                case SAME -> commonest(onePerPrompt(texts));
                case UNIFORM ->
                    texts.stream().allMatch(each -> each.expected().isEmpty())
                            ? Repetition.of(onePerPrompt(texts), GRAM, WINDOW)
                            : 0;
            };
        }

        public String describe(List<Text> before, List<Text> after) {
            return String.format(Locale.ROOT, "%s rose from %.0f %% to %.0f %%", label, 100 * share(before),
                    100 * share(after));
        }
    }

    public static List<Text> texts(List<Measurement.Reply> replies) {
        return replies.stream()
                .map(each -> new Text(String.valueOf(each.row()), each.text(), each.expected(), each.truncated()))
                .toList();
    }

    /** The signs that are frequent now, and much more so than before and in the expected answers. */
    public static List<Sign> signs(List<Text> before, List<Text> after) {
        if (Math.min(before.size(), after.size()) < CheckBudget.LEAST_ROWS) { return List.of(); }
        return Stream.of(Sign.values())
                .filter(sign -> sign.share(after) >= sign.limit && rise(sign, before, after) >= RISE)
                .filter(sign -> isSignificant(sign, before, after)).toList();
    }

    /** Whether a share has risen by two standard errors. Few answers can differ much by chance. */
    private static boolean isSignificant(Sign sign, List<Text> before, List<Text> after) {
        double both = (sign.share(before) * before.size() + sign.share(after) * after.size())
                / (before.size() + after.size());
        return sign.share(after) - sign.share(before) >= 2
                * Math.sqrt(both * (1 - both) * (1.0 / before.size() + 1.0 / after.size()));
    }

    /** Whether none of these signs has come half of the way to a collapse. */
    static boolean isHealthy(Set<Sign> signs, List<Text> before, List<Text> after) {
        return signs.stream()
                .allMatch(sign -> sign.share(after) < sign.limit / 2 || rise(sign, before, after) < RISE / 2);
    }

    private static double rise(Sign sign, List<Text> before, List<Text> after) {
        List<Text> expected = before.stream().filter(each -> !each.expected().isEmpty())
                .map(each -> new Text(each.prompt(), each.expected(), each.expected(), false)).toList();
        if (sign == Sign.UNIFORM && !expected.isEmpty()) { return 0; } // right answers often share a form
        return sign.share(after) - Math.max(sign.share(before), sign.share(expected));
    }

    private static double mean(List<Text> texts, Predicate<Text> test) {
        return (double) texts.stream().filter(test).count() / Math.max(1, texts.size());
    }

    /** At most 16, because more texts have more in common; none if there are too few to compare. */
    private static List<String> onePerPrompt(List<Text> texts) {
        Map<String, String> first = new LinkedHashMap<>();
        texts.forEach(each -> first.putIfAbsent(each.prompt(), each.text()));
        return first.values().stream().limit(first.size() < CheckBudget.LEAST_ROWS ? 0 : 16).toList();
    }

    private static double commonest(List<String> texts) {
        return texts.stream().mapToDouble(text -> (double) Collections.frequency(texts, text) / texts.size()).max()
                .orElse(0);
    }

}
