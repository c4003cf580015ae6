package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.reward.judge.ServiceResponse;
import tools.jackson.databind.node.ObjectNode;

/** Another form of a request, for a service that refuses an optional part of it. */
enum RequestChange {
    MAX_COMPLETION_TOKENS("\\bmax_tokens\\b", "max_tokens, so Hone sends max_completion_tokens"),
    LONGER_REPLY("\\bmax_(completion_|output_)?tokens\\b",
            "a reply of one token, so Hone allows " + ChatRequest.LEAST_LIMIT),
    NO_TEMPERATURE("\\btemperature\\b", "temperature, so Hone sends none"),
    NO_SEED("\\bseed\\b", "seed, so Hone sends none"),
    NO_SCHEMA("response_format|json_schema", "response_format, so its replies are not constrained"),
    FEW_LOG_PROBS("top_logprobs", "many top_logprobs, so Hone asks for 5"),
    NO_SYSTEM_MESSAGE("\\bsystem\\b|developer instruction|roles must alternate",
            "system messages, so Hone puts their text into the user's message");

    private final Pattern refusal;
    private final String consequence;

    RequestChange(String refusal, String consequence) {
        this.refusal = Pattern.compile(refusal, Pattern.CASE_INSENSITIVE);
        this.consequence = consequence;
    }

    /** The changes of all parts that a refusal names. Its wording does not matter. */
    static Stream<RequestChange> after(ServiceResponse response) {
        boolean refused = response.status() == 400 || response.status() == 422;
        return Stream.of(values()).filter(change -> refused && change.refusal.matcher(response.text()).find());
    }

    String warning() { return "the judge refuses " + consequence; }

    void apply(ObjectNode request) {
        switch (this) {
            case MAX_COMPLETION_TOKENS -> request.set("max_completion_tokens", request.remove("max_tokens"));
            case LONGER_REPLY -> {
                String limit = request.has("max_tokens") ? "max_tokens" : "max_completion_tokens";
                if (request.has("logprobs")) { request.put(limit, ChatRequest.LEAST_LIMIT); }
            }
            case NO_TEMPERATURE -> request.remove("temperature");
            case NO_SEED -> request.remove("seed");
            case NO_SCHEMA -> request.remove("response_format");
            case FEW_LOG_PROBS -> {
                if (request.has("top_logprobs")) { request.put("top_logprobs", 5); }
            }
            case NO_SYSTEM_MESSAGE -> {
                if (request.at("/messages/0/role").asString("").equals("system")
                        && request.at("/messages/1/content").isString()) {
                    String system = request.withArray("messages").remove(0).path("content").asString("");
                    ObjectNode user = request.withObject("/messages/0");
                    user.put("content", system + "\n\n" + user.path("content").asString(""));
                }
            }
        }
    }
}
