package dev.hone.text.data.file;

import module java.base;
import dev.hone.config.io.TryParse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts descriptions and calls of tools from other formats to the one that chat templates expect. */
public final class ToolJson {
    /** Keywords of JSON schemas that can have the value null. */
    private static final Set<String> NULLABLE = Set.of("default", "const", "example");
    private static final List<String> SCHEMAS = List.of("input_schema", "inputSchema");

    private ToolJson() {}

    /**
     * A tool as {@code {"type": "function", "function": {"name": …}}}. The function alone is the format of
     * LLaMA-Factory, of OpenAI's Responses and of MCP.
     */
    public static Object tool(JsonNode given) {
        JsonNode tool = hasFilledNulls(given) ? withoutNulls(given) : given;
        if (tool.has("function") || !tool.path("name").isString()) { return JsonText.plain(tool); }
        ObjectNode function = (ObjectNode) tool.deepCopy();
        if (tool.path("type").asString("").equals("function")) { function.remove("type"); }
        SCHEMAS.stream().filter(function::has).forEach(name -> function.set("parameters", function.remove(name)));
        Map<String, Object> wrapped = new LinkedHashMap<>();
        wrapped.put("type", "function");
        wrapped.put("function", JsonText.plain(function));
        return wrapped;
    }

    /** Whether a tool has nulls that Arrow has added, because it gives all rows the same keys. */
    private static boolean hasFilledNulls(JsonNode value) {
        return value.isObject()
                ? value.properties().stream().anyMatch(each -> each.getValue().isNull()
                        ? !NULLABLE.contains(each.getKey())
                        : hasFilledNulls(each.getValue()))
                : value.valueStream().anyMatch(ToolJson::hasFilledNulls);
    }

    /** A copy without keys whose value is null, at all levels. */
    public static JsonNode withoutNulls(JsonNode value) {
        JsonNode copy = value.deepCopy();
        removeNulls(copy);
        return copy;
    }

    private static void removeNulls(JsonNode value) {
        if (value instanceof ObjectNode object) { object.removeNulls(); }
        value.forEach(ToolJson::removeNulls);
    }

    /** Whether a text is a list of calls, {@code [{"name": "…", "arguments": {…}}]}. */
    public static boolean isCalls(String text) {
        String list = text.strip();
        if (!list.startsWith("[") || !list.endsWith("]")) { return false; }
        return TryParse.json(JsonText.MAPPER, list).filter(calls -> !calls.isEmpty() && calls.valueStream()
                .allMatch(call -> call.path("name").isString() && call.path("arguments").isObject())).isPresent();
    }
}
