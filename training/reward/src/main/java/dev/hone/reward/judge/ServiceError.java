package dev.hone.reward.judge;

import module java.base;
import dev.hone.config.UrlKeys;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads a service's explanation of an error, as one line without secrets. */
final class ServiceError {
    private static final int LONGEST = 300;
    /** Services also quote the start or the end of a key. Parts of this length are masked. */
    private static final int PART = 8;
    /** Places of the explanation in the answers of OpenAI, Google, Ollama, vLLM and FastAPI. */
    private static final List<String> PLACES = List.of("/error/message", "/0/error/message", "/error", "/message",
            "/detail");

    private final List<String> secrets;

    /** @param address its query can contain a key, too */
    ServiceError(URI address, Optional<String> token) {
        this.secrets = Stream.concat(token.stream(), UrlKeys.in("?" + address.getQuery()))
                .filter(secret -> !secret.isBlank()).toList();
    }

    /** The explanation in the body of an answer; empty if it has none. */
    String explanation(byte[] body) {
        String text = new String(body, StandardCharsets.UTF_8).strip();
        try {
            JsonNode answer = JsonMapper.shared().readTree(text);
            return line(PLACES.stream().map(answer::at).map(ServiceError::text).filter(found -> !found.isEmpty())
                    .findFirst().orElse(text));
        } catch (JacksonException plain) {
            return line(text.startsWith("<") ? text.replaceAll("<[^<>]*+>", " ") : text); // the page of a proxy
        }
    }

    /** FastAPI lists its errors, each with a place and a message. */
    private static String text(JsonNode error) {
        if (error.isArray()) { return error.valueStream().map(ServiceError::text).collect(Collectors.joining("; ")); }
        if (!error.has("msg")) { return error.isString() ? error.stringValue() : ""; }
        return error.path("loc").valueStream().map(part -> part.asString("")).collect(Collectors.joining(".")) + ": "
                + error.path("msg").asString("");
    }

    /** Masks the secrets before it cuts the text, so that no cut leaves a part of one. */
    String line(String text) {
        String line = text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
        BitSet hidden = new BitSet();
        for (String secret : secrets) {
            int part = Math.min(PART, secret.length());
            for (int i = 0; i < LONGEST && i + part <= line.length(); i++) {
                if (secret.contains(line.substring(i, i + part))) { hidden.set(i, i + part); }
            }
        }
        StringBuilder masked = new StringBuilder();
        for (int i = 0; i < Math.min(line.length(), LONGEST); i++) {
            if (!hidden.get(i)) {
                masked.append(line.charAt(i));
            } else if (i == 0 || !hidden.get(i - 1)) { masked.append("***"); }
        }
        return line.length() > LONGEST ? masked + "…" : masked.toString();
    }
}
