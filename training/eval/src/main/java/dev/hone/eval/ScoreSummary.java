package dev.hone.eval;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.Comparison.Verdict;
import dev.hone.eval.statistics.Resampling;
import dev.hone.eval.statistics.Sample;
import dev.hone.reward.Score;
import dev.hone.reward.metric.CountScore;
import dev.hone.train.offline.RewardQuality.Interval;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.CheckResult;
import dev.hone.train.verdict.Difference;
import dev.hone.train.verdict.VerdictRules;
import tools.jackson.databind.node.ObjectNode;

/**
 * The score of a model on a set of questions, optionally compared with another model.
 *
 * @param name of the check or metric
 * @param value mean over the questions with a score, or the metric of the whole set
 * @param interval of the value, 95 %; empty if there are too few questions
 * @param questions number of all questions
 * @param missing number of questions without a score, by reason
 * @param other comparison with another model, if there is one
 * @param settings of a text metric, which must be equal for comparable values; otherwise empty
 */
public record ScoreSummary(String name, double value, Optional<Interval> interval, int questions,
        Map<String, Integer> missing, Optional<Other> other, String settings) {
    /** With fewer changed rows, chance makes all of them gains or losses in over 5 % of comparisons. */
    private static final int FEW = 6;

    /**
     * The comparison with another model or an earlier evaluation on the same questions.
     *
     * @param value the other score
     * @param difference this model's score minus the other score
     * @param interval of the difference, 95 %
     * @param verdict conclusion from the interval; never better or worse for a check with the weight 0
     * @param questions number of questions with both scores
     * @param needed number of questions that would show a difference of this size; empty if unknown
     * @param visible smallest difference that this number of questions can show; NaN if unknown
     */
    public record Other(double value, double difference, Interval interval, Verdict verdict, int questions,
            OptionalLong needed, double visible) {
        static Other of(double value, Comparison found) {
            return new Other(value, found.difference(), found.interval(), found.verdict(), found.questions(),
                    found.questionsNeeded(), found.visible());
        }

        private Other with(Verdict conclusion, OptionalLong rows, double least) {
            return new Other(value, difference, interval, conclusion, questions, rows, least);
        }

        private Interval negated() { return new Interval(-interval.high(), -interval.low()); }

        /** The difference with its interval. */
        String change() {
            return signed(difference) + " (" + signed(interval.low()) + " to " + signed(interval.high()) + ")";
        }

        /** Whether the score has changed, but has no direction that is better. */
        boolean isUndirected() {
            return verdict == Verdict.NO_DIFFERENCE && Double.isNaN(visible)
                    && (interval.low() > 0 || interval.high() < 0);
        }

        /** The conclusion in words. */
        String conclusion() { return !isUndirected() ? verdict.toString() : difference > 0 ? "higher" : "lower"; }
    }

    ScoreSummary named(String changed) {
        return new ScoreSummary(changed, value, interval, questions, missing, other, settings);
    }

    /** @param before the other model's scores of the same questions; empty without a comparison */
    public static ScoreSummary of(String name, List<Score> now, List<Optional<Score>> before) {
        return of(name, now, before, Copies.none(now.size()));
    }

    static ScoreSummary of(String name, List<Score> now, List<Optional<Score>> before, Copies copies) {
        Copies scored = copies.only(i -> now.get(i).usable());
        double[] values = scored.means(i -> now.get(i).total());
        Map<String, Integer> missing = new TreeMap<>();
        now.forEach(score -> {
            if (score instanceof Score.Unusable(String reason)) { missing.merge(reason, 1, Integer::sum); }
        });
        Copies both = scored.only(i -> i < before.size() && before.get(i).filter(Score::usable).isPresent());
        double[] old = both.means(i -> before.get(i).orElseThrow().total());
        double[] here = both.means(i -> now.get(i).total());
        return new ScoreSummary(name, Sample.mean(values), Sample.interval(values), now.size(), missing,
                old.length < 2 ? Optional.empty() : Optional.of(Other.of(Sample.mean(old), Comparison.of(here, old))),
                "");
    }

    /**
     * Summarises a metric of the whole set, with a bootstrap interval.
     *
     * @param metric computes the score from summed counts
     * @param lowerIsBetter as for TER and perplexity
     * @param now counts of each question; empty if it cannot be scored
     * @param before counts of the other model for the same questions; an empty list without a comparison
     * @param missing reason why questions have no counts
     * @param settings that must be equal for comparable values
     */
    public static ScoreSummary ofSet(String name, CountScore metric, boolean lowerIsBetter,
            List<Optional<double[]>> now, List<Optional<double[]>> before, String missing, String settings, long seed) {
        ScoreSummary score = ofSet(name, metric, now, before, Copies.none(now.size()), missing, seed).with(settings);
        return lowerIsBetter ? score.lowerIsBetter() : score;
    }

    static ScoreSummary ofSet(String name, CountScore metric, List<Optional<double[]>> now,
            List<Optional<double[]>> before,
            Copies copies, String missing, long seed) {
        if (isShare(metric, Stream.concat(now.stream(), before.stream()).flatMap(Optional::stream).toList())) {
            Function<double[], Score> score = row -> Score.of(row[0]);
            return of(name, now.stream().map(row -> row.map(score).orElse(Score.unusable(missing))).toList(),
                    before.stream().map(row -> row.map(score)).toList(), copies);
        }
        Copies scored = copies.only(i -> now.get(i).isPresent());
        List<double[]> counts = scored.meanCounts(now);
        int unscored = (int) now.stream().filter(Optional::isEmpty).count();
        Copies both = scored.only(i -> i < before.size() && before.get(i).isPresent());
        Optional<Interval> interval = counts.size() < 2
                ? Optional.empty()
                : Optional.of(Resampling.interval(metric, counts, seed));
        return new ScoreSummary(name, counts.isEmpty() ? Double.NaN : new Resampling(metric, counts, counts).score(),
                interval.filter(ScoreSummary::hasWidth), now.size(),
                unscored == 0 ? Map.of() : Map.of(missing, unscored),
                both.rows().size() < 2
                        ? Optional.empty()
                        : Optional.of(
                                compared(new Resampling(metric, both.meanCounts(now), both.meanCounts(before)), seed)),
                "");
    }

    /** Whether the metric is a mean of rows that are right or wrong. Such a share needs no bootstrap. */
    private static boolean isShare(CountScore metric, List<double[]> rows) {
        return !rows.isEmpty()
                && rows.stream().allMatch(row -> row.length == 2 && row[1] == 1 && (row[0] == 0 || row[0] == 1))
                && metric.score(new double[]{1, 4}) == 0.25;
    }

    private static boolean hasWidth(Interval interval) { return interval.high() - interval.low() > 1e-9; }

    /**
     * A bootstrap cannot draw a loss if it has seen only gains. If few rows changed, or all alike, its interval is widened
     * to that of so many equal gains.
     */
    private static Other compared(Resampling paired, long seed) {
        Interval interval = paired.interval(seed);
        double difference = paired.difference();
        int rows = paired.now().size();
        int changed = (int) IntStream.range(0, rows)
                .filter(i -> !Arrays.equals(paired.now().get(i), paired.before().get(i))).count();
        if (changed < FEW || !hasWidth(interval)) {
            double[] gains = new double[Math.max(2, changed)];
            Arrays.fill(gains, difference);
            Interval equal = Comparison.of(gains, new double[gains.length]).interval();
            if (difference != 0) {
                interval = new Interval(Math.min(interval.low(), equal.low()), Math.max(interval.high(), equal.high()));
            }
        }
        return new Other(paired.score() - difference, difference, interval, Comparison.verdict(interval), rows,
                OptionalLong.empty(),
                Double.NaN);
    }

    /** The check if this text metric decides a verdict. */
    CheckResult decides(boolean lowerIsBetter) {
        int sign = lowerIsBetter ? -1 : 1;
        return other.filter(each -> each.questions >= CheckBudget.LEAST_ROWS).map(each -> Difference
                .ofSets(each.questions, each.value, sign * each.difference,
                        lowerIsBetter ? each.negated() : each.interval)
                .decides(CheckName.TASK, change(each)).withoutFigures())
                .orElseGet(() -> CheckResult.unmeasured(CheckName.TASK,
                        "too few questions: a judgement needs " + CheckBudget.LEAST_ROWS + " different ones"));
    }

    /** The clear change of a score with the weight 0. */
    Optional<String> undirectedChange() {
        return other.filter(each -> each.isUndirected() && !name.contains("/"))
                .map(each -> change(each) + ", but its weight is 0");
    }

    private String change(Other before) {
        return name + " went from " + number(before.value) + " (" + VerdictRules.OTHER_MODEL + ") to " + number(value)
                + " on " + before.questions + " questions";
    }

    private ScoreSummary with(Optional<Other> comparison) {
        return new ScoreSummary(name, value, interval, questions, missing, comparison, settings);
    }

    /** Returns a copy without its comparison if that says "better". */
    ScoreSummary withoutGain() { return with(other.filter(each -> each.verdict() != Verdict.BETTER)); }

    /** Returns a copy for a score whose changes are neither better nor worse. */
    ScoreSummary undirected() {
        return with(other.map(each -> each.verdict == Verdict.NO_DIFFERENCE
                ? each
                : each.with(Verdict.NO_DIFFERENCE, OptionalLong.empty(), Double.NaN)));
    }

    /** Returns a copy for a score whose lower values are better. */
    ScoreSummary lowerIsBetter() {
        return with(other.map(each -> each.with(Comparison.verdict(each.negated()), each.needed, each.visible)));
    }

    /** Returns a copy with another estimate of the questions that would show a difference. */
    ScoreSummary needing(OptionalLong needed) {
        return with(other.map(each -> each.with(each.verdict, needed, each.visible)));
    }

    /** Returns a copy with these settings. */
    ScoreSummary with(String text) {
        return new ScoreSummary(name, value, interval, questions, missing, other, text);
    }

    /** Number of questions with a score. */
    public int judged() { return questions - missing.values().stream().mapToInt(count -> count).sum(); }

    /** The score if all unscored questions had the score 0. */
    public double atLeast() { return questions == 0 || judged() == 0 ? 0 : value * judged() / questions; }

    /** Returns the lines for the terminal. */
    public List<String> lines() { return lines("questions", true); }

    /**
     * @param rows the name for the questions
     * @param estimates whether to add the number of needed questions to an undecided comparison
     */
    List<String> lines(String rows, boolean estimates) {
        List<String> lines = new ArrayList<>();
        lines.add(judged() == 0
                ? name + " has no value"
                : String.format(Locale.ROOT, "%s %s%s, %d %s%s", name, number(value),
                        range().map(" (95 %% interval %s)"::formatted).orElse(""),
                        judged(), rows, settings.isEmpty() ? "" : " [" + settings + "]"));
        missing.forEach((reason, count) -> lines
                .add("  " + count + " of " + questions + " " + rows + " have no score: " + reason));
        other.ifPresent(each -> lines.add("  " + sentence(each, estimates)));
        return lines;
    }

    /** Writes the score to a JSON object of the results. */
    public void write(ObjectNode json) {
        if (Double.isFinite(value)) { json.put("value", value); }
        interval.ifPresent(each -> json.put("low", each.low()).put("high", each.high()));
        json.put("questions", questions).put("judged", judged());
        if (!missing.isEmpty()) { missing.forEach(json.putObject("missing")::put); }
        if (!settings.isEmpty()) { json.put("settings", settings); }
        other.ifPresent(before -> {
            ObjectNode compared = json.putObject("compared");
            compared.put("before", before.value()).put("difference", before.difference())
                    .put("low", before.interval().low()).put("high", before.interval().high())
                    .put("verdict", before.conclusion()).put("questions", before.questions());
            before.needed().ifPresent(needed -> compared.put("questions_needed", needed));
        });
    }

    private static String sentence(Other other, boolean estimates) {
        String difference = number(other.value()) + " before, difference " + other.change();
        if (other.verdict() != Verdict.NO_DIFFERENCE) { return difference + ": " + other.conclusion(); }
        if (!estimates) { return difference; }
        return difference + ": " + other.conclusion()
                + (other.needed().isPresent()
                        ? String.format(Locale.ROOT, "; about %,d questions could tell", other.needed().getAsLong())
                        : "")
                + (other.visible() > 0
                        ? "; " + other.questions() + " questions can detect a difference of " + number(other.visible())
                        : "");
    }

    /** The interval of the value. */
    Optional<String> range() { return interval.map(each -> number(each.low()) + " to " + number(each.high())); }

    static String number(double value) {
        return String.format(Locale.ROOT, Math.abs(value) < 10 ? "%.3f" : "%.1f", value);
    }

    private static String signed(double value) { return (value >= 0 ? "+" : "−") + number(Math.abs(value)); }
}
