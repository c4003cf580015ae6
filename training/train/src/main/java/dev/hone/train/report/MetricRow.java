package dev.hone.train.report;

import module java.base;
import dev.hone.train.checkpoint.CheckpointJson;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * One line of {@code metrics.jsonl}.
 *
 * @param step optimizer steps taken
 * @param time seconds since 1970-01-01 UTC
 * @param values metrics; NaN and infinities are written as strings because JSON does not support them
 */
public record MetricRow(long step, double time, Map<String, Double> values) {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    public MetricRow {
        if (values.containsKey("step") || values.containsKey("time")) {
            throw new IllegalArgumentException("found a metric named step or time in " + values.keySet()
                    + ", expected other names: these two are the row's own columns");
        }
    }

    /** Returns whether the row contains training metrics and not only evaluation metrics. */
    boolean training() { return values.keySet().stream().anyMatch(name -> !name.startsWith("eval_")); }

    String json() {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("step", step);
        row.put("time", time);
        row.putAll(values);
        return CheckpointJson.MAPPER.writeValueAsString(row);
    }

    /** Parses a line; empty if the line is incomplete or not a metrics row. */
    public static Optional<MetricRow> parse(String line) {
        try {
            JsonNode row = CheckpointJson.MAPPER.readTree(line);
            JsonNode step = row.path("step");
            if (!row.isObject() || !step.isIntegralNumber() || !step.canConvertToLong()) { return Optional.empty(); }
            Map<String, Double> values = new LinkedHashMap<>();
            row.forEachEntry((name, value) -> {
                if (value.isNumber() || NOT_FINITE.contains(value.asString(""))) {
                    values.put(name, Double.valueOf(value.asString()));
                }
            });
            values.remove("step");
            Double time = values.remove("time");
            return Optional.of(new MetricRow(step.longValue(), time == null ? Double.NaN : time, values));
        } catch (JacksonException torn) {
            return Optional.empty();
        }
    }
}
