package dev.hone.train.report;

import module java.base;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.settings.RunSettings;

/** @deprecated Use {@link RunListeners}. */
@Deprecated
public final class Sinks implements MetricSink {
    private final RunListener files;

    private Sinks(RunListener files) { this.files = files; }

    public static Sinks none() { return new Sinks(new RunListeners(List.of())); }

    public static Sinks open(RunFolder folder, Optional<CheckpointState> resumed, RunSettings settings) {
        return new Sinks(RunListeners.files(folder, resumed, settings, false, System.err::println));
    }

    @Override public void record(long step, Map<String, Double> values) { files.metrics(step, values); }

    @Override public void close() { files.close(); }
}
