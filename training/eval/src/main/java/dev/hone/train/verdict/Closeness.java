package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.Metric;
import dev.hone.train.verdict.Measurement.Reply;

/**
 * How near the answers of two models are to the held-out preferred answers.
 *
 * @param overlap the word overlap with the preferred answers to the same prompt
 * @param fit how much more often an answer is nearer to them than the answers to other prompts are. A model that ignores its
 *         prompt gets 0, however well it has learned the form.
 */
public record Closeness(Optional<Difference> overlap, Optional<Difference> fit) {
    /** A smaller fall of the word overlap is usually only another wording. */
    static final double OVERLAP_FALL = 0.15;
    private static final double FIT_FALL = 0.4;

    public static Closeness of(List<Reply> before, List<Reply> after, Shortcuts preferred) {
        Measurement rows = new Measurement(Metric.OVERLAP, Map.of(), after);
        List<double[]> old = AnswerMatch.overlaps(before, preferred::preferred);
        List<double[]> now = AnswerMatch.overlaps(after, preferred::preferred);
        return new Closeness(
                Difference.of(Metric.OVERLAP, values(old, all -> all[0]), values(now, all -> all[0]), rows),
                Difference.of(Metric.FIT, values(old, Closeness::fit), values(now, Closeness::fit), rows));
    }

    private static double[] values(List<double[]> overlaps, ToDoubleFunction<double[]> value) {
        return overlaps.stream().mapToDouble(all -> all.length == 0 ? Double.NaN : value.applyAsDouble(all)).toArray();
    }

    private static double fit(double[] overlaps) {
        return Arrays.stream(overlaps).skip(1).map(other -> Math.signum(overlaps[0] - other)).average()
                .orElse(Double.NaN);
    }

    /** The clear gain in overlap, unless the answers fit their prompts less. */
    Optional<CheckResult> gain() {
        return overlap.filter(change -> change.improved() && fit.filter(Difference::worsened).isEmpty())
                .map(change -> change.decides(CheckName.EVIDENCE, sentence(change)));
    }

    /** The damage if the answers have moved far away. */
    public Optional<Damage> drift() {
        return overlap.filter(change -> -change.gain() > Math.max(OVERLAP_FALL, change.before() / 2))
                .filter(Difference::worsened)
                .or(() -> fit.filter(change -> change.worsened() && -change.gain() >= FIT_FALL))
                .map(change -> new Damage(CheckResult.harmIf(true, CheckName.DRIFT, sentence(change)).with(change),
                        -change.gain(), -change.gain()));
    }

    private static String sentence(Difference change) { return change.sentence("held-out prompts"); }
}
