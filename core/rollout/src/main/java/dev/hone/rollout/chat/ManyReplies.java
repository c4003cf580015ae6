package dev.hone.rollout.chat;

import module java.base;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.rollout.constraint.Grammar;
import dev.hone.rollout.constraint.TrainedAnswers;
import dev.hone.text.DataException;
import dev.hone.text.Message;

/** Answers the requests of one call together, as texts or as values of a type. */
final class ManyReplies {
    /** Requests of one call in the engine. This many fill its batch, and leave other callers their turn. */
    private static final int AT_ONCE = 128;
    /** Limits for the strings of a typed answer. The next one applies if the answer does not end. */
    private static final List<Integer> STRING_LIMITS = List.of(Grammar.ANY, 256, 16, 0);

    private final LocalModel model;
    private final List<ChatRequest> requests;

    /** @param inputs requests, lists of messages, questions, or values that become JSON */
    ManyReplies(LocalModel model, List<?> inputs) {
        this.model = model;
        this.requests = inputs.stream().map(ManyReplies::request).toList();
    }

    private static ChatRequest request(Object input) {
        return switch (Objects.requireNonNull(input, "an input is null")) {
            case ChatRequest request -> request;
            case Message message -> new ChatRequest(List.of(message), ReplyOptions.DEFAULT);
            case List<?> turns when !turns.isEmpty() && turns.stream().allMatch(Message.class::isInstance) ->
                new ChatRequest(turns.stream().map(Message.class::cast).toList(), ReplyOptions.DEFAULT);
            case Object value -> ChatRequest.of(AnswerType.promptOf(value));
        };
    }

    List<String> texts() {
        Map<Integer, String> texts = new TreeMap<>();
        answer(IntStream.range(0, requests.size()).boxed().toList(), requests::get,
                (index, reply) -> texts.put(index, reply.text()));
        return List.copyOf(texts.values());
    }

    /** @param type returns the type with the names that the model or an adapter has learned */
    <T> List<T> values(Function<TrainedAnswers, AnswerType<T>> type) {
        Map<Optional<String>, AnswerType<T>> byAdapter = new HashMap<>();
        IntFunction<AnswerType<T>> types = index -> byAdapter.computeIfAbsent(requests.get(index).options().adapter(),
                adapter -> type.apply(model.trainedAnswers(adapter)));
        Map<Integer, T> values = new TreeMap<>();
        List<Integer> open = IntStream.range(0, requests.size()).boxed().toList();
        for (int limit : STRING_LIMITS) {
            Map<AnswerType<T>, TextFormat> formats = new IdentityHashMap<>();
            answer(open, index -> constrained(requests.get(index), types.apply(index), limit, formats),
                    (index, reply) -> {
                        AnswerType<T> answer = types.apply(index);
                        if (reply.end() == Reply.End.LENGTH && !answer.type().equals(String.class)) { return; }
                        if (limit != Grammar.ANY) {
                            Log.notice(Notice.warning("truncated",
                                    place(index) + "the answer did not end, so the strings of this "
                                            + answer + " were limited to " + limit
                                            + " characters, and its lists were shortened"));
                        }
                        values.put(index, parse(index, answer, reply));
                    });
            open = open.stream().filter(index -> !values.containsKey(index)).toList();
            if (open.isEmpty()) { return List.copyOf(values.values()); }
        }
        throw new DataException(place(open.getFirst()) + "no " + types.apply(open.getFirst())
                + " fits the length limit of the reply: raise it with withMaxTokens, or send a shorter prompt");
    }

    private static <T> ChatRequest constrained(ChatRequest request, AnswerType<T> type, int limit,
            Map<AnswerType<T>, TextFormat> formats) {
        ReplyOptions options = request.options().greedyByDefault();
        return request.with(type.type().equals(String.class)
                ? options
                : options.withFormat(formats.computeIfAbsent(type, _ -> TextFormat.ofAnswer(type.schema(limit)))));
    }

    private <T> T parse(int index, AnswerType<T> type, Reply reply) {
        try {
            return type.parse(reply.text());
        } catch (DataException wrong) {
            throw requests.size() == 1 ? wrong : new DataException(place(index) + wrong.getMessage(), wrong);
        }
    }

    private String place(int index) { return requests.size() == 1 ? "" : "input at index " + index + ": "; }

    /** Checks all prompts before it computes one. After a failure, it cancels the running requests. */
    private void answer(List<Integer> indices, IntFunction<ChatRequest> request, BiConsumer<Integer, Reply> replies) {
        Deque<Map.Entry<Integer, Supplier<Replies>>> waiting = new ArrayDeque<>();
        indices.forEach(index -> waiting.add(Map.entry(index, model.prepare(request.apply(index), place(index)))));
        Deque<Map.Entry<Integer, Replies>> running = new ArrayDeque<>();
        try {
            while (!waiting.isEmpty() || !running.isEmpty()) {
                try {
                    while (!waiting.isEmpty() && running.size() < AT_ONCE) {
                        running.add(Map.entry(waiting.getFirst().getKey(), waiting.getFirst().getValue().get()));
                        waiting.removeFirst();
                    }
                } catch (QueueFullException full) {
                    if (running.isEmpty()) { throw full; } // otherwise the end of this call's next reply makes room
                }
                Map.Entry<Integer, Replies> oldest = running.removeFirst();
                replies.accept(oldest.getKey(), oldest.getValue().await(event -> {}).getFirst());
            }
        } finally {
            running.forEach(each -> each.getValue().close());
        }
    }
}
