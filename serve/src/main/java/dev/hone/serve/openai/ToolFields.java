package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.chat.ChatRequest.ToolChoice;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;

/**
 * The fields {@code tools} and {@code tool_choice} of a request. Chat completions nest the details of a tool in an
 * object that is named like its type; the Responses API does not.
 *
 * @param tools in the form of chat completions, without those that {@code allowed_tools} excludes
 */
record ToolFields(List<Map<String, Object>> tools, ToolChoice choice) {
    static final Set<String> FIELDS = Set.of("tools", "tool_choice", "parallel_tool_calls");
    private static final int MOST_TOOLS = 128;
    private static final String FUNCTION = "function";
    private static final String CHOICE = "tool_choice";

    /** @param nested whether the request has the form of chat completions */
    static ToolFields read(Fields body, boolean nested) {
        List<Fields> given = body.objects("tools");
        if (given.size() > MOST_TOOLS) { throw body.wrong("tools", "at most " + MOST_TOOLS + " tools"); }
        Map<String, Map<String, Object>> tools = new LinkedHashMap<>();
        for (Fields tool : given) {
            Fields function = function(tool, nested);
            if (tools.put(function.requiredText("name"), nested ? map(tool.json()) : nest(function)) != null) {
                throw function.wrong("name", "a name that no other tool has");
            }
        }
        ToolChoice choice;
        if (body.node(CHOICE).filter(JsonNode::isObject).isEmpty()) {
            choice = mode(body, CHOICE);
        } else if (body.requiredObject(CHOICE).text("type").equals(Optional.of("allowed_tools"))) {
            Fields allowed = details(body.requiredObject(CHOICE), "allowed_tools", nested);
            tools.keySet().retainAll(allowed.objects("tools").stream()
                    .map(tool -> known(function(tool, nested), tools.keySet())).toList());
            choice = mode(allowed, "mode");
        } else {
            choice = ToolChoice.of(known(function(body.requiredObject(CHOICE), nested), tools.keySet()));
        }
        if (choice.kind() == ToolChoice.Kind.REQUIRED && tools.isEmpty()) {
            throw body.wrong(CHOICE, "tools in the same request");
        }
        return new ToolFields(List.copyOf(tools.values()), tools.isEmpty() ? ToolChoice.NONE : choice);
    }

    /** The number of calls that an answer may contain. */
    static int mostCalls(Fields body) {
        return body.flag("parallel_tool_calls").orElse(true) ? Integer.MAX_VALUE : 1;
    }

    private static Fields details(Fields object, String type, boolean nested) {
        return nested ? object.requiredObject(type) : object;
    }

    private static Fields function(Fields tool, boolean nested) {
        if (!tool.text("type").orElse(FUNCTION).equals(FUNCTION)) {
            throw tool.wrong("type", "function: this server has no built-in tools");
        }
        Fields function = details(tool, FUNCTION, nested);
        if (!function.requiredText("name").matches("[\\w.:/-]{1,128}")) {
            throw function.wrong("name", "letters, digits, _ and -");
        }
        function.object("parameters").filter(schema -> !schema.json().path("type").asString("object").equals("object"))
                .ifPresent(schema -> {
                    throw schema.wrong("type", "object");
                });
        function.flag("strict"); // refuses other types
        return function;
    }

    private static String known(Fields function, Set<String> names) {
        String name = function.requiredText("name");
        if (!names.contains(name)) { throw function.wrong("name", "one of the tools " + names); }
        return name;
    }

    private static ToolChoice mode(Fields object, String field) {
        return switch (object.text(field).orElse("auto")) {
            case "none" -> ToolChoice.NONE;
            case "auto" -> ToolChoice.AUTO;
            case "required" -> ToolChoice.REQUIRED;
            default -> throw object.wrong(field, "none, auto, required or a function's name");
        };
    }

    private static Map<String, Object> nest(Fields function) {
        Map<String, Object> details = new LinkedHashMap<>();
        for (String field : List.of("name", "description", "parameters")) {
            function.node(field).ifPresent(value -> details.put(field, Json.MAPPER.convertValue(value, Object.class)));
        }
        if (function.flag("strict").orElse(false)) { details.put("strict", true); }
        return Json.object("type", FUNCTION, FUNCTION, details);
    }

    @SuppressWarnings("unchecked") // a JSON object is a map with text keys
    static Map<String, Object> map(JsonNode object) { return Json.MAPPER.convertValue(object, Map.class); }
}
