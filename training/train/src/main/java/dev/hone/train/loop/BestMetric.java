package dev.hone.train.loop;

import module java.base;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.settings.RunSettings;

/** The best evaluation of a run, and the evaluations since the last gain. Lower values are better. */
public final class BestMetric {
    private static final String PATIENCE_USED = "evaluations_without_gain";
    private static final String UNIT = "best_metric_unit";

    private final RunSettings settings;
    /** The metric with its direction and data. Only values of one unit can be compared. */
    private final String unit;
    private OptionalDouble value = OptionalDouble.empty();
    private long step = -1;
    private long withoutGain;

    /** @param data identifies the held-out rows */
    public BestMetric(RunSettings settings, String data) {
        this.settings = settings;
        this.unit = settings.metricForBestModel()
                .map(name -> (settings.greaterIsBetter(name) ? "highest " : "lowest ")
                        + name.replaceFirst("^eval_", ""))
                .orElse("lowest loss") + (data.isEmpty() ? "" : " on " + data);
    }

    public OptionalDouble value() { return value; }

    /** The step of the best value; -1 if it was measured before the run resumed. */
    public long step() { return step; }

    /** Records an evaluation. As in transformers, the threshold counts only towards the patience. */
    public void add(long at, double found) {
        double before = value.orElse(Double.POSITIVE_INFINITY);
        withoutGain = found < before - settings.earlyStoppingThreshold() ? 0 : withoutGain + 1;
        if (found < before && Double.isFinite(found)) {
            value = OptionalDouble.of(found);
            step = at;
        }
    }

    public boolean isPatienceUsed() {
        return settings.earlyStoppingPatience() > 0 && withoutGain >= settings.earlyStoppingPatience();
    }

    public StateDict stateDict() {
        StateDict patience = StateDict.ofValues(Map.of(PATIENCE_USED, withoutGain));
        return value.isEmpty() ? patience : patience.and(StateDict.ofValues(Map.of(UNIT, unit)));
    }

    /** Takes the values of a checkpoint, or returns a warning if they have another unit. */
    public Optional<String> resume(CheckpointState state) {
        Object former = state.values().getOrDefault(UNIT, unit);
        if (!unit.equals(former)) {
            return Optional.of("metric_for_best_model or its data has changed, from the " + former + " to the " + unit
                    + ". The best checkpoint is now chosen from step " + state.step() + " on.");
        }
        value = state.bestMetric();
        withoutGain = state.dict().whole(PATIENCE_USED);
        return Optional.empty();
    }
}
