package dev.hone.environment;

import module java.base;
import module java.net.http;
import dev.hone.config.io.Http;
import dev.hone.config.io.TryParse;
import dev.hone.environment.guard.TimedCalls;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;
import dev.hone.text.RowTexts;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An environment of an <a href="https://github.com/meta-pytorch/OpenEnv">OpenEnv</a> server. Each episode has its own
 * WebSocket connection. The reward is the sum of the rewards of all steps.
 */
final class OpenEnvironment implements Environment {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration AGAIN = Duration.ofMillis(100);
    /** The longest wait for another episode to end, and for the last answer on a closed connection. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final String FULL = "CAPACITY_REACHED";
    private static final String INVALID = "VALIDATION_ERROR";
    private static final Pattern FENCED = Pattern.compile("(?s)```\\w*\\s*(.*?)\\s*```");

    private final Server server;
    private final URI address;
    private final WebSocket socket;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private JsonNode first = JSON.createObjectNode();
    private OptionalDouble reward = OptionalDouble.empty();
    private boolean broken;
    private boolean started;

    /** The server answered with an error. */
    private static final class ServerException extends IOException {
        private final String code;

        ServerException(String code, String message) {
            super(message);
            this.code = code;
        }
    }

    /** A server with the connections of all episodes. */
    private static final class Server implements EnvironmentFactory {
        private final URI address;
        private final Http client = new Http();
        /** Episodes that have an environment of the server. */
        private final AtomicInteger playing = new AtomicInteger();
        private final Semaphore ended = new Semaphore(0, true);
        private Optional<JsonNode> action = Optional.empty();

        Server(URI given) {
            this.address = given.getPath().length() > 1
                    ? given
                    : given.resolve("/ws" + (given.getRawQuery() == null ? "" : "?" + given.getRawQuery()));
        }

        @Override
        public Environment create(Task task, long seed) throws Exception { return connect(this, task, seed); }

        /**
         * Waits after the server was full. Waiting for other episodes takes no time of {@code tool_timeout}. Waiting for
         * other clients does, so that it ends.
         */
        void awaitFree() throws Exception {
            if (playing.get() > 0) {
                TimedCalls.untimed(() -> ended.tryAcquire(PATIENCE.toMillis(), TimeUnit.MILLISECONDS));
            } else {
                Thread.sleep(AGAIN);
            }
        }

        void free() {
            playing.decrementAndGet();
            if (ended.hasQueuedThreads()) { ended.release(); }
        }

        /** The schema of the server's actions; missing if it has none. */
        synchronized JsonNode action() throws IOException, InterruptedException {
            if (action.isEmpty()) {
                String scheme = address.getScheme().equals("wss") ? "https" : "http";
                URI schema = URI.create(scheme + "://" + address.getRawAuthority()
                        + address.getRawPath().replaceFirst("ws/?$", "schema"));
                HttpResponse<String> found = client.send(HttpRequest.newBuilder(schema).build(), Http.Redirects.NONE,
                        HttpResponse.BodyHandlers.ofString());
                action = Optional.of(found.statusCode() == 200
                        ? JSON.readTree(found.body()).path("action")
                        : JSON.missingNode());
            }
            return action.get();
        }
    }

    /** Each episode is an environment of this server. */
    static EnvironmentFactory of(URI address) { return new Server(address); }

    private OpenEnvironment(Server server) throws IOException, InterruptedException {
        this.server = server;
        this.address = server.address;
        try {
            this.socket = server.client.webSocket(address, new Listener(answers)).get();
        } catch (ExecutionException refused) {
            throw new IOException("no connection to " + address + ": start the OpenEnv server, or correct the address",
                    refused.getCause());
        }
    }

    /** Joins the parts of messages. */
    private static final class Listener implements WebSocket.Listener {
        private static final String CLOSED = "";
        private final BlockingQueue<String> answers;
        private final StringBuilder parts = new StringBuilder();

        Listener(BlockingQueue<String> answers) { this.answers = answers; }

        @Override public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            parts.append(data);
            if (last) {
                answers.add(parts.toString());
                parts.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            answers.add(CLOSED);
            return null;
        }

