package dev.hone.tracker;

import module java.base;
import module java.net.http;
import dev.hone.config.io.Http;
import dev.hone.config.io.TryParse;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls of MLflow's REST interface 2.0. */
final class MlflowServer {
    static final JsonMapper JSON = new JsonMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration LARGE_FILE = Duration.ofHours(1);

    private final Http http;
    private final String address;
    private final String workspace;

    /** @throws IllegalArgumentException if the address is not an HTTP address */
    MlflowServer(Map<String, String> environment) {
        address = environment.getOrDefault("MLFLOW_TRACKING_URI", "").strip().replaceFirst("/+$", "");
        if (!address.matches("https?://[^/\\s]+.*")) {
            throw new IllegalArgumentException(
                    "MLFLOW_TRACKING_URI is " + address + ", expected the address of a server,"
                            + " such as http://localhost:5000 (start one with: mlflow server)");
        }
        workspace = environment.getOrDefault("MLFLOW_WORKSPACE", "").strip();
        String user = environment.getOrDefault("MLFLOW_TRACKING_USERNAME", "");
        String token = environment.getOrDefault("MLFLOW_TRACKING_TOKEN", "");
        String password = environment.getOrDefault("MLFLOW_TRACKING_PASSWORD", "");
        Optional<String> authorization = !user.isEmpty()
                ? Optional.of("Basic " + Base64.getEncoder()
                        .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8)))
                : Optional.of(token).filter(given -> !given.isEmpty()).map(given -> "Bearer " + given);
        http = new Http(route -> authorization);
    }

    String address() { return address; }

    /** Sends a JSON object and returns the answer's. */
    JsonNode post(String call, Map<String, ?> body) throws IOException, InterruptedException {
        return send(request("/api/2.0/mlflow/" + call, PATIENCE).header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))));
    }

    /** The answer to a query, empty if there is no such thing. */
    Optional<JsonNode> find(String call, String key, String value) throws IOException, InterruptedException {
        try {
            return Optional.of(send(request("/api/2.0/mlflow/" + call + "?" + key + "="
                    + URLEncoder.encode(value, StandardCharsets.UTF_8), PATIENCE).GET()));
        } catch (MissingException missing) {
            return Optional.empty();
        }
    }

    /** Stores a file among the artifacts, through the tracking server. */
    void upload(String place, Path file) throws IOException, InterruptedException {
        String path = Arrays.stream(place.split("/")).map(part -> URLEncoder.encode(part, StandardCharsets.UTF_8)
                .replace("+", "%20")).collect(Collectors.joining("/"));
        send(request("/api/2.0/mlflow-artifacts/artifacts/" + path, LARGE_FILE)
                .PUT(HttpRequest.BodyPublishers.ofFile(file)));
    }

    private HttpRequest.Builder request(String path, Duration patience) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path)).timeout(patience);
        if (!workspace.isEmpty()) { request.header("X-MLFLOW-WORKSPACE", workspace); }
        return request;
    }

    /**
     * @throws IOException if the same request may succeed later
     * @throws RefusedException if it will not
     */
    private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), Http.Redirects.NONE,
                HttpResponse.BodyHandlers.ofString());
        int status = response.statusCode();
        if (status / 100 == 2) {
            try {
                return response.body().isBlank() ? JSON.createObjectNode() : JSON.readTree(response.body());
            } catch (JacksonException other) {
                throw new RefusedException("the response from " + address + " is not JSON: is this an MLflow server?");
            }
        }
        String answer = address + " answered " + status + ": " + message(response.body());
        if (Http.isTemporary(status)) { throw new IOException(answer); }
        throw status == 404 ? new MissingException(answer) : new RefusedException(answer);
    }

    private static String message(String body) {
        // a proxy may send its page instead of MLflow's error
        String text = TryParse.json(JSON, body).map(error -> error.path("message").asString(body)).orElse(body);
        return text.length() > 300 ? text.substring(0, 300) + "…" : text;
    }

    static class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) { super(message); }
    }

    static final class MissingException extends RefusedException {
        private static final long serialVersionUID = 1;

        MissingException(String message) { super(message); }
    }
}
