package dev.hone.train.verdict;

import module java.base;

import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.Distributions;
import dev.hone.eval.statistics.Sample;
import dev.hone.eval.statistics.WinCount;
import dev.hone.train.offline.RewardQuality.Interval;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckResult.Effect;

/**
 * The change of a metric on the same rows.
 *
 * @param p probability of such a difference if both sides are equally good
 * @param unit the change that counts as large: a share's distance to 100 %, a loss itself, or the spread of a score
 */
public record Difference(Metric metric, double before, double after, Comparison comparison, double p, double unit) {
    static final double LEVEL = 0.05;

    /** The conclusion from the interval of a difference. */
    public enum Decision {
        BETTER,
        WORSE,
        /** The interval is within a small margin around zero. */
        SAME,
        /** The interval includes both zero and a change that would matter. */
        UNDECIDED
    }

    /**
     * Sizes of a change, as multiples of the {@link #unit}.
     *
     * @param least a smaller change does not matter
     * @param margin an interval within it shows that the models are equal
     * @param usual the gain of an ordinary successful run
     */
    private record Sizes(double least, double margin, double usual) {
        static final Sizes SHARE = new Sizes(0.04, 0.1, 0.4);
        static final Sizes SCORE = new Sizes(0.05, 0.2, 0.5);
        static final Sizes LOSS = new Sizes(0.01, 0.02, 0.2);
    }

    public static Optional<Difference> of(Metric metric, Measurement before, Measurement after) {
        return of(metric, before.of(metric), after.of(metric), after);
    }

