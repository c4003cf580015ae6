package dev.hone.objective;

import module java.base;
import dev.hone.objective.MetricTotals.MetricTotal;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/** Metrics of one micro-batch on the device. */
public final class Metrics {
    private final List<String> names = new ArrayList<>();
    private final List<MetricTotal.Kind> kinds = new ArrayList<>();
    private final List<Tensor> cells = new ArrayList<>(); // [] float64: value, weight, value, weight, …

    /** Metrics of all reward models, with TRL's names. */
    public static Metrics ofScores(Tensor scores) {
        return new Metrics().min("min_reward", scores).mean("mean_reward", scores).max("max_reward", scores);
    }

    /** The same metrics for pairs, with accuracy and margin. */
    public static Metrics ofScorePairs(Tensor better, Tensor worse) {
        return ofScores(Tensors.cat(List.of(better, worse), 0)).mean("accuracy", better.gt(worse)).mean("margin",
                better.sub(worse));
    }

    /** Adds the mean over rows [n]. */
    public Metrics mean(String name, Tensor perRow) {
        Tensor wide = wide(perRow);
        return add(name, MetricTotal.Kind.MEAN, wide.sum(), wide.mul(0).add(1).sum());
    }

    /** Adds the weighted mean over rows [n]. */
    public Metrics mean(String name, Tensor perRow, Tensor weights) {
        Tensor counted = wide(weights);
        return add(name, MetricTotal.Kind.MEAN, wide(perRow).mul(counted).sum(), counted.sum());
    }

    /** Adds a mean from a sum [] and the number of its terms. */
    public Metrics mean(String name, Tensor sum, double weight) {
        Tensor wide = wide(sum);
        return add(name, MetricTotal.Kind.MEAN, wide, wide.mul(0).add(weight));
    }

    /** Adds the minimum. */
    public Metrics min(String name, Tensor values) {
        Tensor least = wide(values).min();
        return add(name, MetricTotal.Kind.MIN, least, least);
    }

    /** Adds the maximum. */
    public Metrics max(String name, Tensor values) {
        Tensor most = wide(values).max();
        return add(name, MetricTotal.Kind.MAX, most, most);
    }

    boolean has(String name) { return names.contains(name); }

    /** Copies all values to the host in one transfer. */
    public MetricTotals read() {
        if (names.isEmpty()) { return MetricTotals.NONE; }
        double[] values = Tensors.stack(cells, 0).toDoubles();
        Map<String, MetricTotal> totals = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            totals.merge(names.get(i), new MetricTotal(kinds.get(i), values[2 * i], values[2 * i + 1]),
                    MetricTotal::plus);
        }
        return new MetricTotals(totals);
    }

    private Metrics add(String name, MetricTotal.Kind kind, Tensor value, Tensor weight) {
        names.add(name);
        kinds.add(kind);
        cells.add(value);
        cells.add(weight);
        return this;
    }

    private static Tensor wide(Tensor values) { return values.detach().to(DType.FLOAT64); }
}
