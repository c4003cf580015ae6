package dev.hone.serve.sessions;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.openai.ChatRoute;
import dev.hone.serve.openai.ResponsesRoute;

/** The routes of recorded agents: a model for each episode, and the control of episodes with the key of the training. */
final class SessionRoutes {
    /** Maximum time that {@code POST /sessions} waits for a task. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String MODEL = "policy";
    private static final String SESSION = "/sessions/{id}";

    private final Sessions sessions;
    private final ChatRoute chat;
    private final ResponsesRoute responses;

    SessionRoutes(Sessions sessions, Metrics metrics) {
        this.sessions = sessions;
        this.chat = new ChatRoute(metrics);
        this.responses = new ResponsesRoute(metrics);
    }

    List<Route> routes() {
        List<Route> sessionRoutes = List.of(
                Route.post("/sessions", "Takes a task and returns the base URL and key of its episode.",
                        this::take),
                Route.get(SESSION, "Returns the calls and tokens of an episode.",
                        request -> Response.json(session(request).json())),
                Route.post(SESSION + "/reward", "Sets the reward and ends the episode.", this::reward),
                Route.post(SESSION + "/end", "Ends the episode without a reward.", request -> {
                    session(request).end();
                    return Response.json(Map.of("id", request.part("id"), "status", "ended"));
                }),
                Route.post(SESSION + "/v1/chat/completions", "Replies with the policy and records the call.",
                        request -> answer(request, chat::answer)),
                Route.post(SESSION + "/v1/responses", "The same in the form of the Responses API.", request -> answer(
                        request, (body, model) -> responses.answer(body, model, session(request).responses()))),
                Route.get(SESSION + "/v1/models", "Lists the policy as the only model.",
                        request -> Response.json(Json.object("object", "list", "data",
                                List.of(Json.object("id", MODEL, "object", "model", "created", 0, "owned_by",
                                        "hone"))))),
                Route.get("/health", "Reports that the server is running.",
                        _ -> Response.json(Map.of("status", "ok"))));
        return Stream.concat(sessionRoutes.stream(),
                ResponsesRoute.stored(SESSION + "/v1", request -> session(request).responses()).stream()).toList();
    }

    /** One of OpenAI's forms of a conversation. */
    @FunctionalInterface
    private interface Api {
        Response answer(Fields body, ChatRoute.Answerer model) throws InterruptedException;
    }

    private Session session(Request request) { return sessions.require(request.part("id")); }

    private Response take(Request request) throws IOException, InterruptedException {
        Optional<Integer> row = request.jsonOrEmpty().whole("row", 0, Integer.MAX_VALUE).map(Long::intValue);
        Session session = sessions.take(row, PATIENCE).orElseThrow(() -> ApiException.of(503, row.isPresent()
                ? "row " + row.get() + " is not waiting for an agent: try again, or request any row"
                : "no task is available while the policy is being updated: try again").code("no_task")
                .with("Retry-After", "1"));
        AgentTask task = session.forAgent("http://" + request.header("Host").orElse(""));
        return Response
                .json(Json.object("id", session.id(), "base_url", task.baseUrl(), "api_key", task.apiKey(), "row",
                        task.row(), "sample", task.sample(), "messages",
                        task.json(), "facts", task.facts()));
    }

    private Response reward(Request request) throws IOException {
        Fields body = request.json();
        double reward = body.number("reward", -Double.MAX_VALUE, Double.MAX_VALUE)
                .orElseThrow(() -> body.missing("reward"));
        Map<String, Double> parts = new TreeMap<>();
        body.object("parts").ifPresent(given -> given.names().forEach(name -> parts.put(name,
                given.number(name, -Double.MAX_VALUE, Double.MAX_VALUE).orElseThrow())));
        session(request).reward(Score.of(reward), parts);
        return Response.json(Json.object("id", request.part("id"), "status", "ended", "reward", reward));
    }

    private Response answer(Request request, Api api) throws IOException, InterruptedException {
        Fields body = request.json();
        boolean trained = !request.header("X-Hone-Train").map(String::strip).filter("false"::equalsIgnoreCase)
                .isPresent();
        boolean repeated = request.header("x-stainless-retry-count").map(String::strip)
                .filter(count -> !count.equals("0")).isPresent();
        Session.Exchange exchange = session(request).new Exchange(body.json().toString(), trained, repeated);
        Response reply = api.answer(body, exchange.answerer(body.text("model").orElse(MODEL)));
        return reply.withContent(out -> {
            try {
                reply.content().write(out);
            } catch (IOException gone) {
                exchange.lost();
                throw gone;
            }
        });
    }
}
