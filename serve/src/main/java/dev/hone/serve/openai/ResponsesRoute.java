package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.chat.Replies;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;

/** Answers requests of OpenAI's Responses API. */
public final class ResponsesRoute {
    private final Answering answering;

    /** @param metrics receives the numbers of tokens and the times */
    public ResponsesRoute(Metrics metrics) { this.answering = new Answering(metrics); }

    /** @param store has the earlier responses, and receives this one */
    public Response answer(Fields body, ChatRoute.Answerer model, ResponseStore store) throws InterruptedException {
        ResponseBody request = ResponseBody.read(body, model.adapter(), store);
        boolean streams = body.flag("stream").orElse(false);
        boolean stores = body.flag("store").orElse(true);
        ResponseWriter writer = new ResponseWriter(request, model);
        List<Replies> replies = List.of(Answering.begun(() -> model.ask().apply(request.chat())));
        Answering.Listener listener = (_, event) -> {
            if (event instanceof Replies.Finished end) {
                model.finished().accept(end);
                writer.discarded(replies.getFirst().discardedTokens());
            }
            writer.add(event);
            if (event instanceof Replies.Finished && stores) { store.put(writer.id(), request.items(), writer.json()); }
        };
        if (!streams) { return answering.whole(replies, listener, writer::json); }
        return Answering.events(replies, stream -> {
            writer.begin(stream);
            Optional<ApiException> failure = answering.stream(stream, replies, listener);
            if (failure.isPresent()) {
                writer.fail(failure.get());
            } else {
                writer.sendStatus();
            }
        });
    }

    /**
     * The routes that read and delete stored responses.
     *
     * @param base the path before {@code /responses}
     */
    public static List<Route> stored(String base, Function<Request, ResponseStore> stores) {
        String path = base + "/responses/{response}";
        Route read = Route.get(path, "Returns a stored response.", request -> {
            if (request.query("stream").equals(Optional.of("true"))) {
                throw ApiException.badField("stream", "a stored response cannot be streamed: leave stream out");
            }
            String id = request.part("response");
            return Response.json(stores.apply(request).find(id).orElseThrow(() -> unknown(id)).response());
        });
        Route delete = Route.delete(path, "Deletes a stored response.", request -> {
            String id = request.part("response");
            if (!stores.apply(request).remove(id)) { throw unknown(id); }
            return Response.json(Json.object("id", id, "object", "response", "deleted", true));
        });
        return List.of(read, delete);
    }

    private static ApiException unknown(String id) {
        return ApiException.notFound("there is no response " + id + ": " + ResponseBody.MISSING);
    }
}
