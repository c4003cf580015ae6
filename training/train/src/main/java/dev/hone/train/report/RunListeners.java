package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.settings.RunSettings;

/** Combines several listeners. If one fails, the others and the run continue. */
public final class RunListeners implements RunListener {
    private final List<RunListener> listeners;
    private final Set<RunListener> failed = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The warnings before {@link #logWarnings}. */
    private final Set<Notice> earlier = new LinkedHashSet<>();
    private boolean logsWarnings;
    private boolean quiet;
    private final boolean retries;
    private final Consumer<String> warnings;

    /** Creates a combination that stops calling a failed listener and sends a warning to the others. */
    public RunListeners(List<? extends RunListener> listeners) {
        this.listeners = new ArrayList<>(listeners);
        this.retries = false;
        this.warnings = notices();
    }

    private RunListeners(List<? extends RunListener> files, Consumer<String> warnings) {
        this.listeners = List.copyOf(files);
        this.retries = true;
        this.warnings = warnings;
    }

    /**
     * Opens the listeners that write a run's files: metrics, TensorBoard events and completions. After a failed write,
     * they try again with the next row, because a full disk can have space again.
     *
     * @param resumed the checkpoint from which the run resumes
     * @param completions whether to write completions
     * @throws UncheckedIOException if a file cannot be opened
     */
    public static RunListener files(RunFolder folder, Optional<CheckpointState> resumed, RunSettings settings,
            boolean completions, Consumer<String> warnings) {
        InstantSource clock = InstantSource.system();
        List<RunListener> files = new ArrayList<>(List.of(JsonlSink.open(folder.metrics(),
                resumed.map(MetricWindow::staying).orElse(row -> false), clock)));
        if (settings.tensorboard()) {
            files.add(TensorBoardSink.open(folder.tensorBoard(), resumed.map(CheckpointState::step).orElse(-1L),
                    clock));
        }
        if (completions) { files.add(RolloutLog.open(folder.rollouts(), settings.resume())); }
        return new RunListeners(files, warnings);
    }

    public void add(RunListener listener) { listeners.add(listener); }

    /**
     * Writes all warnings to the run's folder, including the earlier ones. Call it when the run may change the folder.
     *
     * @param resumes whether to keep the warnings that the folder has
     */
    public void logWarnings(RunFolder folder, boolean resumes) {
        RunListener log = new RunListeners(List.of(WarningLog.open(folder, resumes)), warnings);
        logsWarnings = true;
        listeners.addFirst(log);
        earlier.forEach(log::notice);
    }

    /** Passes on only warnings until the run has {@link #started}. */
    public void quietUntilStart() { quiet = true; }

    @Override public void started(RunManifest run, long totalSteps) {
        quiet = false;
        each(listener -> listener.started(run, totalSteps));
    }

    @Override public void step(long step, Map<String, Double> values) {
        Map<String, Double> fixed = Collections.unmodifiableMap(values);
        each(listener -> listener.step(step, fixed));
    }

    @Override public void metrics(long step, Map<String, Double> values) {
        Map<String, Double> fixed = Collections.unmodifiableMap(values);
        each(listener -> listener.metrics(step, fixed));
    }

    @Override public void answers(long step, List<Map<String, Object>> rows) {
        List<Map<String, Object>> fixed = rows.stream().map(Collections::unmodifiableMap).toList();
        each(listener -> listener.answers(step, fixed));
    }

    @Override public void notice(Notice notice) {
        if (quiet && !notice.isWarning()) { return; }
        if (notice.isWarning() && !logsWarnings) { earlier.add(notice); }
        each(listener -> listener.notice(notice));
    }

    @Override public void message(String text) { notice(Notice.info(text)); }

    @Override public void ended(Map<String, Double> results) {
        Map<String, Double> fixed = Collections.unmodifiableMap(results);
        each(listener -> listener.ended(fixed));
    }

    @Override public void close() { listeners.forEach(listener -> call(listener, RunListener::close)); }

    private void each(Consumer<RunListener> call) {
        for (RunListener listener : List.copyOf(listeners)) {
            if (retries || !failed.contains(listener)) { call(listener, call); }
        }
    }

    private void call(RunListener listener, Consumer<RunListener> call) {
        try {
            call.accept(listener);
        } catch (VirtualMachineError fatal) {
            throw fatal;
        } catch (Throwable failure) { // a missing class of a tracker causes an Error
            if (failed.add(listener)) {
                Notice.warning("listener_failed", name(listener) + " failed, the run continues without it: "
                        + Objects.requireNonNullElse(failure.getMessage(), failure.toString())).sendTo(warnings);
            }
        }
    }

    private static String name(RunListener listener) {
        String name = listener.getClass().getSimpleName();
        return name.isEmpty() ? listener.getClass().getName() : name;
    }
}
