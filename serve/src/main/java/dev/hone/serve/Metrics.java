package dev.hone.serve;

import module java.base;

/**
 * Metrics for monitoring, in the text format of Prometheus.
 *
 * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition formats</a>
 */
public final class Metrics {
    private static final double[] SECONDS = {0.01, 0.03, 0.1, 0.3, 1, 3, 10, 30, 100, 300};

    private final Map<String, Family> families = new ConcurrentSkipListMap<>();

    private record Family(String type, String help, Map<String, DoubleAdder> values,
            Map<String, DoubleSupplier> read) {}

    private Family family(String name, String type, String help) {
        return families.computeIfAbsent(name,
                any -> new Family(type, help, Collections.synchronizedMap(new LinkedHashMap<>()),
                        Collections.synchronizedMap(new LinkedHashMap<>())));
    }

    private static String labels(String... namesAndValues) {
        if (namesAndValues.length == 0) { return ""; }
        StringJoiner labels = new StringJoiner(",", "{", "}");
        for (int i = 0; i < namesAndValues.length; i += 2) {
            labels.add(namesAndValues[i] + "=\""
                    + namesAndValues[i + 1].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"");
        }
        return labels.toString();
    }

    /** Increases a counter. */
    public void count(String name, String help, double more, String... labels) {
        family(name, "counter", help).values.computeIfAbsent(name + labels(labels), any -> new DoubleAdder()).add(more);
    }

    /** Registers a gauge, whose value is read for each report. */
    public void gauge(String name, String help, DoubleSupplier value, String... labels) {
        family(name, "gauge", help).read.put(name + labels(labels), value);
    }

    /** Adds a duration to a histogram. */
    public void observe(String name, String help, Duration time) {
        double seconds = time.toNanos() / 1e9;
        Map<String, DoubleAdder> values = family(name, "histogram", help).values;
        for (double limit : SECONDS) {
            values.computeIfAbsent(name + "_bucket{le=\"" + limit + "\"}", any -> new DoubleAdder())
                    .add(seconds <= limit ? 1 : 0);
        }
        values.computeIfAbsent(name + "_bucket{le=\"+Inf\"}", any -> new DoubleAdder()).add(1);
        values.computeIfAbsent(name + "_sum", any -> new DoubleAdder()).add(seconds);
        values.computeIfAbsent(name + "_count", any -> new DoubleAdder()).add(1);
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        families.forEach((name, family) -> {
            text.append("# HELP ").append(name).append(' ').append(family.help).append("\n# TYPE ").append(name)
                    .append(' ')
                    .append(family.type).append('\n');
            family.values.forEach((key, value) -> text.append(key).append(' ').append(value.sum()).append('\n'));
            family.read.forEach((key, value) -> text.append(key).append(' ').append(value.getAsDouble()).append('\n'));
        });
        return text.toString();
    }
}
