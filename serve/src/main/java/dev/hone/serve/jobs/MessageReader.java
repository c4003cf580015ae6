package dev.hone.serve.jobs;

import module java.base;
import dev.hone.serve.files.JsonLines;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Validates the messages of OpenAI's training files and converts them to Hone's format: one text per message, function
 * calls as tool calls, and arguments as objects.
 */
final class MessageReader {
    private static final JsonMapper JSON = new JsonMapper();
    /** Maps the roles in training files to Hone's roles. */
    private static final Map<String, String> ROLES = Map.of("system", "system", "developer", "system", "user", "user",
            "assistant", "assistant", "tool", "tool", "function", "tool");
    private static final Set<String> READ = Set.of("role", "content", "name", "weight", "tool_calls", "tool_call_id",
            "function_call");

    /** Number of messages by ignored field. */
    private final Map<String, Integer> ignored;

    MessageReader(Map<String, Integer> ignored) { this.ignored = ignored; }

    /**
     * Converts a list of messages.
     *
     * @param at path in the row
     * @throws RowMistake for an invalid message
     */
    ArrayNode read(JsonNode messages, String at) {
        if (messages.isMissingNode()) { throw new RowMistake(at + " is missing"); }
        if (!messages.isArray() || messages.isEmpty()) {
            throw new RowMistake(
                    at + " is " + (messages.isArray() ? "empty" : "of the type " + JsonLines.kind(messages))
                            + ", expected a list of messages");
        }
        ArrayNode read = JSON.createArrayNode();
        for (int i = 0; i < messages.size(); i++) { read.add(message(messages.get(i), at + "[" + i + "]")); }
        return read;
    }

    private ObjectNode message(JsonNode message, String at) {
        if (!message.isObject()) {
            throw new RowMistake(at + " is of the type " + JsonLines.kind(message) + ", expected an object");
        }
        String given = message.path("role").asString("");
        String role = ROLES.get(given);
        if (role == null) {
            throw new RowMistake(message.path("role").isMissingNode()
                    ? at + " has no role"
                    : at + ".role is " + describe(message.path("role"))
                            + ", expected system, developer, user, assistant or tool");
        }
        message.propertyNames().stream().filter(key -> !READ.contains(key))
                .forEach(key -> ignored.merge("messages[]." + key, 1, Integer::sum));
        ObjectNode read = JSON.createObjectNode().put("role", role);
        ArrayNode calls = calls(message, at);
        read.put("content", content(message.path("content"), !calls.isEmpty(), at + ".content"));
        if (message.path("name").isString()) { read.set("name", message.get("name")); }
        if (message.path("tool_call_id").isString()) { read.set("tool_call_id", message.get("tool_call_id")); }
        if (!calls.isEmpty()) { read.set("tool_calls", calls); }
        weight(message.path("weight"), role, at + ".weight").ifPresent(weight -> read.put("weight", weight));
        return read;
    }

    private static Optional<Integer> weight(JsonNode weight, String role, String at) {
        if (weight.isMissingNode() || weight.isNull()) { return Optional.empty(); }
        if (!weight.isNumber() || weight.doubleValue() != 0 && weight.doubleValue() != 1) {
            throw new RowMistake(at + " is " + describe(weight) + ", expected 0 or 1");
        }
        if (!role.equals("assistant")) {
            throw new RowMistake(
                    at + " is set on a message of the role " + role + ", expected it on assistant messages only");
        }
        return Optional.of(weight.intValue());
    }

    private static String content(JsonNode content, boolean calls, String at) {
        if (content.isString()) { return content.stringValue(); }
        if (content.isMissingNode() || content.isNull()) {
            if (calls) { return ""; }
            throw new RowMistake(at + (content.isNull() ? " is null" : " is missing") + ", expected a text");
        }
        if (!content.isArray()) {
            throw new RowMistake(at + " is of the type " + JsonLines.kind(content) + ", expected a text");
        }
        StringJoiner text = new StringJoiner("\n");
        for (int i = 0; i < content.size(); i++) {
            JsonNode part = content.get(i);
            if (!part.path("text").isString()) {
                throw new RowMistake(at + "[" + i + "] is of the type " + describe(part.path("type"))
                        + ", expected text: this server trains on text only");
            }
            text.add(part.get("text").stringValue());
        }
        return text.toString();
    }

    private static ArrayNode calls(JsonNode message, String at) {
        ArrayNode calls = JSON.createArrayNode();
        JsonNode old = message.path("function_call");
        if (old.isObject()) { calls.add(call(old, at + ".function_call")); }
        JsonNode given = message.path("tool_calls");
        if (!given.isMissingNode() && !given.isNull() && !given.isArray()) {
            throw new RowMistake(at + ".tool_calls is of the type " + JsonLines.kind(given) + ", expected a list");
        }
        for (int i = 0; i < given.size(); i++) {
            ObjectNode call = call(given.get(i).path("function"), at + ".tool_calls[" + i + "].function");
            if (given.get(i).path("id").isString()) { call.set("id", given.get(i).get("id")); }
            calls.add(call);
        }
        return calls;
    }

    private static ObjectNode call(JsonNode function, String at) {
        if (!function.path("name").isString()) { throw new RowMistake(at + ".name is missing"); }
        JsonNode arguments = function.path("arguments");
        if (arguments.isString()) {
            try {
                arguments = arguments.stringValue().isBlank()
                        ? JSON.createObjectNode()
                        : JSON.readTree(arguments.stringValue());
            } catch (JacksonException broken) {
                throw new RowMistake(at + ".arguments is not valid JSON: " + describe(function.path("arguments")));
            }
        }
        if (!arguments.isObject()) {
            throw new RowMistake(at + ".arguments is " + describe(function.path("arguments"))
                    + ", expected a JSON object written as a string");
        }
        ObjectNode call = JSON.createObjectNode().put("type", "function");
        call.putObject("function").put("name", function.get("name").stringValue()).set("arguments", arguments);
        return call;
    }

    static String describe(JsonNode value) {
        String text = value.isMissingNode() ? "nothing" : value.toString();
        return text.length() <= 60 ? text : text.substring(0, 60) + "…";
    }
}
