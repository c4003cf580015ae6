package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.serve.ApiException;
import dev.hone.serve.EventStream;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.Response;
import dev.hone.text.image.TileIndex;
import tools.jackson.databind.node.NullNode;

/** Answers chat requests in the format of OpenAI's API. */
public final class ChatRoute {
    private static final String CALL_LETTERS = "abcdefghijklmnopqrstuvwxyz0123456789";
    private static final int CALL_LENGTH = 9; // required by some templates

    private final Answering answering;

    /** @param metrics receives the numbers of tokens and the times */
    public ChatRoute(Metrics metrics) { this.answering = new Answering(metrics); }

    /**
     * A model that answers one request.
     *
     * @param name of the model in the answer
     * @param adapter to apply
     * @param bytes the bytes of a token
     * @param finished receives each finished reply before its end is sent
     */
    public record Answerer(String name, Optional<String> adapter, Function<ChatRequest, Replies> ask,
            IntFunction<byte[]> bytes, Consumer<Replies.Finished> finished) {
        static Answerer of(ServedModels.Served served) {
            return new Answerer(served.name(), served.adapter(),
                    chat -> TemplateOptions.explained(chat, served.model()::ask, served.model()::tokens),
                    served.model()::bytes,
                    reply -> {});
        }
    }

    /** The common fields of all objects in an answer. */
    private record Head(String id, long created, String model, boolean logProbs, boolean ids, int mostCalls) {
        Map<String, Object> object(String type, List<?> choices) {
            return Json.object("id", id, "object", type, "created", created, "model", model, "choices", choices);
        }
    }

    private static int[] promptIds(Reply reply) {
        return TileIndex.resolve(reply.rollout().promptIds()).withPlaceholders();
    }

    /** @param body of the request */
    public Response answer(Fields body, Answerer model) throws InterruptedException {
        ChatRequest chat = ChatBody.read(body, model.adapter);
        boolean streams = body.flag("stream").orElse(false);
        boolean usage = GenerationFields.streamsUsage(body);
        Head head = new Head("chatcmpl-" + UUID.randomUUID().toString().replace("-", ""),
                Instant.now().getEpochSecond(), model.name,
                body.flag("logprobs").orElse(false), body.flag("return_token_ids").orElse(false),
                ToolFields.mostCalls(body));
        Replies replies = Answering.begun(() -> model.ask.apply(chat));
        if (streams) {
            return Answering.events(List.of(replies),
                    stream -> stream(stream, model, head, chat.options().samples(), usage, replies));
        }
        Map<Integer, Reply> finished = new TreeMap<>();
        return answering.whole(List.of(replies), (any, event) -> {
            if (event instanceof Replies.Finished end) {
                model.finished.accept(end);
                finished.put(end.sample(), end.reply());
            }
        }, () -> whole(model, head, finished, replies));
    }

    private static Object whole(Answerer model, Head head, Map<Integer, Reply> replies, Replies request) {
        List<Map<String, Object>> choices = new ArrayList<>();
        replies.forEach((index, reply) -> {
            Map<String, Object> message = Json.object("role", "assistant", "content",
                    reply.text().isEmpty() && !reply.calls().isEmpty() ? NullNode.instance : reply.text(), "refusal",
                    NullNode.instance);
            if (!reply.reasoning().isEmpty()) { message.putAll(reasoning(reply.reasoning())); }
            if (!reply.calls().isEmpty()) {
                message.put("tool_calls", reply.calls().stream().limit(head.mostCalls).map(ChatRoute::call).toList());
            }
            Map<String, Object> choice = Json.object("index", index, "message", message, "finish_reason", reason(reply),
                    "logprobs",
                    head.logProbs ? logProbs(model, content(reply)) : NullNode.instance);
            if (head.ids) { choice.put("token_ids", reply.rollout().completionIds()); }
            choices.add(choice);
        });
        Map<String, Object> answer = head.object("chat.completion", choices);
        answer.put("usage", Answering.usage(request.promptTokens(),
                request.discardedTokens() + replies.values().stream().mapToInt(reply -> reply.tokens().size()).sum()));
        if (head.ids) { answer.put("prompt_token_ids", promptIds(replies.values().iterator().next())); }
        return answer;
    }

    /** Returns the reasoning under both names that clients use. */
    private static Map<String, Object> reasoning(String text) {
        return Json.object("reasoning_content", text, "reasoning", text);
    }

    private static String reason(Reply reply) { return reply.end().name().toLowerCase(Locale.ROOT); }

    /** A new random id for a tool call. */
    static String callId() {
        return ThreadLocalRandom.current().ints(CALL_LENGTH, 0, CALL_LETTERS.length())
                .mapToObj(i -> CALL_LETTERS.substring(i, i + 1)).collect(Collectors.joining());
    }

    private static Map<String, Object> call(ToolCall call) {
        return Json.object("id", callId(), "type", "function", "function",
                Json.object("name", call.name(), "arguments", Json.text(call.arguments())));
    }