        @Override public void onError(WebSocket socket, Throwable error) { answers.add(CLOSED); }
    }

    /**
     * Starts an episode. The server passes those columns of the row to the environment for which its method
     * {@code reset} has a parameter. A server allows few environments at once; if it has no free one, this method waits.
     */
    private static Environment connect(Server server, Task task, long seed) throws Exception {
        while (true) {
            OpenEnvironment environment = new OpenEnvironment(server);
            try {
                environment.first = environment.ask("reset", start(task, seed));
                environment.started = true;
                server.playing.incrementAndGet();
                return environment;
            } catch (ServerException refused) {
                environment.close();
                if (!refused.code.equals(FULL)) { throw refused; }
                server.awaitFree();
            } catch (IOException | InterruptedException | RuntimeException failed) {
                environment.close();
                throw failed;
            }
        }
    }

    /** The arguments of {@code reset}. The row's own seed has priority. */
    private static ObjectNode start(Task task, long seed) {
        ObjectNode start = JSON.createObjectNode().put("seed", seed & Integer.MAX_VALUE).put("episode_id",
                UUID.randomUUID().toString());
        new TreeMap<>(task.facts()).forEach((name, text) -> {
            boolean json = RowTexts.isJson(task.facts(), name) || name.equals("seed") && text.matches("0|[1-9]\\d*");
            start.set(name, json ? JSON.readTree(text) : JSON.stringNode(text));
        });
        return start;
    }

    private JsonNode ask(String type, JsonNode data) throws IOException, InterruptedException {
        if (broken) { throw new IOException("the connection to " + address + " was given up"); }
        boolean complete = false;
        try {
            ObjectNode message = JSON.createObjectNode();
            message.put("type", type).set("data", data);
            String answer = exchange(message.toString());
            if (answer.isEmpty()) { throw new IOException(address + " closed the connection"); }
            JsonNode read = JSON.readTree(answer);
            complete = true;
            if (read.path("type").asString("").equals("error")) {
                throw new ServerException(read.path("data").path("code").asString(""), explanation(read.path("data")));
            }
            return read.path("data");
        } finally {
            broken |= !complete; // a late answer would belong to the wrong question
        }
    }

