package dev.hone;

import module java.base;

/**
 * The state of a run after a step.
 *
 * @param step number of completed steps; 0 until this process has completed one
 * @param totalSteps steps of the whole run; 0 while model and data are being loaded
 * @param metrics latest value of each metric, such as {@code loss}, {@code reward} or {@code eval_loss}
 */
public record Progress(long step, long totalSteps, Map<String, Double> metrics) {
    public Progress { metrics = Collections.unmodifiableMap(new LinkedHashMap<>(metrics)); }

    /** The completed share of the steps, from 0 to 1. */
    public double fraction() { return totalSteps == 0 ? 0 : (double) step / totalSteps; }
}
