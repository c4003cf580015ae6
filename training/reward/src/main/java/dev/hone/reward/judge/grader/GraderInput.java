package dev.hone.reward.judge.grader;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The input of graders: the row as {@code item}, the model's answer as {@code sample}.
 *
 * @param values an object with these two fields
 */
public record GraderInput(ObjectNode values) {
    private static final JsonMapper JSON = new JsonMapper();

    /** @param item columns of the row, without the messages */
    public static GraderInput of(JsonNode item, String answer) { return of(item, answer, List.of()); }

    /** @param calls become {@code output_tools} in OpenAI's form, in which the arguments are a text */
    static GraderInput of(JsonNode item, String answer, List<Message.Call> calls) {
        ObjectNode values = JSON.createObjectNode();
        values.set("item", item);
        ObjectNode sample = values.putObject("sample").put("output_text", answer);
        json(answer).ifPresent(output -> sample.set("output_json", output));
        ObjectNode message = sample.putArray("choices").addObject().putObject("message");
        message.put("role", "assistant").put("content", answer);
        ArrayNode tools = sample.putArray("output_tools");
        for (Message.Call call : calls) {
            tools.addObject().put("id", call.id()).put("type", "function").putObject("function")
                    .put("name", call.name())
                    .put("arguments", JSON.writeValueAsString(call.arguments()));
        }
        if (!calls.isEmpty()) { message.set("tool_calls", tools); }
        return new GraderInput(values);
    }

    /** Parses an answer that is JSON, also in a code block. */
    private static Optional<JsonNode> json(String answer) {
        String text = answer.strip().replaceFirst("(?s)^```(?:json)?\\s*(.*?)\\s*```$", "$1");
        if (!text.startsWith("{") && !text.startsWith("[")) { return Optional.empty(); }
        return TryParse.json(JSON, text);
    }
}
