package dev.hone.train.report;

import module java.base;

/**
 * The metrics of a run, each as a {@link Curve} over optimizer steps. Rows of the same step are merged. If a row has an
 * earlier step than the previous one, the run was resumed, and the row replaces all rows from its step on.
 */
public final class RunHistory {
    private final NavigableMap<Long, Map<String, Double>> rows = new TreeMap<>();
    private long unreadable;

    /**
     * Reads {@code metrics.jsonl}. Lines that are not metrics rows are skipped and counted.
     *
     * @throws java.io.UncheckedIOException if the file is missing or cannot be read
     */
    public static RunHistory read(Path metrics) {
        RunHistory history = new RunHistory();
        AppendFile.readLines(metrics, line -> {
            if (!line.isBlank()) { MetricRow.parse(line).ifPresentOrElse(history::add, () -> history.unreadable++); }
        });
        return history;
    }

    void add(MetricRow row) {
        if (row.step() < lastStep()) { rows.tailMap(row.step(), true).clear(); }
        rows.computeIfAbsent(row.step(), first -> new LinkedHashMap<>()).putAll(row.values());
    }

    /** Returns the metric names in order of first appearance. */
    public List<String> names() {
        return rows.values().stream().flatMap(row -> row.keySet().stream()).distinct().toList();
    }

    /** Returns the values of a metric in order of steps; empty if the metric was never recorded. */
    public Curve curve(String name) {
        List<Map.Entry<Long, Map<String, Double>>> having = rows.entrySet().stream()
                .filter(row -> row.getValue().containsKey(name)).toList();
        return new Curve(having.stream().mapToDouble(Map.Entry::getKey).toArray(),
                having.stream().mapToDouble(row -> row.getValue().get(name)).toArray());
    }

    /** Returns the latest value of a metric, which can be NaN. */
    public OptionalDouble last(String name) {
        return rows.descendingMap().values().stream().filter(row -> row.containsKey(name))
                .mapToDouble(row -> row.get(name)).findFirst();
    }

    /**
     * Returns the final metrics: the latest training metrics, and the evaluation metrics of the saved weights.
     *
     * @param kept step of the saved weights
     */
    public Map<String, Double> results(long kept) {
        Map<String, Double> results = new LinkedHashMap<>();
        for (String name : names()) {
            results.put(name, name.startsWith("eval_") ? curve(name).nearest(kept) : last(name).orElseThrow());
        }
        return results;
    }

    /** Returns the mean of a metric over the last tenth of the steps; NaN if the metric was never recorded. */
    public double recent(String name) { return curve(name).mean(0.9 * lastStep(), lastStep()); }

    /** Returns the latest recorded step, 0 for an empty history. */
    public long lastStep() { return rows.isEmpty() ? 0 : rows.lastKey(); }

    /** Returns the number of lines that were not metrics rows. */
    public long unreadableLines() { return unreadable; }
}
