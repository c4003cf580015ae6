package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.hub.Hub;

/**
 * Prints the progress of a run in one line:
 * {@code step 120/640 · loss 2.314 · 5,310 tok/s · lr 1.8e-4 · 3 min 10 s left}. On a terminal the line is updated in
 * place; otherwise a new line is printed at intervals. The line contains the run's {@linkplain KeyMetrics key metrics},
 * {@code tokens_per_second} and {@code learning_rate}. Evaluations and messages are printed on separate lines.
 */
public final class ProgressLine implements RunListener {
    private static final String CLEAR_LINE = "\r\u001b[K";
    private static final int WIDTH = 79;
    private static final long REPAINT_NANOS = 100_000_000;
    /** Below a minute, so that the line of a step usually comes before the command reports a silence. */
    private static final Duration PAUSE_IN_LOG = Duration.ofSeconds(50);

    private final PrintStream out;
    private final boolean rewrite;
    private long totalSteps;
    private final Duration pause;
    private final LongSupplier nanoTime;
    private StepClock clock;
    private final String dot;
    private String currentLine = "";
    private long printedStep = -1;
    private long printedNanos;

    /**
     * @param rewrite whether to update one line in place
     * @param totalSteps last step of the run, 0 if unknown
     * @param pause time between two printed lines if {@code rewrite} is false; the first and the last step are always
     *     printed
     * @param nanoTime a monotonic clock such as {@link System#nanoTime}
     */
    ProgressLine(PrintStream out, boolean rewrite, long totalSteps, Duration pause, LongSupplier nanoTime) {
        this.out = out;
        this.rewrite = rewrite;
        this.totalSteps = totalSteps;
        this.pause = pause;
        this.nanoTime = nanoTime;
        this.clock = new StepClock(nanoTime.getAsLong());
        this.dot = out.charset().newEncoder().canEncode('·') ? " · " : " | ";
    }

    /**
     * Creates the progress line of a run. It is updated in place if standard error is a terminal and the environment
     * does not request plain output.
     *
     * @param out standard error or a replacement for it
     */
    public static ProgressLine standard(PrintStream out) {
        return new ProgressLine(out, !(out instanceof MessageStream) && updatesInPlace(), 0, PAUSE_IN_LOG,
                System::nanoTime);
    }

    /** A stream on which a run prints only its steps and evaluations, and no messages. */
    public static final class StepsOnly extends PrintStream {
        public StepsOnly(OutputStream out) { super(out, true, StandardCharsets.UTF_8); }
    }

    /** Whether standard error is a terminal on which a line can be updated. */
    public static boolean updatesInPlace() { return rewrites(onTerminal(), System.getenv()); }

    /**
     * Returns whether to update the line in place. This requires a capable terminal, with {@code NO_COLOR} and
     * {@code CI} unset.
     */
    static boolean rewrites(boolean terminal, Map<String, String> environment) {
        return terminal && !"dumb".equals(environment.get("TERM"))
                && environment.getOrDefault("NO_COLOR", "").isEmpty() && environment.getOrDefault("CI", "").isEmpty();
    }

    private static boolean onTerminal() {
        Console console = System.console();
        if (console == null || !console.isTerminal()) { return false; }
        // The console only describes standard input and output, so standard error is checked separately if /proc is
        // available.
        Path standardError = Path.of("/proc/self/fd/2");
        try {
            return !Files.isSymbolicLink(standardError) || AtomicFiles.isDevice(Files.readSymbolicLink(standardError));
        } catch (IOException unknown) {
            return true;
        }
    }

    @Override public void started(RunManifest run, long steps) {
        totalSteps = steps;
        clock = new StepClock(nanoTime.getAsLong());
    }

    @Override public void metrics(long step, Map<String, Double> values) {
        String evaluation = evaluation(step, values);
        if (!evaluation.isEmpty()) { print(evaluation); }
    }

    @Override public void step(long step, Map<String, Double> values) {
        long now = nanoTime.getAsLong();
        clock.done(step, now);
        if (due(step, now)) {
            show(line(step, values, now));
            printedStep = step;
            printedNanos = now;
        }
    }

    /** Prints a message, such as a warning or a saved checkpoint, on a separate line above the progress line. */
    @Override public void message(String message) { if (!(out instanceof StepsOnly)) { print(message); } }

    private void print(String message) {
        String text = Hub.withNames(message);
        if (rewrite && !currentLine.isEmpty()) {
            out.print(CLEAR_LINE + text + System.lineSeparator() + currentLine);
            out.flush();
        } else {
            out.println(text);
        }
    }

