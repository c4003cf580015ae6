package dev.hone.serve.jobs;

import module java.base;
import dev.hone.serve.FileTail;
import dev.hone.train.report.Curve;
import dev.hone.train.report.MetricRow;
import dev.hone.train.report.RunHistory;

/** Converts a run's metrics to OpenAI's names. */
final class JobMetrics {
    private static final Map<String, String> NAMES = names("loss", "train_loss", "mean_token_accuracy",
            "train_mean_token_accuracy", "eval_loss", "full_valid_loss", "eval_mean_token_accuracy",
            "full_valid_mean_token_accuracy", "rewards/accuracies", "train_reward_accuracy", "eval_rewards/accuracies",
            "full_valid_reward_accuracy", "reward", "train_mean_reward", "eval_reward", "full_valid_mean_reward",
            "completions/mean_length", "completion_tokens_mean");

    private JobMetrics() {}

    private static Map<String, String> names(String... pairs) {
        Map<String, String> names = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) { names.put(pairs[i], pairs[i + 1]); }
        return names;
    }

    /** Returns the supported metrics. Omits infinite numbers and NaN, which JSON does not support. */
    static Map<String, Double> named(Map<String, Double> values) {
        Map<String, Double> named = new LinkedHashMap<>();
        NAMES.forEach((metric, name) -> {
            Double value = values.get(metric);
            if (value != null && Double.isFinite(value)) { named.put(name, value); }
        });
        return named;
    }

    /** Reads the metrics that the run has written so far. */
    static List<MetricRow> rows(Path metrics) {
        return FileTail.read(metrics, Integer.MAX_VALUE).lines().flatMap(line -> MetricRow.parse(line).stream())
                .toList();
    }

    /**
     * Estimates the total number of steps from a row.
     *
     * @param epochs of the whole run
     */
    static long total(MetricRow row, double epochs) {
        double done = row.values().getOrDefault("epoch", 0.0);
        return done > 0 ? Math.max(row.step(), Math.round(row.step() / done * epochs)) : row.step();
    }

    /** Returns the latest values of all metrics at a step. */
    static Map<String, Double> at(RunHistory history, long step) {
        Map<String, Double> values = new LinkedHashMap<>();
        for (String name : history.names()) {
            Curve curve = history.curve(name);
            for (int i = 0; i < curve.size() && curve.xs()[i] <= step; i++) { values.put(name, curve.ys()[i]); }
        }
        return named(values);
    }

    /** Creates the result file: OpenAI's first five columns in their order, followed by other metrics. */
    static String csv(RunHistory history) {
        List<String> columns = new ArrayList<>(List.of("step", "train_loss", "train_accuracy", "valid_loss",
                "valid_mean_token_accuracy"));
        NavigableMap<Long, Map<String, Double>> rows = new TreeMap<>();
        NAMES.forEach((metric, name) -> {
            double[] steps = history.curve(metric).xs();
            double[] values = history.curve(metric).ys();
            if (steps.length > 0 && !columns.contains(name)) { columns.add(name); }
            for (int i = 0; i < steps.length; i++) {
                if (!Double.isFinite(values[i])) { continue; }
                Map<String, Double> row = rows.computeIfAbsent((long) steps[i], _ -> new HashMap<>());
                row.put(name, values[i]);
                if (name.equals("train_mean_token_accuracy")) { row.put("train_accuracy", values[i]); }
                if (name.startsWith("full_valid_")) { row.put(name.substring("full_".length()), values[i]); }
            }
        });
        StringBuilder csv = new StringBuilder(String.join(",", columns)).append('\n');
        rows.forEach((step, values) -> csv.append(columns.stream().map(column -> column.equals("step")
                ? String.valueOf(step)
                : Optional.ofNullable(values.get(column)).map(String::valueOf).orElse(""))
                .collect(Collectors.joining(","))).append('\n'));
        return csv.toString();
    }
}
