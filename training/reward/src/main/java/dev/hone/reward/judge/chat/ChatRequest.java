package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.text.Image;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A request to a chat model.
 *
 * @param maxTokens maximum length of the reply
 * @param schema JSON schema of the reply; empty = any text
 * @param logProbs whether the result is the distribution of the reply's first token
 * @param extraBody the user's further fields; a field with {@code null} is removed
 */
public record ChatRequest(String model, List<Message> messages, int maxTokens, double temperature, OptionalLong seed,
        Optional<JsonNode> schema, boolean logProbs, JsonNode extraBody) {
    /** The lowest limit of a reply that GPT-5 accepts. */
    static final int LEAST_LIMIT = 16;
    private static final JsonMapper JSON = new JsonMapper();
    /** Maximum number of tokens that a message has in addition to its text. */
    private static final int AROUND = 16;
    /** The most that OpenAI allows. */
    private static final int TOP_LOG_PROBS = 20;
    /** A piece of text for which usual tokenizers need at least one token. */
    private static final Pattern PIECE = Pattern.compile("[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsHangul}]{1,2}"
            + "|\\p{Punct}?[\\p{L}\\p{M}]{1,8}|\\p{N}{1,3}|[^\\s\\p{L}\\p{N}]+");

    public ChatRequest { messages = List.copyOf(messages); }

    /** Asks for any text. */
    public ChatRequest(String model, List<Message> messages, int maxTokens, double temperature, OptionalLong seed) {
        this(model, messages, maxTokens, temperature, seed, Optional.empty(), false, JSON.createObjectNode());
    }

    ChatRequest with(List<Message> other) {
        return new ChatRequest(model, other, maxTokens, temperature, seed, schema, logProbs, extraBody);
    }

    /** Without changes, these bytes are the key of a stored reply. So their form must stay. */
    byte[] json(Set<RequestChange> changes) {
        ObjectNode request = JSON.createObjectNode();
        if (!model.isEmpty()) { request.put("model", model); }
        ArrayNode turns = request.putArray("messages");
        messages.forEach(message -> turns.addObject().put("role", message.role().text())
                .set("content", JSON.valueToTree(message.toRequest().get("content"))));
        request.put("max_tokens", maxTokens).put("temperature", temperature);
        seed.ifPresent(number -> request.put("seed", number));
        schema.ifPresent(each -> request.putObject("response_format").put("type", "json_schema")
                .putObject("json_schema").put("name", "reply").put("strict", true).set("schema", each));
        if (logProbs) { request.put("logprobs", true).put("top_logprobs", TOP_LOG_PROBS); }
        changes.forEach(change -> change.apply(request));
        extraBody.forEachEntry(request::set);
        return JSON.writeValueAsBytes(request.removeNulls());
    }

    /** Upper bound of the input and output tokens: a tokenizer creates at most one token per byte. */
    long mostTokens() {
        return Math.max(maxTokens, logProbs ? LEAST_LIMIT : 0) + messages.stream()
                .mapToLong(message -> AROUND + message.content().getBytes(StandardCharsets.UTF_8).length).sum();
    }

    /** A low estimate of the input tokens, without images. */
    long leastInputTokens() {
        return messages.stream()
                .mapToLong(message -> PIECE.matcher(Image.replace(message.content(), _ -> "")).results().count()).sum();
    }

    /** An estimate of the input tokens, with those of a chat template and of rare words. */
    long expectedInputTokens() { return AROUND + Math.round(1.15 * leastInputTokens()); }
}
