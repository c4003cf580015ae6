package dev.hone.train.report;

import module java.base;

/**
 * Estimates how much each metric varies by chance, from the differences between successive steps (von Neumann, 1941).
 * Unlike the variance around the mean, this estimate hardly grows with a trend.
 */
public final class StepNoise implements RunListener {
    /** With fewer differences, the noise is unknown. */
    private static final int LEAST = 4;
    /** The 97.5 % quantile of the normal distribution. */
    static final double NORMAL = 1.96;

    private final int rowsPerStep;
    private final Map<String, Double> last = new HashMap<>();
    private final Map<String, DoubleSummaryStatistics> squares = new HashMap<>();
    private long steps;
    private long draws;
    private double heldOut = Double.NaN;

    public StepNoise(int rowsPerStep) { this.rowsPerStep = rowsPerStep; }

    /** Sets the number of held-out rows; 0 if it is unknown. */
    public void heldOut(int rows) { heldOut = rows > 0 ? rows : Double.NaN; }

    double heldOut() { return heldOut; }

    @Override public void step(long step, Map<String, Double> values) {
        steps++;
        // Later steps on the same completions repeat their rewards, and report no time for generating them.
        if (values.getOrDefault("time/rollout", 1.0) == 0) { return; }
        draws++;
        for (String name : KeyMetrics.of(values.keySet()).names()) {
            double value = values.getOrDefault(name, Double.NaN);
            Double before = Double.isFinite(value) ? last.put(name, value) : null;
            if (before != null) {
                squares.computeIfAbsent(name, _ -> new DoubleSummaryStatistics()).accept(Math.pow(value - before, 2));
            }
        }
    }

    /** Half the width of the 95 % interval of a metric's mean over a number of steps; NaN if it is unknown. */
    double ofSteps(String metric, double count) {
        return ofDraws(metric, Math.max(1, count * draws / Math.max(1, steps)));
    }

    /** As {@link #ofSteps}, for the mean over the held-out rows. */
    double ofHeldOut(String metric) { return ofDraws(metric, heldOut / rowsPerStep); }

    private double ofDraws(String metric, double count) {
        DoubleSummaryStatistics seen = squares.get(metric);
        if (seen == null || seen.getCount() < LEAST) { return Double.NaN; }
        double freedom = 2.0 / 3 * seen.getCount(); // successive differences share a value
        double student = NORMAL + 2.4 / freedom + 3.6 / (freedom * freedom); // within 3 % of Student's quantile
        return student * Math.sqrt(seen.getAverage() / 2 / count);
    }
}
