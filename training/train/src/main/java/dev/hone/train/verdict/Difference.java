package dev.hone.train.verdict;

import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.Comparison.Verdict;
import dev.hone.eval.statistics.Sample;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.verdict.Measurement.Metric;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The change of a metric on the same rows.
 *
 * @param least the smallest difference that matters
 */
record Difference(Metric metric, double before, double after, Comparison comparison, double least) {
    static final double LEVEL = 0.05;
    private static final double LEAST_SHARE = 0.02;
    private static final double LEAST_RELATIVE = 0.01;
    private static final double LEAST_DEVIATIONS = 0.05;

    static Optional<Difference> of(Metric metric, Measurement before, Measurement after) {
        return of(metric, before.of(metric), after.of(metric), after);
    }

    /** Leaves out rows without both values, and averages the completions of a prompt. Empty if too few rows remain. */
    static Optional<Difference> of(Metric metric, double[] before, double[] after, Measurement rows) {
        boolean sampled = metric == Metric.REWARD || metric == Metric.COST || metric == Metric.JUDGE
                || metric == Metric.WINS;
        Map<Integer, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(before.length, after.length); i++) {
            if (!Double.isFinite(before[i] + after[i])) { continue; }
            groups.computeIfAbsent(sampled ? rows.replies().get(i).row() : i, _ -> new ArrayList<>()).add(i);
        }
        if (groups.size() < CheckBudget.LEAST_ROWS) { return Optional.empty(); }
        double[] old = means(before, groups);
        double[] now = means(after, groups);
        double least = sampled ? LEAST_DEVIATIONS * Sample.deviation(old) : LEAST_RELATIVE * Math.abs(Sample.mean(old));
        return Optional.of(new Difference(metric, Sample.mean(old), Sample.mean(now), Comparison.of(now, old),
                metric.isShare() ? LEAST_SHARE : metric == Metric.LOSS ? Math.max(least, LEAST_RELATIVE) : least));
    }

    private static double[] means(double[] values, Map<Integer, List<Integer>> groups) {
        return groups.values().stream()
                .mapToDouble(rows -> rows.stream().mapToDouble(i -> values[i]).average().orElseThrow()).toArray();
    }

    /** Positive if the model became better. */
    double gain() { return metric.sign() * comparison.difference(); }

    /** Stricter than {@link Comparison#verdict}: the test must agree with the interval, and the size must matter. */
    Verdict verdict() {
        if (comparison.p() >= LEVEL || comparison.verdict() == Verdict.NO_DIFFERENCE || Math.abs(gain()) <= least) {
            return Verdict.NO_DIFFERENCE;
        }
        return gain() > 0 ? Verdict.BETTER : Verdict.WORSE;
    }

    /** Whether the gain would be large, if more rows confirmed it. */
    boolean isLargeGain() { return gain() > 5 * least; }

    boolean improved() { return verdict() == Verdict.BETTER; }

    boolean worsened() { return verdict() == Verdict.WORSE; }

    String number(double value) {
        return metric.isShare()
                ? String.format(Locale.ROOT, "%.0f %%", 100 * value)
                : String.format(Locale.ROOT, "%.3g", value);
    }

    /** @param rows what the rows are, such as "held-out rows" */
    String sentence(String rows) {
        String verb = verdict() == Verdict.NO_DIFFERENCE ? " went" : after > before ? " rose" : " fell";
        return metric.label() + verb + " from " + number(before) + " to " + number(after) + " on "
                + comparison.questions() + " " + rows;
    }

    RunVerdict.Check check(String name, boolean failed, String text) {
        double low = comparison.interval().low();
        double high = comparison.interval().high();
        String interval = metric.isShare()
                ? String.format(Locale.ROOT, "%+.0f to %+.0f points", 100 * low, 100 * high)
                : String.format(Locale.ROOT, "%+.3g to %+.3g", low, high);
        return new RunVerdict.Check(name, failed, text + " (95 % interval of the difference: " + interval + ")",
                Optional.of(
                        new RunVerdict.Change(metric.name().toLowerCase(Locale.ROOT), comparison.questions(), before,
                                after, low, high, comparison.p())));
    }
}
