package dev.hone.tracker;

import module java.base;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.Tracker;
import dev.hone.train.settings.RunSettings;

/** {@code report_to mlflow}: an MLflow server, configured by MLflow's own environment variables. */
public final class Mlflow implements Tracker {
    private final Map<String, String> environment;

    public Mlflow() { this(System.getenv()); }

    Mlflow(Map<String, String> environment) { this.environment = environment; }

    @Override public String name() { return "mlflow"; }

    @Override
    public boolean configured() { return !environment.getOrDefault("MLFLOW_TRACKING_URI", "").isBlank(); }

    @Override public RunListener open(RunSettings settings, Consumer<String> messages) {
        if (!configured()) {
            throw new IllegalStateException(
                    "MLFLOW_TRACKING_URI is not set, so nothing is sent. Set it to the address of"
                            + " the server, such as http://localhost:5000");
        }
        return new MlflowRun(new MlflowServer(environment), settings, environment, messages);
    }
}
