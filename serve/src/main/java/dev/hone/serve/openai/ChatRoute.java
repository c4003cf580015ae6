package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.serve.EventStream;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.Response;
import tools.jackson.databind.node.NullNode;

/** Answers chat requests in the format of OpenAI's API. */
public final class ChatRoute {
    private static final String CALL_LETTERS = "abcdefghijklmnopqrstuvwxyz0123456789";
    private static final int CALL_LENGTH = 9; // required by some templates

    private final Answering answering;

    /** @param metrics receives the numbers of tokens and the times */
    public ChatRoute(Metrics metrics) { this(new Answering(metrics)); }

    ChatRoute(Answering answering) { this.answering = answering; }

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
            return new Answerer(served.name(), served.adapter(), served.model()::ask, served.model()::bytes,
                    reply -> {});
        }
    }

    /** The common fields of all objects in an answer. */
    private record Head(String id, long created, String model, boolean logProbs, boolean ids) {
        Map<String, Object> object(String type, List<?> choices) {
            return Json.object("id", id, "object", type, "created", created, "model", model, "choices", choices);
        }
    }

    /** @param body of the request */
    public Response answer(Fields body, Answerer model) throws InterruptedException {
        ChatRequest chat = ChatBody.read(body, model.adapter);
        boolean streams = body.flag("stream").orElse(false);
        boolean usage = body.object("stream_options").flatMap(options -> options.flag("include_usage")).orElse(false);
        Head head = new Head("chatcmpl-" + UUID.randomUUID().toString().replace("-", ""),
                Instant.now().getEpochSecond(), model.name,
                body.flag("logprobs").orElse(false), body.flag("return_token_ids").orElse(false));
        Replies replies = Answering.begun(() -> model.ask.apply(chat));
        if (streams) {
            return Response
                    .events(stream -> stream(stream, model, head, chat.options().samples(), usage, replies));
        }
        Map<Integer, Reply> finished = new TreeMap<>();
        return answering.whole(List.of(replies), (any, event) -> {
            if (event instanceof Replies.Finished end) {
                model.finished.accept(end);
                finished.put(end.sample(), end.reply());
            }
        }, () -> whole(model, head, finished, replies.promptTokens()));
    }

    private static Object whole(Answerer model, Head head, Map<Integer, Reply> replies, int promptTokens) {
        List<Map<String, Object>> choices = new ArrayList<>();
        replies.forEach((index, reply) -> {
            Map<String, Object> message = Json.object("role", "assistant", "content",
                    reply.text().isEmpty() && !reply.calls().isEmpty() ? NullNode.instance : reply.text(), "refusal",
                    NullNode.instance);
            if (!reply.reasoning().isEmpty()) { message.putAll(reasoning(reply.reasoning())); }
            if (!reply.calls().isEmpty()) {
                message.put("tool_calls", reply.calls().stream().map(ChatRoute::call).toList());
            }
            Map<String, Object> choice = Json.object("index", index, "message", message, "finish_reason", reason(reply),
                    "logprobs",
                    head.logProbs ? logProbs(model, content(reply)) : NullNode.instance);
            if (head.ids) { choice.put("token_ids", reply.rollout().completionIds()); }
            choices.add(choice);
        });
        Map<String, Object> answer = head.object("chat.completion", choices);
        answer.put("usage", Answering.usage(promptTokens,
                replies.values().stream().mapToInt(reply -> reply.tokens().size()).sum()));
        if (head.ids) { answer.put("prompt_token_ids", replies.values().iterator().next().rollout().promptIds()); }
        return answer;
    }

    /** Returns the reasoning under both names that clients use. */
    private static Map<String, Object> reasoning(String text) {
        return Json.object("reasoning_content", text, "reasoning", text);
    }

    private static String reason(Reply reply) { return reply.end().name().toLowerCase(Locale.ROOT); }

    private static Map<String, Object> call(ToolCall call) {
        String id = ThreadLocalRandom.current().ints(CALL_LENGTH, 0, CALL_LETTERS.length())
                .mapToObj(i -> CALL_LETTERS.substring(i, i + 1)).collect(Collectors.joining());
        return Json.object("id", id, "type", "function", "function",
                Json.object("name", call.name(), "arguments", Json.text(call.arguments())));
    }

    /** Returns the tokens without the end token. */
    private static List<Token> content(Reply reply) {
        boolean ended = reply.rollout().stop() == dev.hone.rollout.StopReason.END_TOKEN;
        return ended ? reply.tokens().subList(0, reply.tokens().size() - 1) : reply.tokens();
    }

    private static Map<String, Object> logProbs(Answerer model, List<Token> tokens) {
        return Json.object("content", tokens.stream().map(token -> {
            Map<String, Object> entry = token(model, token.id(), Answering.logProb(token));
            entry.put("top_logprobs", IntStream.range(0, token.topIds().length)
                    .mapToObj(i -> token(model, token.topIds()[i], token.topLogProbs()[i])).toList());
            return entry;
        }).toList());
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
        AtomicBoolean whole = new AtomicBoolean();
        answering.stream(stream, List.of(replies), (any, event) -> {
            if (event instanceof Replies.Finished end) { model.finished.accept(end); }
            try {
                send(stream, model, head, held.computeIfAbsent(event.sample(), index -> new ArrayList<>()), event);
            } catch (IOException gone) {
                throw new UncheckedIOException(gone);
            }
            if (event instanceof Replies.Finished finished) { written.addAndGet(finished.reply().tokens().size()); }
            whole.set(replies.isDone());
        });
        if (!whole.get()) { return; }
        if (usage) {
            Map<String, Object> last = head.object("chat.completion.chunk", List.of());
            last.put("usage", Answering.usage(replies.promptTokens(), written.get()));
            stream.send(last);
        }
        stream.done();
    }

    /** @param held tokens whose text is not complete yet */
    private static void send(EventStream stream, Answerer model, Head head, List<Token> held, Replies.Event event)
            throws IOException {
        switch (event) {
            case Replies.PromptRead _ -> {
            }
            case Replies.Written written -> {
                held.add(written.token());
                if (!written.reasoning().isEmpty()) {
                    stream.send(chunk(head, event.sample(), reasoning(written.reasoning()), NullNode.instance));
                }
                if (!written.text().isEmpty()) { text(stream, model, head, event.sample(), written.text(), held); }
            }
            case Replies.Finished finished -> {
                Reply reply = finished.reply();
                if (!finished.reasoning().isEmpty()) {
                    stream.send(chunk(head, event.sample(), reasoning(finished.reasoning()), NullNode.instance));
                }
                if (reply.rollout().stop() == dev.hone.rollout.StopReason.END_TOKEN && !held.isEmpty()) {
                    held.removeLast();
                }
                if (!finished.text().isEmpty()) { text(stream, model, head, event.sample(), finished.text(), held); }
                for (int i = 0; i < reply.calls().size(); i++) {
                    Map<String, Object> call = call(reply.calls().get(i));
                    call.put("index", i);
                    stream.send(
                            chunk(head, event.sample(), Json.object("tool_calls", List.of(call)), NullNode.instance));
                }
                stream.send(chunk(head, event.sample(), Map.of(), reason(reply)));
            }
        }
    }

    private static void text(EventStream stream, Answerer model, Head head, int index, String text, List<Token> held)
            throws IOException {
        Map<String, Object> choice = choice(index, Json.object("content", text), NullNode.instance);
        if (head.logProbs) { choice.put("logprobs", logProbs(model, List.copyOf(held))); }
        if (head.ids) { choice.put("token_ids", held.stream().map(Token::id).toList()); }
        held.clear();
        stream.send(head.object("chat.completion.chunk", List.of(choice)));
    }

    private static Map<String, Object> chunk(Head head, int index, Map<String, Object> delta, Object reason) {
        return head.object("chat.completion.chunk", List.of(choice(index, delta, reason)));
    }

    private static Map<String, Object> choice(int index, Map<String, Object> delta, Object reason) {
        return Json.object("index", index, "delta", delta, "logprobs", NullNode.instance, "finish_reason", reason);
    }
}