    /** A full server answers and closes without waiting for a message, so an answer can follow a failed send. */
    private String exchange(String message) throws InterruptedException {
        try {
            socket.sendText(message, true).get();
            return answers.take();
        } catch (ExecutionException closed) {
            return Objects.requireNonNullElse(answers.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS),
                    Listener.CLOSED);
        }
    }

    /** The message of an error, with the fields that Pydantic has refused. */
    private static String explanation(JsonNode error) {
        StringBuilder text = new StringBuilder(error.path("message").asString("error"));
        for (JsonNode each : error.path("errors")) {
            text.append("; ").append(each.path("loc").valueStream().map(part -> part.asString(""))
                    .collect(Collectors.joining("."))).append(": ").append(each.path("msg").asString(""));
        }
        return text.toString();
    }

    private JsonNode step(JsonNode action) throws IOException, InterruptedException {
        JsonNode answer = ask("step", action);
        if (answer.path("reward").isNumber()) {
            reward = OptionalDouble.of(reward.orElse(0) + answer.get("reward").doubleValue());
        }
        return answer;
    }

    @Override public List<Message> open() {
        String text = text(first.path("observation"));
        return text.isEmpty() ? List.of() : List.of(Message.user(text));
    }

    /** The text of an observation: its only text, or the fields with a value as JSON. */
    private static String text(JsonNode observation) {
        if (!observation.isObject()) { return observation.isString() ? observation.stringValue() : ""; }
        ObjectNode known = JSON.createObjectNode();
        observation.properties().stream()
                .filter(field -> !Set.of("done", "reward", "metadata").contains(field.getKey())
                        && !field.getValue().isNull()
                        && !(field.getValue().isContainer() && field.getValue().isEmpty()))
                .forEach(field -> known.set(field.getKey(), field.getValue()));
        List<JsonNode> values = List.copyOf(known.values());
        if (values.isEmpty()) { return ""; }
        return values.size() == 1 && values.getFirst().isString() ? values.getFirst().stringValue() : known.toString();
    }

    /** Environments without tools refuse the question. */
    @Override public List<ToolSpec> tools() throws IOException, InterruptedException {
        try {
            return ask("step", JSON.createObjectNode().put("type", "list_tools")).path("observation").path("tools")
                    .valueStream()
                    .map(tool -> new ToolSpec(tool.path("name").asString(""), tool.path("description").asString(""),
                            JSON.convertValue(tool.path("input_schema"), new TypeReference<Map<String, Object>>() {
                            })))
                    .toList();
        } catch (ServerException none) {
            return List.of();
        }
    }

    @Override public Observation call(ToolCall call) throws Exception {
        ObjectNode action = JSON.createObjectNode();
        action.put("type", "call_tool").put("tool_name", call.name()).set("arguments",
                JSON.valueToTree(call.arguments()));
        JsonNode answer = step(action);
        JsonNode observation = answer.path("observation");
        JsonNode error = observation.path("error");
        if (!error.isMissingNode() && !error.isNull()) {
            throw new IllegalArgumentException(error.isString()
                    ? error.stringValue()
                    : error.path("message").asString(error.toString()));
        }
        JsonNode result = observation.path("result");
        JsonNode parts = result.path("content");
        String text = parts.isArray() && !parts.isEmpty()
                ? parts.valueStream().map(part -> part.path("text").asString("")).collect(Collectors.joining("\n"))
                : result.isString() ? result.stringValue() : result.toString();
        return new Observation(text, answer.path("done").asBoolean(false));
    }

    /** The text is the action. If it is invalid, the model reads the error and can try again. */
    @Override public Observation reply(String text) throws Exception {
        if (first.path("done").asBoolean(false)) { return Observation.end(); }
        JsonNode form = server.action();
        List<String> required = form.path("required").valueStream().map(JsonNode::stringValue).toList();
        if (form.isMissingNode() || required.contains("tool_name")) { return Observation.end(); } // only tools
        Optional<JsonNode> action = action(text, form, required);
        if (action.isEmpty()) { return invalid("the reply is no JSON object with the fields of an action"); }
        try {
            JsonNode answer = step(action.get());
            return new Observation(text(answer.path("observation")), answer.path("done").asBoolean(false));
        } catch (ServerException refused) {
            if (!refused.code.equals(INVALID)) { throw refused; }
            return invalid(String.valueOf(refused.getMessage()));
        }
    }

    /** An episode with only invalid actions has the reward 0. Without one it would be left out, and never punished. */
    private Observation invalid(String error) {
        reward = OptionalDouble.of(reward.orElse(0));
        return Observation.of(ArgType.text(Map.of("error", error)));
    }

    /** A JSON object, or the value of the only required field. */
    private static Optional<JsonNode> action(String text, JsonNode form, List<String> required) {
        Optional<JsonNode> json = json(text);
        if (required.size() != 1) { return json.filter(JsonNode::isObject); }
        String field = required.getFirst();
        if (json.filter(object -> object.has(field)).isPresent()) { return json; }
        JsonNode schema = form.path("properties").path(field);
        boolean isText = schema.isMissingNode() || schema.path("type").asString("").equals("string")
                || schema.path("anyOf").findValuesAsString("type").contains("string");
        return Optional.of(JSON.createObjectNode().set(field, json.filter(_ -> !isText).orElse(JSON.stringNode(text))));
    }

    /** The JSON value that a text is, with or without a code fence. */
    private static Optional<JsonNode> json(String text) {
        Matcher fenced = FENCED.matcher(text.strip());
        return TryParse.json(JSON, fenced.matches() ? fenced.group(1) : text).filter(value -> !value.isMissingNode());
    }

    @Override public Optional<Score> reward() throws IOException {
        if (broken) { throw new IOException("the connection to " + address + " was lost"); }
        return reward.isPresent() ? Optional.of(Score.of(reward.getAsDouble())) : Optional.empty();
    }

    @Override public void close() {
        if (!socket.isOutputClosed()) { socket.sendText("{\"type\":\"close\"}", true); }
        socket.abort();
        if (started) { server.free(); }
        started = false;
    }
}
