package dev.hone.train.report;

import module java.base;
import dev.hone.objective.MetricTotals.MetricTotal;
import dev.hone.objective.MetricTotals.MetricTotal.Kind;
import dev.hone.objective.MetricTotals;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;

/**
 * Aggregates the metrics between two log lines. As in TRL, most metrics are the mean over the steps that report them,
 * with equal weights. The exceptions are counters and schedules (last value), rates (total amount divided by total
 * time), and minima and maxima (extremes; TRL averages them).
 */
public final class MetricWindow implements Stateful {
    /** Name of this state in a checkpoint. */
    public static final String KEY = "metrics_since_row";
    private static final String TOTALS = "totals";
    private static final Set<String> STANDINGS = Set.of("learning_rate", "num_tokens", "epoch", "objective/kl_coef",
            "train/lambda", "mask/refreshes");
    private static final String RATE = "tokens_per_second";
    private static final String SECONDS = "step_seconds";

    private MetricTotals open = MetricTotals.NONE;
    private long step;

    /** Adds the metrics of one step. NaN values are ignored. */
    public void add(long of, Map<String, Double> metrics) {
        step = of;
        Map<String, MetricTotal> totals = new LinkedHashMap<>();
        metrics.forEach((name, value) -> {
            double weight = name.equals(RATE) ? metrics.getOrDefault(SECONDS, 1.0) : 1;
            if (!Double.isNaN(value)) { totals.put(name, new MetricTotal(kind(name), value * weight, weight)); }
        });
        open = open.plus(new MetricTotals(totals));
    }

    private static Kind kind(String name) {
        if (STANDINGS.contains(name)) { return Kind.LATEST; }
        List<String> words = List.of(name.substring(name.lastIndexOf('/') + 1).split("_", -1));
        return words.contains("min") ? Kind.MIN : words.contains("max") ? Kind.MAX : Kind.MEAN;
    }

    /** Returns the newest step that was added. */
    public long step() { return step; }

    /** Returns the aggregated metrics since the last row and starts a new window; empty if no metrics were added. */
    public Optional<Map<String, Double>> close() {
        if (open.totals().isEmpty()) { return Optional.empty(); }
        Map<String, Double> row = open.reported();
        open = MetricTotals.NONE;
        return Optional.of(row);
    }

    /** Saves the open window, so that a resumed run writes the same rows as an uninterrupted one. */
    @Override public StateDict stateDict() {
        Map<String, List<Double>> totals = new LinkedHashMap<>();
        open.totals().forEach((name, total) -> totals.put(name, List.of(total.value(), total.weight())));
        return StateDict.ofValues(Map.of("step", step)).with(TOTALS, StateDict.ofValues(totals));
    }

    @Override public void loadStateDict(StateDict state) {
        StateDict kept = state.part(TOTALS);
        Map<String, MetricTotal> totals = new LinkedHashMap<>();
        kept.values().keySet().forEach(name -> {
            double[] pair = kept.numbers(name);
            totals.put(name, new MetricTotal(kind(name), pair[0], pair[1]));
        });
        open = new MetricTotals(totals);
        step = state.whole("step");
    }

    /**
     * Selects the metrics rows to keep when a run resumes from a checkpoint. Drops the rows of later steps, and an
     * incomplete row that was written because the run ended early.
     */
    static Predicate<MetricRow> staying(CheckpointState state) {
        boolean early = !state.dict().part(KEY).part(TOTALS).values().isEmpty();
        return row -> row.step() < state.step() || row.step() == state.step() && !(early && row.training());
    }
}