    /** Ends the progress line and keeps its last content. */
    @Override public void close() {
        if (rewrite && !currentLine.isEmpty()) { out.println(); }
        currentLine = "";
        out.flush();
    }

    private boolean due(long step, long now) {
        if (printedStep < 0 || step == totalSteps) { return true; }
        return now - printedNanos >= (rewrite ? REPAINT_NANOS : pause.toNanos());
    }

    private void show(String line) {
        if (rewrite) {
            currentLine = line;
            out.print(CLEAR_LINE + line);
            out.flush();
        } else {
            out.println(line);
        }
    }

    private String line(long step, Map<String, Double> values, long now) {
        List<String> parts = new ArrayList<>();
        parts.add(position(step));
        parts.addAll(figures(values, ""));
        part(parts, values, "tokens_per_second", value -> Numbers.grouped(value) + " tok/s");
        part(parts, values, "learning_rate", value -> "lr " + Numbers.scientific(value));
        if (totalSteps > 0 && step >= totalSteps) {
            parts.add("took " + Numbers.duration(clock.elapsed(now)));
        } else if (totalSteps > 0) {
            clock.left(totalSteps).ifPresent(left -> parts.add(Numbers.duration(left) + " left"));
        }
        // A wrapped line cannot be updated in place, so the least important parts in the middle are removed first.
        while (rewrite && String.join(dot, parts).length() > WIDTH && parts.size() > 2) {
            parts.remove(parts.size() - 2);
        }
        return String.join(dot, parts);
    }

    private static void part(List<String> parts, Map<String, Double> values, String name,
            DoubleFunction<String> formatter) {
        Double value = values.get(name);
        if (value != null) { parts.add(formatter.apply(value)); }
    }

    private String position(long step) { return "step " + step + (totalSteps > 0 ? "/" + totalSteps : ""); }

    private String evaluation(long step, Map<String, Double> values) {
        List<String> parts = figures(values, "eval_");
        return parts.isEmpty() ? "" : position(step) + dot + "held-out " + String.join(dot, parts);
    }

    /** Formats the key metrics among the names with this prefix. */
    private static List<String> figures(Map<String, Double> values, String beginning) {
        List<String> names = values.keySet().stream().filter(name -> name.startsWith(beginning))
                .map(name -> name.substring(beginning.length())).toList();
        return KeyMetrics.of(names).watched().stream().map(
                figure -> figure.label() + " " + fixed(values.getOrDefault(beginning + figure.metric(), Double.NaN)))
                .toList();
    }

    /** Formats with a fixed number of decimals, so that the line does not change its width. */
    private static String fixed(double value) {
        double size = Math.abs(value);
        return size == 0 || size >= 0.01 && size < 1e4
                ? String.format(Locale.ROOT, size < 10 ? "%.3f" : "%.1f", value)
                : Numbers.value(value);
    }

    /**
     * Estimates the remaining time from the moving mean of step times. It ignores the first step, and up to two slow
     * ones such as those with a checkpoint. A median would be wrong for runs that generate only in some of their steps.
     */
    static final class StepClock {
        private static final int WINDOW = 31;

        private final Deque<Double> nanosPerStep = new ArrayDeque<>();
        private final long startNanos;
        private long lastNanos;
        private long lastStep = -1;

        StepClock(long startNanos) {
            this.startNanos = startNanos;
            this.lastNanos = startNanos;
        }

        /** Records a completed step. Repeated calls for the same step have no effect. */
        void done(long step, long nanos) {
            if (lastStep >= 0 && step > lastStep) {
                nanosPerStep.addLast((double) Math.max(0, nanos - lastNanos) / (step - lastStep));
                if (nanosPerStep.size() > WINDOW) { nanosPerStep.removeFirst(); }
            }
            if (step != lastStep) {
                lastStep = step;
                lastNanos = nanos;
            }
        }

        /** Returns the remaining time; empty until two steps are complete. */
        Optional<Duration> left(long totalSteps) {
            if (nanosPerStep.isEmpty()) { return Optional.empty(); }
            double[] sorted = nanosPerStep.stream().mapToDouble(Double::doubleValue).sorted().toArray();
            double slow = sorted.length > 4 ? 2 * sorted[sorted.length - 3] : Double.POSITIVE_INFINITY;
            double mean = Arrays.stream(sorted).filter(nanos -> nanos <= slow).average().orElseThrow();
            return Optional.of(Duration.ofNanos(Math.round(mean * Math.max(0, totalSteps - lastStep))));
        }

        Duration elapsed(long nanos) { return Duration.ofNanos(nanos - startNanos); }
    }
}
