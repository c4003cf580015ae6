package dev.hone.tracker;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.Tracker;
import dev.hone.train.settings.RunSettings;

/** {@code report_to mlflow}: an MLflow server, configured by MLflow's own environment variables. */
public final class Mlflow implements Tracker {
    private static final String TRUST = "Add the server's certificate to Java's trust store (javax.net.ssl.trustStore)";
    /** Variables of MLflow's Python client that have no effect here, each with an alternative. */
    private static final Map<String, String> IGNORED = new TreeMap<>(Map.of("MLFLOW_TRACKING_INSECURE_TLS", TRUST,
            "MLFLOW_TRACKING_SERVER_CERT_PATH", TRUST, "MLFLOW_TRACKING_CLIENT_CERT_PATH",
            "Name a key store with the client's certificate in javax.net.ssl.keyStore", "MLFLOW_TRACKING_AUTH",
            "Set MLFLOW_TRACKING_TOKEN", "MLFLOW_TRACKING_AWS_SIGV4", "Use a proxy that signs the requests"));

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
        IGNORED.forEach((name, remedy) -> {
            if (!environment.getOrDefault(name, "").matches("(?i)|false|0")) {
                Notice.warning("tracker_setting", "report_to mlflow: Hone does not read " + name + ". " + remedy)
                        .sendTo(messages);
            }
        });
        return new MlflowRun(new MlflowServer(environment), settings, environment, messages);
    }
}
