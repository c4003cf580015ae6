package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.rollout.sampling.Penalties;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;

/** Parses the fields that all requests for generation share. */
final class GenerationFields {
    private static final int MOST_IMAGES = 100;
    static final int MOST_SAMPLES = 128;
    private static final int MOST_STOPS = 64;
    private static final int LONGEST_STOP = 1000;
    private static final int MOST_TOKENS = 1 << 24;
    private static final Set<String> READ = Set.of("model", "stream", "stream_options", "temperature", "top_k", "top_p",
            "min_p", "repetition_penalty", "frequency_penalty", "presence_penalty", "logit_bias", "seed", "stop",
            "stop_token_ids", "ignore_eos", "min_tokens");
    /** Fields that cannot change an answer: labels for billing and logs, and settings of caches and queues. */
    static final Set<String> HARMLESS = Set.of("user", "metadata", "store", "service_tier", "safety_identifier",
            "prompt_cache_key", "prompt_cache_retention", "prompt_cache_options", "prediction", "cache_prompt",
            "cache_salt", "priority", "request_id");
    /** Fields of vLLM and llama.cpp that clients send with the value that switches them off. */
    private static final Map<String, Object> NEUTRAL = Map.ofEntries(Map.entry("use_beam_search", false),
            Map.entry("length_penalty", 1), Map.entry("skip_special_tokens", true), Map.entry("echo", false),
            Map.entry("include_stop_str_in_output", false), Map.entry("add_generation_prompt", true),
            Map.entry("best_of", 1), Map.entry("typical_p", 1), Map.entry("mirostat", 0), Map.entry("suffix", ""),
            Map.entry("bad_words", List.of()), Map.entry("functions", List.of()), Map.entry("background", false),
            Map.entry("truncation", "disabled"), Map.entry("modalities", List.of("text")));

    private GenerationFields() {}

    /**
     * Refuses each field that is neither read nor harmless.
     *
     * @param routeFields the fields that the route reads in addition to {@link #options}
     */
    static void requireKnown(Fields body, Set<String> routeFields) {
        if (body.json().findValues("image_url").size() > MOST_IMAGES) {
            throw ApiException.badRequest("the request has too many images, expected at most " + MOST_IMAGES);
        }
        body.requireOnly(Stream.of(routeFields, READ, HARMLESS, ResponseFormat.FIELDS).flatMap(Set::stream).toList(),
                NEUTRAL);
        body.object("stream_options").ifPresent(options -> options
                .requireOnly(Set.of("include_usage", "include_obfuscation"), Map.of("continuous_usage_stats", false)));
    }

    static boolean streamsUsage(Fields body) {
        return body.object("stream_options").flatMap(options -> options.flag("include_usage")).orElse(false);
    }

    /**
     * Parses the generation options.
     *
     * @param longest name of the field for the maximum length
     * @param usual default maximum length
     */
    static ReplyOptions options(Fields body, String longest, Optional<Integer> usual, ReportedLogProbs reported,
            Optional<String> adapter) {
        Optional<Integer> most = body.whole(longest, 0, MOST_TOKENS).map(Long::intValue).or(() -> usual);
        return new ReplyOptions(most.map(tokens -> Math.max(1, tokens)), body.number("temperature", 0, 100),
                body.whole("top_k", -1, MOST_TOKENS).map(k -> Math.max(0, k.intValue())),
                body.number("top_p", 0, 1).map(share -> Math.max(share, Double.MIN_NORMAL)), body.number("min_p", 0, 1),
                body.number("repetition_penalty", 0.01, 100), body.whole("seed", Long.MIN_VALUE, Long.MAX_VALUE),
                stops(body), stopTokens(body), body.flag("ignore_eos").orElse(false),
                body.whole("min_tokens", 0, MOST_TOKENS).orElse(0L).intValue(),
                body.whole("n", 1, MOST_SAMPLES).orElse(1L).intValue(), reported, adapter, penalties(body),
                ResponseFormat.of(body));
    }

    private static Penalties penalties(Fields body) {
        Map<Integer, Double> bias = new HashMap<>();
        body.object("logit_bias").ifPresent(given -> {
            for (String token : given.names()) {
                if (!token.matches("\\d{1,9}")) {
                    throw body.wrong("logit_bias", "token ids as keys; POST /tokenize returns the ids of a text");
                }
                bias.put(Integer.parseInt(token), given.number(token, -100, 100).orElseThrow());
            }
        });
        return new Penalties(body.number("frequency_penalty", -2, 2).orElse(0.0),
                body.number("presence_penalty", -2, 2).orElse(0.0), bias);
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