    /** Leaves out rows without both values, and averages the rows of a prompt. Empty if too few prompts remain. */
    static Optional<Difference> of(Metric metric, double[] before, double[] after, Measurement rows) {
        Map<Object, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(before.length, after.length); i++) {
            if (!Double.isFinite(before[i] + after[i])) { continue; }
            groups.computeIfAbsent(rows.prompt(metric, i), _ -> new ArrayList<>()).add(i);
        }
        if (groups.size() < CheckBudget.LEAST_ROWS) { return Optional.empty(); }
        double[] old = means(before, groups);
        double[] now = means(after, groups);
        Comparison comparison = Comparison.of(now, old);
        double p = Sample.rightOrWrong(old) && Sample.rightOrWrong(now)
                ? midP(IntStream.range(0, old.length).filter(i -> now[i] > old[i]).count(),
                        IntStream.range(0, old.length).filter(i -> now[i] < old[i]).count())
                : comparison.p();
        return Optional
                .of(new Difference(metric, Sample.mean(old), Sample.mean(now), comparison, p, unit(metric, old, now)));
    }

    /**
     * The comparison of won and lost prompts. Empty if they are too few.
     *
     * @param repeated whether the number of ratings can depend on an earlier count
     */
    public static Optional<Difference> of(WinCount count, boolean repeated) {
        Interval rate = count.interval(repeated);
        return count.paired().filter(_ -> count.prompts() >= CheckBudget.LEAST_ROWS)
                .map(once -> new Difference(Metric.PROMPTS_WON,
                        1 - count.rate(), count.rate(), new Comparison(count.prompts(), once.difference(),
                                new Interval(2 * rate.low() - 1, 2 * rate.high() - 1), once.p(), once.error()),
                        midP(count.wins(), count.losses()), 1));
    }

    /** The comparison of a metric of whole sets, such as BLEU, whose interval comes from a bootstrap. Higher is better. */
    public static Difference ofSets(int rows, double before, double gain, Interval interval) {
        double p = interval.low() > 0 || interval.high() < 0 ? 0 : 1;
        return new Difference(Metric.REWARD, before, before + gain, new Comparison(rows, gain, interval, p, Double.NaN),
                p,
                Math.abs(before) / 4);
    }

    private static double[] means(double[] values, Map<Object, List<Integer>> groups) {
        return groups.values().stream()
                .mapToDouble(rows -> rows.stream().mapToDouble(i -> values[i]).average().orElseThrow()).toArray();
    }

    /** McNemar's test with the mid-p value. The exact test stays far below its level, and so misses true gains. */
    private static double midP(long gained, long lost) {
        int changed = (int) (gained + lost);
        int most = (int) Math.max(gained, lost);
        double beyond = most == changed ? 0 : Distributions.atLeast(most + 1, changed, 0.5);
        return changed == 0 ? 1 : Math.min(1, Distributions.atLeast(most, changed, 0.5) + beyond);
    }

    private static double unit(Metric metric, double[] old, double[] now) {
        if (metric.isShare()) { return Math.min(0.5, 1 - Sample.mean(old)); }
        if (metric.isScore()) { return Math.max(Sample.deviation(old), Sample.deviation(now)); }
        return metric == Metric.LOSS || metric == Metric.SURPRISE ? Math.max(1, Sample.mean(old)) : Sample.mean(old);
    }

    private Sizes sizes() { return metric.isShare() ? Sizes.SHARE : metric.isScore() ? Sizes.SCORE : Sizes.LOSS; }

    /** Positive if the model became better. */
    double gain() { return metric.sign() * comparison.difference(); }

    /** The largest gain that the interval includes. */
    private double highestGain() {
        return Math.max(metric.sign() * comparison.interval().low(), metric.sign() * comparison.interval().high());
    }

    public Decision decision() {
        if (p < LEVEL && comparison.verdict() != Comparison.Verdict.NO_DIFFERENCE
                && Math.abs(gain()) > sizes().least() * unit) {
            return gain() > 0 ? Decision.BETTER : Decision.WORSE;
        }
        double reach = Math.max(-comparison.interval().low(), comparison.interval().high());
        return reach <= sizes().margin() * unit || isSaturated() ? Decision.SAME : Decision.UNDECIDED;
    }

    /** Whether both sides are right on every row, so that these rows cannot show a gain. */
    boolean isSaturated() { return metric.isShare() && before == 1 && after == 1; }

    /** Whether the interval rules out the gain of an ordinary successful run. */
    boolean excludesUsualGain() { return highestGain() < sizes().usual() * unit; }

    public boolean improved() { return decision() == Decision.BETTER; }

    public boolean worsened() { return decision() == Decision.WORSE; }

    /** Estimates the number of rows that would give a decision. */
    public long rowsNeeded() {
        double half = (comparison.interval().high() - comparison.interval().low()) / 2;
        // Four of five runs find a change of 2.8 standard errors, and the interval reaches 1.96 of them.
        double target = Math.max(Math.abs(gain()) * 1.96 / 2.8, sizes().margin() * unit - Math.abs(gain()));
        double rows = comparison.questions() * Math.max(1.2, target > 0 ? Math.pow(half / target, 2) : 2);
        return new BigDecimal(rows).round(new MathContext(2, RoundingMode.UP)).longValue();
    }

    /** The check of the deciding metric. */
    public CheckResult decides(CheckName name, String claim) {
        if (worsened()) { return CheckResult.harmIf(true, name, claim).with(this); }
        CheckResult result = CheckResult.of(name, improved() ? Status.PASSED : Status.DOUBTFUL, claim).with(this);
        return decision() == Decision.UNDECIDED
                ? result.undecided("about " + rowsNeeded() + " rows could tell whether that is chance")
                : result.withIf(improved(), Effect.GAIN);
    }

    /** The check of one of several groups, which share one error rate. */
    public CheckResult inGroup(String claim, int groups) {
        return CheckResult.of(CheckName.GROUP, switch (decision()) {
            case BETTER, SAME -> Status.PASSED;
            case UNDECIDED -> Status.DOUBTFUL;
            case WORSE -> p * groups < LEVEL ? Status.FAILED : Status.DOUBTFUL;
        }, claim).with(this);
    }

    /** @param rows a name for the rows, such as "held-out rows" */
    String sentence(String rows) { return sentence("", rows); }

    /** @param reference names the model with the earlier value; can be empty */
    String sentence(String reference, String rows) {
        return metric.label() + movement(reference) + " on " + comparison.questions() + " " + rows;
    }

    /** Such as " rose from 10 % to 50 %". */
    String movement(String reference) {
        String verb = !improved() && !worsened() ? " went" : after > before ? " rose" : " fell";
        return verb + " from " + metric.number(before) + (reference.isEmpty() ? "" : " (" + reference + ")") + " to "
                + metric.number(after);
    }

    RunVerdict.Change change() {
        return new RunVerdict.Change(metric.key(), comparison.questions(), before, after,
                metric.bounded(comparison.interval().low()), metric.bounded(comparison.interval().high()), p);
    }
}
