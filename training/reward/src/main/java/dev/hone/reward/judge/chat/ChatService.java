package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.reward.judge.HttpService;
import dev.hone.text.Message;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A chat model behind an OpenAI-compatible endpoint. Replies are cached on disk, so a repeated request costs nothing. A
 * request that could exceed the token budget is not sent: it ends the run with a {@link BudgetError}.
 */
public final class ChatService implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    /** Maximum number of tokens that a message has in addition to its text. */
    private static final int AROUND = 16;

    private final HttpService service;
    private final Optional<ReplyCache> cache;
    private final long budget;
    private final AtomicLong spent = new AtomicLong();

    /**
     * @param url base URL of the API, usually ending in {@code /v1}
     * @param token sent with each request
     * @param cache file of replies
     * @param budget maximum number of input and output tokens for this object; 0 = unlimited
     */
    public ChatService(String url, Optional<String> token, HttpService.Limits limits, Optional<Path> cache,
            long budget) {
        this.service = new HttpService(URI.create(url.replaceAll("/+$", "") + "/chat/completions"), token, limits);
        this.cache = cache.map(ReplyCache::open);
        this.budget = budget;
    }

    /**
     * A request to the model.
     *
     * @param maxTokens maximum length of the reply
     * @param temperature 0 for the most probable reply
     * @param seed of the sampling
     * @param schema JSON schema of the reply; empty = any text
     */
    public record Question(String model, List<Message> messages, int maxTokens, double temperature,
            OptionalLong seed, Optional<JsonNode> schema) {
        public Question { messages = List.copyOf(messages); }

        /** Allows any text. */
        public Question(String model, List<Message> messages, int maxTokens, double temperature, OptionalLong seed) {
            this(model, messages, maxTokens, temperature, seed, Optional.empty());
        }

        private byte[] json() {
            ObjectNode request = JSON.createObjectNode();
            if (!model.isEmpty()) { request.put("model", model); }
            ArrayNode turns = request.putArray("messages");
            messages.forEach(message -> turns.addObject().put("role", message.role().text())
                    .put("content", message.content()));
            request.put("max_tokens", maxTokens).put("temperature", temperature);
            seed.ifPresent(number -> request.put("seed", number));
            schema.ifPresent(each -> request.putObject("response_format").put("type", "json_schema")
                    .putObject("json_schema").put("name", "reply").set("schema", each));
            return JSON.writeValueAsBytes(request);
        }

        /** Upper bound of the tokens: a tokenizer creates at most one token per byte. */
        private long mostTokens() {
            return maxTokens + messages.stream().mapToLong(
                    message -> AROUND + message.content().getBytes(StandardCharsets.UTF_8).length).sum();
        }
    }

    /**
     * The result of a request.
     *
     * @param text empty if the request failed
     * @param failure the reason
     * @param tokens input and output tokens; 0 for a cached reply
     */
    public record Reply(Optional<String> text, String failure, long tokens) {
        private static Reply failed(String reason) { return new Reply(Optional.empty(), reason, 0); }
    }

    /** @throws BudgetError if the request could exceed the budget */
    public Reply ask(Question question) throws InterruptedException {
        byte[] request = question.json();
        Optional<String> known = cache.flatMap(replies -> replies.find(service.address(), request));
        if (known.isPresent()) { return new Reply(known, "", 0); }
        long reserved = question.mostTokens();
        long before = spent.getAndAdd(reserved);
        if (budget > 0 && before + reserved > budget) {
            spent.addAndGet(-reserved);
            throw new BudgetError(before, budget);
        }
        long used = 0;
        try {
            HttpService.Reply reply = service.post(request, failure -> {});
            if (reply.body().isEmpty()) { return Reply.failed(reply.failure()); }
            JsonNode answer = JSON.readTree(reply.body().get());
            used = answer.path("usage").path("total_tokens").asLong(reserved);
            JsonNode text = answer.path("choices").path(0).path("message").path("content");
            if (!text.isString()) {
                return Reply.failed("the judge's answer has no text at choices[0].message.content");
            }
            cache.ifPresent(replies -> replies.add(service.address(), request, text.stringValue()));
            return new Reply(Optional.of(text.stringValue()), "", used);
        } catch (JacksonException notJson) {
            return Reply.failed("the judge's answer is not JSON");
        } finally {
            spent.addAndGet(used - reserved);
        }
    }

    /** Input and output tokens used so far. */
    public long spent() { return spent.get(); }

    @Override public void close() {
        service.close();
        cache.ifPresent(ReplyCache::close);
    }
}