    /** Returns the tokens without the end token. */
    static List<Token> content(Reply reply) {
        boolean ended = reply.rollout().stop() == dev.hone.rollout.StopReason.END_TOKEN;
        return ended ? reply.tokens().subList(0, reply.tokens().size() - 1) : reply.tokens();
    }

    private static Map<String, Object> logProbs(Answerer model, List<Token> tokens) {
        return Json.object("content", entries(model, tokens), "refusal", NullNode.instance);
    }

    /** The log-probabilities of tokens and of their alternatives. */
    static List<Map<String, Object>> entries(Answerer model, List<Token> tokens) {
        return tokens.stream().map(token -> {
            Map<String, Object> entry = token(model, token.id(), Answering.logProb(token));
            entry.put("top_logprobs", IntStream.range(0, token.topIds().length)
                    .mapToObj(i -> token(model, token.topIds()[i], token.topLogProbs()[i])).toList());
            return entry;
        }).toList();
    }

    private static Map<String, Object> token(Answerer model, int id, float logProb) {
        byte[] bytes = model.bytes.apply(id);
        return Json.object("token", new String(bytes, StandardCharsets.UTF_8), "logprob", Math.max(logProb, -9999),
                "bytes",
                IntStream.range(0, bytes.length).map(i -> Byte.toUnsignedInt(bytes[i])).toArray());
    }

    private void stream(EventStream stream, Answerer model, Head head, int samples, boolean usage, Replies replies)
            throws IOException {
        for (int index = 0; index < samples; index++) { // first, since some clients stop when all known choices end
            stream.send(chunk(head, index, Json.object("role", "assistant", "content", ""), NullNode.instance));
        }
        Map<Integer, List<Token>> held = new HashMap<>();
        AtomicInteger written = new AtomicInteger();
        Optional<ApiException> failure = answering.stream(stream, List.of(replies), (any, event) -> {
            if (event instanceof Replies.Finished end) {
                model.finished.accept(end);
                written.addAndGet(end.reply().tokens().size());
            }
            send(stream, model, head, held.computeIfAbsent(event.sample(), index -> new ArrayList<>()), event);
        });
        if (failure.isPresent()) {
            stream.fail(failure.get());
            return;
        }
        if (usage) {
            Map<String, Object> last = head.object("chat.completion.chunk", List.of());
            last.put("usage", Answering.usage(replies.promptTokens(), written.get() + replies.discardedTokens()));
            stream.send(last);
        }
        stream.done();
    }

    /** @param held tokens that no chunk has reported yet, because their text is not complete */
    private static void send(EventStream stream, Answerer model, Head head, List<Token> held, Replies.Event event)
            throws IOException {
        int index = event.sample();
        switch (event) {
            case Replies.PromptRead _ -> {
            }
            case Replies.Written written -> {
                held.add(written.token());
                Map<String, Object> delta = delta(written.reasoning(), written.text());
                if (!delta.isEmpty()) {
                    stream.send(withTokens(model, head, choice(index, delta, NullNode.instance), held, held));
                    held.clear();
                }
            }
            case Replies.Finished finished -> {
                Reply reply = finished.reply();
                Map<String, Object> delta = delta(finished.reasoning(), finished.text());
                if (!delta.isEmpty()) { stream.send(chunk(head, index, delta, NullNode.instance)); }
                for (int i = 0; i < Math.min(head.mostCalls, reply.calls().size()); i++) {
                    Map<String, Object> call = call(reply.calls().get(i));
                    call.put("index", i);
                    stream.send(chunk(head, index, Json.object("tool_calls", List.of(call)), NullNode.instance));
                }
                int ends = Math.min(held.size(), reply.tokens().size() - content(reply).size());
                Map<String, Object> last = withTokens(model, head, choice(index, Map.of(), reason(reply)),
                        held.subList(0, held.size() - ends), held);
                if (head.ids) { last.put("prompt_token_ids", promptIds(reply)); }
                stream.send(last);
            }
        }
    }

    private static Map<String, Object> delta(String reasoning, String text) {
        Map<String, Object> delta = reasoning.isEmpty() ? new LinkedHashMap<>() : reasoning(reasoning);
        if (!text.isEmpty()) { delta.put("content", text); }
        return delta;
    }

    /** @param content the tokens without an end token, which has an id but no log-probability in the answer */
    private static Map<String, Object> withTokens(Answerer model, Head head, Map<String, Object> choice,
            List<Token> content, List<Token> all) {
        if (head.logProbs && !content.isEmpty()) { choice.put("logprobs", logProbs(model, content)); }
        if (head.ids) { choice.put("token_ids", all.stream().map(Token::id).toList()); }
        return head.object("chat.completion.chunk", List.of(choice));
    }

    private static Map<String, Object> chunk(Head head, int index, Map<String, Object> delta, Object reason) {
        return head.object("chat.completion.chunk", List.of(choice(index, delta, reason)));
    }

    private static Map<String, Object> choice(int index, Map<String, Object> delta, Object reason) {
        return Json.object("index", index, "delta", delta, "logprobs", NullNode.instance, "finish_reason", reason);
    }
}
