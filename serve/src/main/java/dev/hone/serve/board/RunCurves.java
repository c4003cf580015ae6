package dev.hone.serve.board;

import module java.base;
import dev.hone.serve.Json;
import dev.hone.train.report.Curve;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.MetricRow;

/**
 * The metrics of a run as columns. {@link #update} reads only the lines that were appended to the file since its last
 * call, so that long runs can be watched. Rows of an earlier step replace the rows from that step on, as in
 * {@link dev.hone.train.report.RunHistory}.
 */
final class RunCurves {
    /** Number of ranges for thinning curves, about one for two pixels of a large chart. */
    private static final int STRETCHES = 250;
    private static final int CHUNK = 1 << 20;
    private static final String TIME = "time";

    private final Path file;
    private final Map<String, Column> columns = new LinkedHashMap<>();
    private Optional<Object> identity = Optional.empty();
    private long read;
    private long step;
    private Map<String, Object> drawn = Map.of();

    RunCurves(Path file) { this.file = file; }

    /** Values of a metric with their steps. */
    private static final class Column {
        private double[] steps = new double[16];
        private double[] values = new double[16];
        private int size;

        void add(long step, double value) {
            if (size > 0 && steps[size - 1] == step) { size--; }
            if (size == steps.length) {
                steps = Arrays.copyOf(steps, 2 * size);
                values = Arrays.copyOf(values, 2 * size);
            }
            steps[size] = step;
            values[size++] = value;
        }

        void cutFrom(long step) { while (size > 0 && steps[size - 1] >= step) { size--; } }

        Curve curve() { return new Curve(Arrays.copyOf(steps, size), Arrays.copyOf(values, size)); }

        /** Means of equal ranges. Unlike the points of a thinned curve, they can be smoothed further. */
        Curve means() {
            double[] xs = new double[STRETCHES];
            double[] ys = new double[STRETCHES];
            for (int s = 0; s < STRETCHES; s++) {
                int from = (int) ((long) size * s / STRETCHES);
                int to = (int) ((long) size * (s + 1) / STRETCHES);
                xs[s] = steps[(from + to - 1) / 2];
                ys[s] = Arrays.stream(values, from, to).filter(Double::isFinite).average().orElse(Double.NaN);
            }
            return new Curve(xs, ys);
        }
    }

    /**
     * Reads new lines. If the file was replaced, as when a run is resumed, it is read again.
     *
     * @throws NoSuchFileException if the run was deleted
     */
    synchronized void update() throws IOException {
        BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
        Optional<Object> current = Optional.ofNullable(now.fileKey());
        if (!current.equals(identity) || now.size() < read) {
            columns.clear();
            read = 0;
            step = 0;
        }
        identity = current;
        if (now.size() == read) { return; }
        drawn = Map.of();
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            channel.position(read);
            ByteBuffer buffer = ByteBuffer.allocate(CHUNK);
            while (channel.read(buffer) >= 0) {
                if (!buffer.hasRemaining() || channel.position() >= now.size()) { take(buffer); }
            }
        }
    }

    /** Parses the complete lines in a buffer and keeps the incomplete one. */
    private void take(ByteBuffer buffer) {
        byte[] bytes = buffer.array();
        int end = buffer.position();
        while (end > 0 && bytes[end - 1] != '\n') { end--; }
        if (end == 0 && !buffer.hasRemaining()) { end = buffer.position(); } // no metrics row is that long
        new String(bytes, 0, end, StandardCharsets.UTF_8).lines().forEach(line -> MetricRow.parse(line)
                .ifPresent(this::add));
        read += end;
        buffer.flip().position(end);
        buffer.compact();
    }

    private void add(MetricRow row) {
        if (row.step() < step) { columns.values().forEach(column -> column.cutFrom(row.step())); }
        step = row.step();
        row.values().forEach((name, value) -> column(name).add(row.step(), value));
        if (Double.isFinite(row.time())) { column(TIME).add(row.step(), row.time()); }
    }

    private Column column(String name) { return columns.computeIfAbsent(name, _ -> new Column()); }

    /** The curve of a metric; empty if the run does not report it. */
    synchronized Curve curve(String name) {
        return columns.getOrDefault(name, new Column()).curve();
    }

    /**
     * All curves for drawing, thinned. Long curves also have the means of equal ranges, {@code mx} and {@code my}. NaN
     * and infinities are texts.
     */
    synchronized Map<String, Object> json() {
        if (!drawn.isEmpty()) { return drawn; }
        Map<String, Object> curves = new LinkedHashMap<>();
        columns.forEach((name, column) -> {
            if (column.size == 0) { return; }
            Curve thinned = column.curve().thinned(STRETCHES);
            Map<String, Object> curve = Json.object("x", numbers(thinned.xs()), "y",
                    name.equals(TIME) ? thinned.ys() : numbers(thinned.ys()));
            if (thinned.size() < column.size) {
                Curve means = column.means();
                curve.put("mx", numbers(means.xs()));
                curve.put("my", numbers(means.ys()));
            }
            curves.put(name, curve);
        });
        drawn = Json.object("step", step, "key", KeyMetrics.of(columns.keySet()).names(), "curves", curves);
        return drawn;
    }

    /** Seven digits are enough for drawing, and half as long. Steps beyond that stay whole numbers. */
    private static List<Number> numbers(double[] values) {
        return Arrays.stream(values).<Number>mapToObj(value -> value == Math.rint(value) && Math.abs(value) < 1e15
                ? (Number) (long) value
                : (Number) (float) value).toList();
    }
}
