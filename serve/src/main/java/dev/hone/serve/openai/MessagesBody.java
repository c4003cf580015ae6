package dev.hone.serve.openai;

import module java.base;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;

/** Translates a request of Anthropic's Messages API to the body of a chat request. */
final class MessagesBody {
    private static final Set<String> SAME = Set.of("model", "max_tokens", "temperature", "top_k", "top_p", "stream",
            "cache_salt");
    private static final Set<String> TRANSLATED = Set.of("messages", "system", "stop_sequences", "tools", "tool_choice",
            "thinking",
            "output_config");
    /** Fields for Anthropic's billing, routing and caches, and for shortening a conversation. */
    private static final Set<String> HARMLESS = Set.of("metadata", "service_tier", "cache_control", "inference_geo",
            "context_management", "diagnostics", "speed", "billing_policy", "fallbacks", "fallback_credit_token");

    private MessagesBody() {}

    static Fields toChat(Fields body) {
        body.requireOnly(Stream.of(SAME, TRANSLATED, HARMLESS).flatMap(Set::stream).toList(), Map.of());
        Map<String, Object> chat = new LinkedHashMap<>();
        for (String field : SAME) { body.node(field).ifPresent(value -> chat.put(field, value)); }
        List<Fields> turns = body.objects("messages");
        if (turns.isEmpty()) {
            throw body.has("messages") ? body.wrong("messages", "at least one message") : body.missing("messages");
        }
        List<Map<String, Object>> messages = new ArrayList<>();
        if (body.has("system")) { messages.add(Json.object("role", "system", "content", parts(body, "system"))); }
        for (Fields turn : turns) { addTurn(turn, messages); }
        chat.put("messages", messages);
        chat.put("continue_final_message", turns.getLast().requiredText("role").equals("assistant"));
        chat.put("stop", body.texts("stop_sequences"));
        chat.put("tools", body.objects("tools").stream().map(MessagesBody::tool).toList());
        body.object("tool_choice").ifPresent(choice -> {
            chat.put("tool_choice", toolChoice(choice));
            chat.put("parallel_tool_calls", !choice.flag("disable_parallel_tool_use").orElse(false));
        });
        body.object("thinking").ifPresent(thinking -> chat.put("chat_template_kwargs", variables(thinking)));
        body.object("output_config").ifPresent(output -> {
            output.requireOnly(Set.of("effort", "format", "task_budget"), Map.of()); // the budget is only advice
            output.text("effort").ifPresent(effort -> chat.put("reasoning_effort", effort));
            output.object("format")
                    .ifPresent(format -> chat.put("json_schema", format.requiredObject("schema").json()));
        });
        return Fields.of(Json.MAPPER.valueToTree(chat), "");
    }

    /** Whether a request enables thinking. Other clients take the first block of a reply as its answer. */
    static boolean wantsThinking(Fields body) {
        return body.object("thinking").filter(thinking -> !thinking.requiredText("type").equals("disabled"))
                .isPresent();
    }

    /** Adds the tool results of a turn as messages, and then the rest of the turn. */
    private static void addTurn(Fields turn, List<Map<String, Object>> messages) {
        String role = turn.requiredText("role");
        if (!Set.of("user", "assistant", "system").contains(role)) {
            throw turn.wrong("role", "user, assistant or system");
        }
        if (!turn.has("content")) { throw turn.missing("content"); }
        List<Object> parts = new ArrayList<>();
        List<Object> calls = new ArrayList<>();
        Map<String, Object> message = Json.object("role", role, "content", parts, "tool_calls", calls);
        int before = messages.size();
        for (Fields block : blocks(turn, "content")) {
            switch (block.requiredText("type")) {
                case "thinking" ->
                    message.merge("reasoning_content", block.requiredText("thinking"), (a, b) -> a + "\n" + b);
                case "redacted_thinking" -> {
                    // encrypted for Anthropic's models
                }
                case "tool_use" -> calls.add(Json.object("id", block.requiredText("id"), "function",
                        Json.object("name", block.requiredText("name"), "arguments",
                                Json.text(block.requiredObject("input").json()))));
                case "tool_result" -> messages.add(toolResult(block));
                default -> parts.add(part(block));
            }
        }
        if (!parts.isEmpty() || !calls.isEmpty() || messages.size() == before) { messages.add(message); }
    }

    private static Map<String, Object> toolResult(Fields block) {
        List<Map<String, Object>> content = new ArrayList<>(parts(block, "content"));
        if (block.flag("is_error").orElse(false)) { content.addFirst(text("Error:")); }
        return Json.object("role", "tool", "tool_call_id", block.requiredText("tool_use_id"), "content", content);
    }

    private static List<Fields> blocks(Fields holder, String field) {
        if (holder.node(field).filter(JsonNode::isString).isEmpty()) { return holder.objects(field); }
        return List.of(Fields.of(Json.MAPPER.valueToTree(text(holder.requiredText(field))), holder.path(field)));
    }

    private static List<Map<String, Object>> parts(Fields holder, String field) {
        return blocks(holder, field).stream().map(MessagesBody::part).toList();
    }

    private static Map<String, Object> text(String text) { return Json.object("type", "text", "text", text); }

    private static Map<String, Object> part(Fields block) {
        if (block.requiredText("type").equals("text")) { return text(block.requiredText("text")); }
        if (!block.requiredText("type").equals("image")) {
            throw block.wrong("type", "text or image: send a document as text");
        }
        Fields source = block.requiredObject("source");
        if (!source.requiredText("type").equals("base64")) {
            throw source.wrong("type", "base64: this server fetches no images");
        }
        return Json.object("type", "image_url", "image_url",
                "data:" + source.requiredText("media_type") + ";base64," + source.requiredText("data"));
    }

    private static Map<String, Object> tool(Fields tool) {
        if (!tool.text("type").orElse("custom").equals("custom")) {
            throw tool.wrong("type", "custom: this server has no built-in tools");
        }
        Map<String, Object> function = Json.object("name", tool.requiredText("name"));
        tool.text("description").ifPresent(description -> function.put("description", description));
        function.put("parameters", tool.requiredObject("input_schema").json());
        if (tool.flag("strict").orElse(false)) { function.put("strict", true); }
        return Json.object("type", "function", "function", function);
    }

    private static Object toolChoice(Fields choice) {
        return switch (choice.requiredText("type")) {
            case "auto", "none" -> choice.requiredText("type");
            case "any" -> "required";
            case "tool" -> Json.object("type", "function", "function", Map.of("name", choice.requiredText("name")));
            default -> throw choice.wrong("type", "auto, any, tool or none");
        };
    }

    private static Map<String, Object> variables(Fields thinking) {
        String type = thinking.requiredText("type");
        if (!Set.of("enabled", "adaptive", "disabled").contains(type)) {
            throw thinking.wrong("type", "enabled, adaptive or disabled");
        }
        Map<String, Object> variables = Json.object("enable_thinking", !type.equals("disabled"));
        thinking.whole("budget_tokens", 0, Integer.MAX_VALUE)
                .ifPresent(budget -> variables.put("thinking_budget", budget));
        return variables;
    }
}
