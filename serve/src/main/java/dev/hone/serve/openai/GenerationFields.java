package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;

/** Parses the fields that chat and completion requests share. */
final class GenerationFields {
    static final int MOST_SAMPLES = 128;
    private static final int MOST_STOPS = 64;
    private static final int LONGEST_STOP = 1000;
    private static final int MOST_TOKENS = 1 << 24;

    private GenerationFields() {}

    /**
     * Parses the generation options.
     *
     * @param longest name of the field for the maximum length
     * @param usual default maximum length
     */
    static ReplyOptions options(Fields body, String longest, Optional<Integer> usual, ReportedLogProbs reported,
            Optional<String> adapter) {
        refuse(body);
        Optional<Integer> most = body.whole(longest, 0, MOST_TOKENS).map(Long::intValue).or(() -> usual);
        return new ReplyOptions(most.map(tokens -> Math.max(1, tokens)), body.number("temperature", 0, 100),
                body.whole("top_k", -1, MOST_TOKENS).map(k -> Math.max(0, k.intValue())),
                body.number("top_p", 0, 1).map(share -> Math.max(share, Double.MIN_NORMAL)), body.number("min_p", 0, 1),
                body.number("repetition_penalty", 0.01, 100), body.whole("seed", Long.MIN_VALUE, Long.MAX_VALUE),
                stops(body), stopTokens(body), body.flag("ignore_eos").orElse(false),
                body.whole("min_tokens", 0, MOST_TOKENS).orElse(0L).intValue(),
                body.whole("n", 1, MOST_SAMPLES).orElse(1L).intValue(), reported, adapter);
    }

    /** Rejects unsupported fields that would change the answer. */
    private static void refuse(Fields body) {
        for (String penalty : List.of("frequency_penalty", "presence_penalty")) {
            if (body.number(penalty, -100, 100).orElse(0.0) != 0) {
                throw body.wrong(penalty, "0: this server has repetition_penalty instead");
            }
        }
        if (body.object("logit_bias").filter(bias -> !bias.names().isEmpty()).isPresent()) {
            throw body.wrong("logit_bias", "no value: this server does not support biases for single tokens");
        }
    }

    static List<String> stops(Fields body) {
        if (!body.has("stop")) { return List.of(); }
        List<String> stops = body.node("stop").orElseThrow().isString()
                ? List.of(body.requiredText("stop"))
                : body.texts("stop");
        if (stops.size() > MOST_STOPS || stops.stream().anyMatch(stop -> stop.length() > LONGEST_STOP)) {
            throw ApiException.badField("stop", "stop has " + stops.size() + " texts, expected at most " + MOST_STOPS
                    + " of at most " + LONGEST_STOP + " characters");
        }
        return stops.stream().filter(stop -> !stop.isEmpty()).toList();
    }

    private static Set<Integer> stopTokens(Fields body) {
        return body.items("stop_token_ids").stream().map(id -> {
            if (!id.isInt() || id.intValue() < 0) { throw body.wrong("stop_token_ids", "a list of token ids"); }
            return id.intValue();
        }).collect(Collectors.toSet());
    }
}
