package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/**
 * Writes metrics to {@code metrics.jsonl}. Each line is a JSON object with {@code step}, {@code time} (seconds since
 * 1970 UTC) and the metrics. NaN and infinities are the strings {@code "NaN"}, {@code "Infinity"} and
 * {@code "-Infinity"}. Rows are not buffered in the process, so a killed run loses no rows.
 */
record JsonlSink(AppendFile file, InstantSource clock) implements RunListener {
    /**
     * Opens the metrics file of a run and removes an incomplete last line.
     *
     * @param staying selects the existing rows to keep; a resumed run writes the others again
     * @throws java.io.UncheckedIOException if the file cannot be written
     */
    static JsonlSink open(Path path, Predicate<MetricRow> staying, InstantSource clock) {
        if (Files.exists(path)) {
            StringBuilder kept = new StringBuilder();
            AppendFile.readLines(path, line -> {
                if (MetricRow.parse(line).filter(staying).isPresent()) { kept.append(line).append('\n'); }
            });
            AtomicFiles.replace(path, kept.toString().getBytes(StandardCharsets.UTF_8));
        }
        return new JsonlSink(AppendFile.open(path), clock);
    }

    @Override public void metrics(long step, Map<String, Double> values) {
        String line = new MetricRow(step, clock.millis() / 1e3, values).json() + "\n";
        file.append(line.getBytes(StandardCharsets.UTF_8));
    }

    @Override public void close() { file.close(); }
}
