package dev.hone.objective;

import module java.base;
import dev.hone.tensor.collective.Collective;

/**
 * Metrics as totals on the host, which can be added over micro-batches, steps and ranks.
 *
 * @param totals by name
 */
public record MetricTotals(Map<String, MetricTotal> totals) {
    public static final MetricTotals NONE = new MetricTotals(Map.of());

    private static final String CHOSEN = "rewards/chosen";
    private static final String REJECTED = "rewards/rejected";

    public MetricTotals { totals = Collections.unmodifiableMap(new LinkedHashMap<>(totals)); }

    /** A single mean, from a sum and the number of its terms. */
    public static MetricTotals mean(String name, double sum, double weight) {
        return new MetricTotals(Map.of(name, new MetricTotal(MetricTotal.Kind.MEAN, sum, weight)));
    }

    /** Adds two sets of totals. */
    public MetricTotals plus(MetricTotals other) {
        Map<String, MetricTotal> sums = new LinkedHashMap<>(totals);
        other.totals.forEach((name, total) -> sums.merge(name, total, MetricTotal::plus));
        return new MetricTotals(sums);
    }

    public MetricTotals without(String name) {
        Map<String, MetricTotal> others = new LinkedHashMap<>(totals);
        others.remove(name);
        return new MetricTotals(others);
    }

    /** Adds the totals of all ranks; the result is the same on each rank. */
    public MetricTotals over(Collective ranks) {
        if (ranks.size() == 1) { return this; }
        StringBuilder lines = new StringBuilder();
        totals.forEach((name, total) -> lines.append(String.join("\t", name, total.kind.name(),
                Double.toString(total.value), Double.toString(total.weight))).append('\n'));
        return ranks.gather(lines.toString().getBytes(StandardCharsets.UTF_8)).stream()
                .flatMap(each -> new String(each, StandardCharsets.UTF_8).lines()).map(line -> line.split("\t"))
                .map(parts -> new MetricTotals(Map.of(parts[0], new MetricTotal(MetricTotal.Kind.valueOf(parts[1]),
                        Double.parseDouble(parts[2]), Double.parseDouble(parts[3])))))
                .reduce(NONE, MetricTotals::plus);
    }

    /**
     * The values for the user. Means without weight are omitted. {@code rewards/margins} is the difference of the mean
     * rewards, which equals the mean difference of pairs.
     */
    public Map<String, Double> reported() {
        Map<String, Double> values = new LinkedHashMap<>();
        totals.forEach((name, total) -> {
            if (!Double.isNaN(total.reported()) || total.weight() != 0) { values.put(name, total.reported()); }
        });
        if (values.containsKey(CHOSEN) && values.containsKey(REJECTED)) {
            values.put("rewards/margins", values.getOrDefault(CHOSEN, 0.0) - values.getOrDefault(REJECTED, 0.0));
        }
        return values;
    }

    /**
     * A metric that can be added over micro-batches, steps and ranks.
     *
     * @param kind how two totals are combined
     * @param value weighted sum, extreme value, or latest value
     * @param weight sum of the weights of a mean
     */
    public record MetricTotal(Kind kind, double value, double weight) {
        /** How two totals are combined. */
        public enum Kind {
            /** Adds values and weights; the result is their ratio. */
            MEAN,
            /** Keeps the smaller value. */
            MIN,
            /** Keeps the larger value. */
            MAX,
            /** Keeps the later value. */
            LATEST
        }

        MetricTotal plus(MetricTotal other) {
            return switch (kind) {
                case MEAN -> new MetricTotal(kind, value + other.value, weight + other.weight);
                case MIN -> new MetricTotal(kind, Math.min(value, other.value), 1);
                case MAX -> new MetricTotal(kind, Math.max(value, other.value), 1);
                case LATEST -> other;
            };
        }

        /** The value for the user; NaN for a mean without weight. */
        public double reported() { return kind == Kind.MEAN ? value / weight : value; }
    }
}
