package dev.hone.tracker;

import module java.base;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.Tracker;
import dev.hone.train.settings.RunSettings;

/**
 * {@code report_to wandb} and {@code trackio}: both have only a Python client. It runs in a process of the user's Python
 * ({@code HONE_PYTHON}, else {@code python3}) and reads the client's own environment variables, such as {@code WANDB_MODE}.
 */
public abstract sealed class PythonTracker implements Tracker {
    /** Weights &amp; Biases. */
    public static final class Wandb extends PythonTracker {
        public Wandb() { super("wandb", "WANDB_PROJECT", System.getenv()); }
    }

    /** Trackio of Hugging Face. */
    public static final class Trackio extends PythonTracker {
        public Trackio() { super("trackio", "TRACKIO_PROJECT", System.getenv()); }
    }

    private final String module;
    private final String projectVariable;
    private final Map<String, String> environment;

    private PythonTracker(String module, String projectVariable, Map<String, String> environment) {
        this.module = module;
        this.projectVariable = projectVariable;
        this.environment = environment;
    }

    @Override public String name() { return module; }

    @Override public boolean configured() { return !environment.getOrDefault(projectVariable, "").isBlank(); }

    @Override public RunListener open(RunSettings settings, Consumer<String> messages) {
        return open(settings, messages, environment.getOrDefault("HONE_PYTHON", "python3"));
    }

    RunListener open(RunSettings settings, Consumer<String> messages, String python) {
        String project = settings.project().orElse(environment.getOrDefault(projectVariable, "hone"));
        return new PythonRun(module, project, settings, python, messages);
    }
}
