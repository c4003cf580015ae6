package dev.hone.cli;

import module java.base;
import module java.net.http;
import dev.hone.config.io.Http;
import dev.hone.config.io.TryParse;
import dev.hone.model.ModelException;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A chat with a model on an OpenAI-compatible server, such as {@code hone serve}. */
public final class RemoteChat extends Dialogue implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String DATA = "data: ";

    private final Http client;
    private final String url;
    private final String model;
    private final Map<String, Object> options;
    private final Terminal terminal;

    /**
     * @param url the base URL, which usually ends with {@code /v1}
     * @param model its name on the server; empty = the first model that the server lists
     * @param options further fields of each request
     */
    public RemoteChat(String url, Optional<String> key, Optional<String> model, Optional<String> system,
            Map<String, Object> options,
            Terminal terminal) {
        super(system);
        this.url = url.replaceAll("/+$", "");
        this.client = new Http(route -> key.map(value -> "Bearer " + value));
        this.options = new LinkedHashMap<>(options);
        this.terminal = terminal;
        this.model = model.orElseGet(this::first);
    }

    public String model() { return model; }

    @Override public void temperature(double value) { options.put("temperature", value); }

    @Override public void topP(double value) { options.put("top_p", value); }

    @Override public Optional<Integer> retry() {
        if (options.get("seed") instanceof Number seed) { options.put("seed", seed.longValue() + 1); } // or the reply would be the same
        return super.retry();
    }

    private String first() {
        HttpResponse<Stream<String>> response = send(request("/models").GET().build());
        try (Stream<String> lines = response.body()) {
            String body = lines.collect(Collectors.joining("\n"));
            requireOk(response.statusCode(), body);
            String name = parsed(body).at("/data/0/id").asString("");
            if (name.isEmpty()) {
                throw new ModelException(url + "/models lists no model, expected one: name it with --model");
            }
            return name;
        }
    }

    private HttpRequest.Builder request(String path) { return HttpRequest.newBuilder(URI.create(url + path)); }

    private HttpResponse<Stream<String>> send(HttpRequest request) {
        try {
            return client.send(request, Http.Redirects.NONE, HttpResponse.BodyHandlers.ofLines());
        } catch (IOException failure) {
            throw new ModelException("no answer from " + request.uri() + " ("
                    + Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName())
                    + "): expected an OpenAI-compatible server there, such as hone serve", failure);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ModelException("interrupted while waiting for " + request.uri(), stopped);
        }
    }

    private void requireOk(int status, String body) {
        if (status == 200) { return; }
        String message = parsed(body).at("/error/message").asString(body.strip());
        throw new ModelException(url + " refuses the request with status " + status + ": " + message);
    }

    private static JsonNode parsed(String body) { return TryParse.json(JSON, body).orElseGet(JSON::createObjectNode); }

    @Override Message reply(BooleanSupplier stopped) {
        Map<String, Object> body = new LinkedHashMap<>(options);
        body.put("model", model);
        body.put("messages", messages().stream().map(Message::toRequest).toList());
        body.put("stream", true);
        HttpResponse<Stream<String>> response = send(
                request("/chat/completions").header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))).build());
        StringBuilder text = new StringBuilder();
        try (Stream<String> lines = response.body()) {
            if (response.statusCode() != 200) {
                requireOk(response.statusCode(), lines.collect(Collectors.joining("\n")));
            }
            lines.takeWhile(line -> !stopped.getAsBoolean())
                    .filter(line -> line.startsWith(DATA) && !line.equals(DATA + "[DONE]"))
                    .map(line -> parsed(line.substring(DATA.length()))).forEach(event -> {
                        if (event.has("error")) {
                            throw new ModelException(
                                    "the reply was interrupted: " + event.at("/error/message").asString(""));
                        }
                        String piece = event.at("/choices/0/delta/content").asString("");
                        terminal.show(piece);
                        text.append(piece);
                    });
        } catch (UncheckedIOException broken) {
            throw new ModelException("the connection to " + url + " broke: " + broken.getMessage(), broken);
        }
        terminal.result("");
        return Message.assistant(text.toString());
    }

    @Override public void close() { client.close(); }
}
