package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.Activity;
import dev.hone.model.StoredManifest;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;

/**
 * Divides the whole time of a run or a pipeline into parts. Each moment counts for exactly one part. A resumed run adds
 * the time up to its checkpoint. {@link Phases} divides the steps further.
 */
public final class TimeAccount implements Stateful {
    /** The key in a manifest and in a checkpoint. */
    public static final String KEY = "time_spent";
    /** The seconds of {@link #planning} that no account has taken yet. */
    private static final ThreadLocal<Double> PLANNED = ThreadLocal.withInitial(() -> 0.0);

    private final Map<Part, Double> seconds = new EnumMap<>(Part.class);
    private final LongSupplier nanoTime;
    private Part current = Part.LOADING;
    private long since;

    public enum Part {
        LOADING, PLANNING, STEPS, EVALUATIONS, CHECKS, SAVING;

        public String key() { return name().toLowerCase(Locale.ROOT); }
    }

    TimeAccount(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.since = nanoTime.getAsLong();
        for (Part part : Part.values()) { seconds.put(part, 0.0); }
    }

    /** Starts the clock. Time outside of {@link #during} counts as loading. */
    public static TimeAccount start() {
        TimeAccount account = new TimeAccount(System::nanoTime);
        account.seconds.put(Part.PLANNING, takePlanning());
        return account;
    }

    /** Runs work that comes before its run or pipeline. The next account of this thread gets its time. */
    public static <T> T planning(Supplier<T> work) {
        long begun = System.nanoTime();
        T result = Activity.during("reading the data and choosing the settings", work);
        PLANNED.set((System.nanoTime() - begun) / 1e9);
        return result;
    }

    /** The seconds of this thread's last {@link #planning}; 0 if they have been taken. */
    public static double takePlanning() {
        double planned = PLANNED.get();
        PLANNED.remove();
        return planned;
    }

    /** @param phase names the work for a user who waits */
    public <T> T during(Part part, String phase, Supplier<T> work) {
        Part outer = turnTo(part);
        try {
            return Activity.during(phase, work);
        } finally {
            turnTo(outer);
        }
    }

    public void during(Part part, String phase, Runnable work) {
        during(part, phase, () -> {
            work.run();
            return true;
        });
    }

    private Part turnTo(Part next) {
        long now = nanoTime.getAsLong();
        Part former = current;
        seconds.merge(former, (now - since) / 1e9, Double::sum);
        since = now;
        current = next;
        return former;
    }

    /** The seconds so far, by the key of each part. */
    public Map<String, Double> seconds() {
        turnTo(current);
        Map<String, Double> byKey = new LinkedHashMap<>();
        seconds.forEach((part, spent) -> byKey.put(part.key(), Math.round(1e3 * spent) / 1e3));
        return byKey;
    }

    /** The seconds in the manifest of a run; empty if it has none, as after the run was killed. */
    public static Map<String, Double> read(Path run) { return StoredManifest.read(run).numbers(KEY); }

    public static double total(Map<String, Double> seconds) {
        return seconds.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /** The parts in one line; empty for less than a minute. */
    public static Optional<String> line(Map<String, Double> seconds) {
        return Optional.of(seconds).filter(all -> total(all) >= 60)
                .map(all -> "total time " + text(total(all)) + all.entrySet().stream()
                        .map(part -> part.getKey() + " " + text(part.getValue()))
                        .collect(Collectors.joining(", ", " (", ")")));
    }

    /** The parts and their total as a row of a table, in seconds. */
    public static Map<String, String> row(Map<String, Double> seconds) {
        Map<String, String> row = new LinkedHashMap<>();
        seconds.forEach((part, spent) -> row.put(part, String.format(Locale.ROOT, "%,.1f", spent)));
        row.put("total", String.format(Locale.ROOT, "%,.1f", total(seconds)));
        return row;
    }

    private static String text(double seconds) {
        return Numbers.duration(Duration.ofMillis(Math.round(1e3 * seconds)));
    }

    @Override public StateDict stateDict() { return StateDict.ofValues(seconds()); }

    /** Adds the time of the earlier processes. */
    @Override public void loadStateDict(StateDict state) {
        Map<String, Double> stored = state.numbers();
        seconds.replaceAll((part, spent) -> spent + stored.getOrDefault(part.key(), 0.0));
    }
}
