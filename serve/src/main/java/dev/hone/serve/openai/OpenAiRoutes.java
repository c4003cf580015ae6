package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.Response;
import dev.hone.serve.Route;

/** The routes of OpenAI's API that use a model, and the routes for health and monitoring. */
public final class OpenAiRoutes {
    private OpenAiRoutes() {}

    /** All routes of {@code hone serve} without those of fine-tuning. */
    public static List<Route> of(ServedModels models, Metrics metrics) {
        metrics.gauge("hone_requests_running", "Requests that are being processed.",
                () -> sum(models, model -> model.load().running()));
        metrics.gauge("hone_requests_waiting", "Requests that wait for a model.",
                () -> sum(models, model -> model.load().waiting()));
        metrics.gauge("hone_tokens_per_second", "Tokens generated per second, over the last few seconds.",
                () -> sum(models, model -> model.load().tokensPerSecond()));
        metrics.gauge("hone_drafted_tokens", "Tokens of the open models that came from drafts.",
                () -> sum(models, LocalModel::draftedTokens));
        TokenRoutes tokens = new TokenRoutes(models);
        MessagesRoute messages = new MessagesRoute(metrics);
        List<Route> others = List.of(
                Route.post("/v1/messages", "Replies in the form of Anthropic's Messages API.", request -> {
                    Fields body = request.json();
                    return messages.answer(body, ChatRoute.Answerer.of(models.requested(body)));
                }),
                Route.post("/v1/messages/count_tokens", "Counts the prompt tokens of such a request.", request -> {
                    Fields body = request.json();
                    return MessagesRoute.count(body, models.requested(body));
                }),
                Route.post("/v1/completions", "Continues plain texts. With `echo` and `logprobs`, scores given texts.",
                        new CompletionRoute(models, new Answering(metrics))::answer),
                Route.get("/v1/models/{name...}", "Describes a model.", request -> {
                    if (!models.names().contains(request.part("name"))) { models.require(request.part("name")); }
                    return Response.json(models.describe(List.of(request.part("name"))).getFirst());
                }),
                deletion(models),
                Route.post("/tokenize", "Converts a text or a conversation to tokens.", tokens::tokenize),
                Route.post("/detokenize", "Converts tokens to text.", tokens::detokenize),
                Route.get("/tokenizer_info", "Returns the special tokens and the chat template.", tokens::info),
                Route.get("/health", "Reports that the server is running.", _ -> Response.json(Map.of("status", "ok"))),
                Route.get("/metrics", "Returns metrics for Prometheus.",
                        _ -> Response.text("text/plain; version=0.0.4", metrics.text())));
        return Stream.of(responses(models, metrics), chat(models, metrics), others, new ScoreRoutes(models).routes())
                .flatMap(List::stream).toList();
    }

    /** The only one of these routes that changes the server. */
    public static Route deletion(ServedModels models) {
        return Route.delete("/v1/models/{name...}", "Deletes a model that a fine-tuning job trained.", request -> {
            models.delete(request.part("name"));
            return Response.json(Json.object("id", request.part("name"), "object", "model", "deleted", true));
        });
    }

    /** The routes that the chat page needs. */
    public static List<Route> chat(ServedModels models, Metrics metrics) {
        ChatRoute chat = new ChatRoute(metrics);
        Route answer = Route.post("/v1/chat/completions", "Replies to a conversation, whole or streamed.", request -> {
            Fields body = request.json();
            return chat.answer(body, ChatRoute.Answerer.of(models.requested(body)));
        });
        return List.of(answer, Route.get("/v1/models", "Lists the models.", _ -> Response.json(list(models))));
    }

    private static List<Route> responses(ServedModels models, Metrics metrics) {
        ResponsesRoute responses = new ResponsesRoute(metrics);
        ResponseStore store = new ResponseStore();
        Route answer = Route.post("/v1/responses", "Replies in the form of the Responses API.", request -> {
            Fields body = request.json();
            // the Agents SDK sends one of OpenAI's names if an agent names no model
            boolean unnamed = body.text("model").filter(name -> name.startsWith("gpt-"))
                    .filter(name -> !models.names().contains(name)).isPresent();
            return responses.answer(body,
                    ChatRoute.Answerer.of(unnamed ? models.configured(models.first(), body) : models.requested(body)),
                    store);
        });
        return Stream.concat(Stream.of(answer), ResponsesRoute.stored("/v1", _ -> store).stream()).toList();
    }

    private static double sum(ServedModels models, ToDoubleFunction<LocalModel> value) {
        return models.open().stream().map(ServedModels.Served::model).distinct()
                .mapToDouble(value)
                .sum();
    }

    private static Map<String, Object> list(ServedModels models) {
        return Json.object("object", "list", "data", models.describe(models.names()));
    }
}
