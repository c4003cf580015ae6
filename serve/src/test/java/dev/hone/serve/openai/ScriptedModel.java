package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.ChatProtocol;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.serve.Metrics;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.testkit.Golden;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;

/** A model that gives prepared replies, token by token. Without a prepared reply it never answers. */
public final class ScriptedModel {
    private static final Tokenizer TOKENIZER = Tokenizer.load(Golden.path("runs", "init"));
    private static final int END = 505;

    private final ChatProtocol protocol = new ChatProtocol(TOKENIZER, Optional.of(ChatTemplate.named("chatml")),
            new GenerationDefaults(Sampling.GREEDY, Set.of(END), Optional.empty()), 4096);
    private final Queue<String> replies = new ConcurrentLinkedQueue<>();
    private final List<ChatRequest> requests = new CopyOnWriteArrayList<>();

    public void willSay(String... texts) { replies.addAll(List.of(texts)); }

    public List<ChatRequest> requests() { return requests; }

    /** The routes for chats and responses, with the models zeta and alpha. */
    public List<Route> routes() {
        ChatRoute.Answerer model = new ChatRoute.Answerer("zeta", Optional.empty(), this::ask, protocol::bytes,
                _ -> {});
        ResponseStore store = new ResponseStore();
        List<Route> routes = new ArrayList<>(ResponsesRoute.stored("/v1", _ -> store));
        routes.add(Route.post("/v1/responses", "",
                request -> new ResponsesRoute(new Metrics()).answer(request.json(), model, store)));
        routes.add(Route.post("/v1/chat/completions", "",
                request -> new ChatRoute(new Metrics()).answer(request.json(), model)));
        routes.add(
                Route.post("/v1/messages", "",
                        request -> new MessagesRoute(new Metrics()).answer(request.json(), model)));
        routes.add(Route.get("/v1/models",
                _ -> Response.json(Map.of("data", List.of(Map.of("id", "zeta"), Map.of("id", "alpha"))))));
        return routes;
    }

    private Replies ask(ChatRequest chat) {
        requests.add(chat);
        String text = replies.poll();
        return protocol.ask(protocol.prompt(chat), chat.options(), (request, listener) -> {
            if (text == null) { return new CompletableFuture<>(); }
            int[] ids = IntStream.concat(IntStream.of(TOKENIZER.encode(text)), IntStream.of(END))
                    .limit(request.generation().maxNewTokens()).toArray();
            for (int id : ids) { listener.onToken(new Token(id, -1, -1, new int[0], new float[0], 0)); }
            return CompletableFuture.completedFuture(new Rollout(0, 0, request.ids(), ids, new float[ids.length],
                    new float[ids.length], List.of(),
                    ids[ids.length - 1] == END ? StopReason.END_TOKEN : StopReason.LENGTH,
                    Optional.empty()));
        });
    }
}
