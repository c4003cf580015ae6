package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.template.ReplyFormat;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The reply of a chat model.
 *
 * @param text the answer without reasoning; empty if the reply was cut or refused
 * @param failure the reason, with the same text for equal problems so that they can be counted
 * @param firstTokens probabilities of the most probable first tokens, if the request has asked for them
 */
public record ChatReply(Optional<String> text, String failure, Map<String, Double> firstTokens) {
    private static final String RAISE = "raise max_tokens in judge(…), or limit the reasoning with extra_body";
    private static final String ONLY_REASONING = "the reply has only reasoning; " + RAISE;

    static ChatReply failed(String reason) { return new ChatReply(Optional.empty(), reason, Map.of()); }

    /** A JSON object is the answer as a whole, even if it quotes marks of reasoning. */
    static ChatReply of(String content, Map<String, Double> firstTokens) {
        boolean object = TryParse.json(JsonMapper.shared(), content).filter(JsonNode::isObject).isPresent();
        String answer = object ? content : ReplyFormat.DEFAULT.read(content).answer();
        return answer.isBlank() && !content.isBlank()
                ? failed(ONLY_REASONING)
                : new ChatReply(Optional.of(answer), "", firstTokens);
    }

    /**
     * Reads a choice of a response. Empty if it has neither a text nor a reason for the lack of one.
     *
     * @param masked removes secrets from a text of the service
     */
    static Optional<ChatReply> read(JsonNode choice, ChatRequest request, UnaryOperator<String> masked) {
        JsonNode message = choice.path("message");
        String finish = choice.path("finish_reason").asString("");
        String refusal = message.path("refusal").asString("");
        if (finish.equals("length") && !request.logProbs()) {
            return Optional
                    .of(failed("the reply was cut at its limit of " + request.maxTokens() + " tokens; " + RAISE));
        }
        if (finish.equals("content_filter")) {
            return Optional.of(failed("the service's content filter stopped the reply"));
        }
        if (!refusal.isBlank()) { return Optional.of(failed("the model refused: " + masked.apply(refusal))); }
        if (finish.equals("error")) { return Optional.empty(); }
        String content = content(message.path("content"));
        if (request.logProbs()) {
            return Optional.of(firstTokens(choice)).filter(tokens -> !tokens.isEmpty())
                    .map(tokens -> of(content, tokens));
        }
        if (!content.isBlank()) { return Optional.of(of(content, Map.of())); }
        return Optional.of(failed(ONLY_REASONING))
                .filter(_ -> message.hasNonNull("reasoning_content") || message.hasNonNull("reasoning"));
    }

    private static Map<String, Double> firstTokens(JsonNode choice) {
        return choice.at("/logprobs/content/0/top_logprobs").valueStream()
                .filter(each -> each.path("logprob").isNumber())
                .collect(Collectors.toMap(each -> each.path("token").asString("").strip(),
                        each -> Math.exp(each.path("logprob").doubleValue()), Double::sum));
    }

    /** The content is a text or a list of typed parts. */
    private static String content(JsonNode content) {
        if (content.isString()) { return content.stringValue(); }
        return content.valueStream().filter(part -> part.path("type").asString("").equals("text"))
                .map(part -> part.path("text").asString("")).collect(Collectors.joining());
    }
}
