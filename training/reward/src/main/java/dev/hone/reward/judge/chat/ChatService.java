package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.reward.judge.HttpService;
import dev.hone.text.Message;
import dev.hone.text.template.ReplyFormat;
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
    private static final System.Logger LOG = System.getLogger(ChatService.class.getName());
    private static final JsonMapper JSON = new JsonMapper();
    /** The answer of OpenAI's reasoning models to {@code max_tokens} or {@code temperature}. */
    private static final Pattern UNSUPPORTED = Pattern.compile("(?i)HTTP 4(?:00|22)(?:.*use .?max_completion_tokens"
            + "|(?=.*(?:max_tokens|temperature)).*(?:unsupported|not support))");
    /** Maximum number of tokens that a message has in addition to its text. */
    private static final int AROUND = 16;
    private static final String RAISE = "raise max_tokens (with --judge_url: judge_length)";

    private final HttpService service;
    private final Optional<ReplyCache> cache;
    private final long budget;
    private final AtomicLong spent = new AtomicLong();
    /** Models that have refused {@code max_tokens} or {@code temperature}. */
    private final Set<String> reasoningModels = ConcurrentHashMap.newKeySet();

    /**
     * @param url base URL of the API, usually ending in {@code /v1}
     * @param token sent with each request
     * @param cache file of replies
     * @param budget maximum number of input and output tokens for this object; 0 = unlimited
     */
    public ChatService(String url, Optional<String> token, HttpService.Limits limits, Optional<Path> cache,
            long budget) {
        this.service = new HttpService(HttpService.route(url, "/chat/completions"), token, limits);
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

        /** @param reasoning whether to write the form that OpenAI's reasoning models accept */
        private byte[] json(boolean reasoning) {
            ObjectNode request = JSON.createObjectNode();
            if (!model.isEmpty()) { request.put("model", model); }
            ArrayNode turns = request.putArray("messages");
            messages.forEach(message -> turns.addObject().put("role", message.role().text())
                    .set("content", JSON.valueToTree(message.toRequest().get("content"))));
            request.put(reasoning ? "max_completion_tokens" : "max_tokens", maxTokens);
            if (!reasoning) { request.put("temperature", temperature); }
            seed.ifPresent(number -> request.put("seed", number));
            schema.ifPresent(each -> request.putObject("response_format").put("type", "json_schema")
                    .putObject("json_schema").put("name", "reply").put("strict", true).set("schema", each));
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
     * @param text the answer without reasoning; empty if the request failed, or if the reply was cut or refused
     * @param failure the reason
     * @param tokens input and output tokens; 0 for a cached reply
     */
    public record Reply(Optional<String> text, String failure, long tokens) {
        private static Reply failed(String reason, long tokens) { return new Reply(Optional.empty(), reason, tokens); }

        private static Reply of(String content, long tokens) {
            String answer = ReplyFormat.DEFAULT.read(content).answer();
            return answer.isBlank() && !content.isBlank()
                    ? failed("the reply has only reasoning; " + RAISE, tokens)
                    : new Reply(Optional.of(answer), "", tokens);
        }
    }

    /** @throws BudgetError if the request could exceed the budget */
    public Reply ask(Question question) throws InterruptedException {
        byte[] request = question.json(false);
        Optional<String> known = cache.flatMap(replies -> replies.find(service.address(), request));
        Optional<Reply> cached = known.map(content -> Reply.of(content, 0)).filter(reply -> reply.text().isPresent());
        if (cached.isPresent()) { return cached.get(); }
        long reserved = question.mostTokens();
        long before = spent.getAndAdd(reserved);
        if (budget > 0 && before + reserved > budget) {
            spent.addAndGet(-reserved);
            throw new BudgetError(before, budget);
        }
        long used = 0;
        try {
            HttpService.Reply posted = post(question);
            if (posted.body().isEmpty()) { return Reply.failed(posted.failure(), 0); }
            JsonNode answer = JSON.readTree(posted.body().get());
            used = answer.path("usage").path("total_tokens").asLong(reserved);
            Optional<String> failure = failure(answer, question);
            if (failure.isPresent()) { return Reply.failed(failure.get(), used); }
            String content = content(answer.at("/choices/0/message/content"));
            Reply reply = Reply.of(content, used);
            if (reply.text().isPresent()) { cache.ifPresent(file -> file.add(service.address(), request, content)); }
            return reply;
        } catch (JacksonException notJson) {
            return Reply.failed("the judge's answer is not JSON", 0);
        } finally {
            spent.addAndGet(used - reserved);
        }
    }

    private HttpService.Reply post(Question question) throws InterruptedException {
        if (!reasoningModels.contains(question.model())) {
            HttpService.Reply reply = service.post(question.json(false));
            if (!UNSUPPORTED.matcher(reply.failure()).find()) { return reply; }
            if (reasoningModels.add(question.model())) {
                LOG.log(System.Logger.Level.WARNING, "the judge refuses max_tokens or temperature, so Hone sends"
                        + " max_completion_tokens and no temperature");
            }
        }
        return service.post(question.json(true));
    }

    /** Why an answer has no complete reply; empty if it has one. */
    private Optional<String> failure(JsonNode answer, Question question) {
        JsonNode message = answer.at("/choices/0/message");
        String finish = answer.at("/choices/0/finish_reason").asString("");
        String refusal = message.path("refusal").asString("");
        if (finish.equals("length")) {
            return Optional.of("the reply was cut at its limit of " + question.maxTokens() + " tokens; " + RAISE);
        }
        if (finish.equals("content_filter")) { return Optional.of("the service's content filter stopped the reply"); }
        if (!refusal.isBlank()) {
            return Optional.of("the model refused: " + service.explanation(refusal.getBytes(StandardCharsets.UTF_8)));
        }
        if (message.isMissingNode()) { // some gateways report errors with HTTP 200
            return Optional.of("the service's answer has no choices[0].message: "
                    + service.explanation(JSON.writeValueAsBytes(answer)));
        }
        if (message.hasNonNull("content")) { return Optional.empty(); }
        return Optional.of(message.hasNonNull("reasoning_content") || message.hasNonNull("reasoning")
                ? "the reply has only reasoning; " + RAISE
                : "the reply has no text");
    }

    /** The content is a text or a list of typed parts. */
    private static String content(JsonNode content) {
        return content.isArray()
                ? content.valueStream().filter(part -> part.path("type").asString("").equals("text"))
                        .map(part -> part.path("text").asString("")).collect(Collectors.joining())
                : content.asString("");
    }

    /** Input and output tokens used so far. */
    public long spent() { return spent.get(); }

    @Override public void close() {
        service.close();
        cache.ifPresent(ReplyCache::close);
    }
}
