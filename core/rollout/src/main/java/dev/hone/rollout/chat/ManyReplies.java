package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.rollout.constraint.TrainedAnswers;
import dev.hone.text.DataException;
import dev.hone.text.Message;

/** Answers the requests of one call together, as texts or as values of a type. */
final class ManyReplies {
    /** Requests of one call in the engine. This many fill its batch, and leave other callers their turn. */
    private static final int AT_ONCE = 128;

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
        answer(requests::get, (index, reply) -> texts.put(index, reply.text()));
        return List.copyOf(texts.values());
    }

    /** @param type returns the type with the names that the model or an adapter has learned */
    <T> List<T> values(Function<TrainedAnswers, AnswerType<T>> type) {
        Map<Optional<String>, AnswerType<T>> byAdapter = new HashMap<>();
        IntFunction<AnswerType<T>> types = index -> byAdapter.computeIfAbsent(requests.get(index).options().adapter(),
                adapter -> type.apply(model.trainedAnswers(adapter)));
        Map<Integer, T> values = new TreeMap<>();
        Map<AnswerType<T>, TextFormat> formats = new IdentityHashMap<>();
        answer(index -> constrained(requests.get(index), types.apply(index), formats), (index, reply) -> {
            AnswerType<T> answer = types.apply(index);
            if (reply.end() == Reply.End.LENGTH && !answer.type().equals(String.class)) {
                throw new DataException(place(index) + "the " + answer + " did not end within the length limit of the"
                        + " reply: raise it with withMaxTokens, or send a shorter prompt. A model that repeats itself"
                        + " needs more training");
            }
            values.put(index, parse(index, answer, reply));
        });
        return List.copyOf(values.values());
    }

    private static <T> ChatRequest constrained(ChatRequest request, AnswerType<T> type,
            Map<AnswerType<T>, TextFormat> formats) {
        ReplyOptions options = request.options().greedyByDefault();
        return request.with(type.type().equals(String.class)
                ? options
                : options.withFormat(formats.computeIfAbsent(type, _ -> TextFormat.ofAnswer(type.schema()))));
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
    private void answer(IntFunction<ChatRequest> request, BiConsumer<Integer, Reply> replies) {
        Deque<Map.Entry<Integer, Supplier<Replies>>> waiting = new ArrayDeque<>();
        IntStream.range(0, requests.size())
                .forEach(index -> waiting.add(Map.entry(index, model.prepare(request.apply(index), place(index)))));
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
