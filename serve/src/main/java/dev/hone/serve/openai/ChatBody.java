package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.ChatRequest.ToolChoice;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.text.Message;
import dev.hone.text.Role;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Parses the body of a chat request. Unsupported fields that would change the answer cause an error. */
final class ChatBody {
    private static final int MOST_MESSAGES = 10_000;
    private static final int MOST_TOOLS = 128;
    private static final int MOST_TOP = 20;
    private static final Set<String> REFUSED = Set.of("functions", "function_call", "web_search_options", "audio");
    /** Template variables that a request may set, mainly to control reasoning. */
    private static final Set<String> VARIABLES = Set.of("enable_thinking", "thinking", "reasoning_effort",
            "thinking_budget",
            "add_vision_id", "builtin_tools", "custom_tools_mode");

    private ChatBody() {}

    static ChatRequest read(Fields body, Optional<String> adapter) {
        for (String field : REFUSED) {
            if (body.has(field)) { throw body.wrong(field, "no value: this server does not support this field"); }
        }
        if (body.texts("modalities").stream().anyMatch(modality -> !modality.equals("text"))) {
            throw body.wrong("modalities", "text alone");
        }
        List<Fields> messages = body.objects("messages");
        if (messages.isEmpty()) {
            throw body.has("messages") ? body.wrong("messages", "at least one message") : body.missing("messages");
        }
        if (messages.size() > MOST_MESSAGES) { throw body.wrong("messages", "at most " + MOST_MESSAGES + " messages"); }
        int top = body.whole("top_logprobs", 0, MOST_TOP).orElse(0L).intValue();
        if (top > 0 && !body.flag("logprobs").orElse(false)) {
            throw body.wrong("top_logprobs", "logprobs: true in the same request");
        }
        List<Map<String, Object>> tools = tools(body);
        return new ChatRequest(messages.stream().map(ChatBody::message).toList(), tools, choice(body, tools),
                ResponseFormat.schema(body),
                body.flag("continue_final_message").orElse(false), variables(body),
                GenerationFields.options(body,
                        body.has("max_completion_tokens") ? "max_completion_tokens" : "max_tokens",
                        Optional.empty(), new ReportedLogProbs(false, top), adapter));
    }

    private static Message message(Fields message) {
        String name = message.requiredText("role");
        Role role = Role.of(name)
                .orElseThrow(() -> message.wrong("role", "system, developer, user, assistant or tool"));
        Map<String, Object> extras = new LinkedHashMap<>();
        for (String field : List.of("name", "tool_call_id", "reasoning_content", "reasoning")) {
            message.text(field).ifPresent(text -> extras.put(field, text));
        }
        List<Fields> calls = message.objects("tool_calls");
        if (!calls.isEmpty()) { extras.put("tool_calls", calls.stream().map(ChatBody::call).toList()); }
        return new Message(role, content(message), extras);
    }

    private static String content(Fields message) {
        if (message.node("content").filter(JsonNode::isArray).isEmpty()) { return message.text("content").orElse(""); }
        return message.objects("content").stream().map(part -> {
            String type = part.text("type").orElse("text");
            if (!Set.of("text", "refusal").contains(type)) {
                throw part.wrong("type", "text: this server supports no other content types");
            }
            return part.requiredText(type);
        }).collect(Collectors.joining());
    }

    /** Converts a tool call. Clients send the arguments as text, but templates require an object. */
    private static Map<String, Object> call(Fields call) {
        Fields function = call.requiredObject("function");
        JsonNode arguments = function.node("arguments").orElseGet(() -> Json.MAPPER.createObjectNode());
        if (arguments.isString()) {
            try {
                arguments = arguments.stringValue().isBlank()
                        ? Json.MAPPER.createObjectNode()
                        : Json.MAPPER.readTree(arguments.stringValue());
            } catch (JacksonException mistake) {
                throw function.wrong("arguments", "JSON: " + mistake.getOriginalMessage());
            }
        }
        return Json.object("id", call.text("id").orElse("call00000"), "type", "function", "function",
                Json.object("name", function.requiredText("name"), "arguments",
                        Json.MAPPER.convertValue(arguments, Object.class)));
    }

    @SuppressWarnings("unchecked") // a JSON object is a map with text keys
    private static List<Map<String, Object>> tools(Fields body) {
        List<Fields> tools = body.objects("tools");
        if (tools.size() > MOST_TOOLS) { throw body.wrong("tools", "at most " + MOST_TOOLS + " tools"); }
        return tools.stream().map(tool -> {
            if (!tool.text("type").orElse("function").equals("function")) { throw tool.wrong("type", "function"); }
            String name = tool.requiredObject("function").requiredText("name");
            if (!name.matches("[\\w.:/-]{1,128}")) {
                throw tool.requiredObject("function").wrong("name", "letters, digits, _ and -");
            }
            return (Map<String, Object>) Json.MAPPER.convertValue(tool.json(), Map.class);
        }).toList();
    }

    private static ToolChoice choice(Fields body, List<Map<String, Object>> tools) {
        Optional<JsonNode> given = body.node("tool_choice");
        if (given.isEmpty()) { return tools.isEmpty() ? ToolChoice.NONE : ToolChoice.AUTO; }
        ToolChoice choice = given.get().isObject()
                ? ToolChoice.of(body.requiredObject("tool_choice").requiredObject("function").requiredText("name"))
                : switch (given.get().asString("")) {
                    case "none" -> ToolChoice.NONE;
                    case "auto" -> tools.isEmpty() ? ToolChoice.NONE : ToolChoice.AUTO;
                    case "required" -> ToolChoice.REQUIRED;
                    default -> throw body.wrong("tool_choice", "none, auto, required or a function's name");
                };
        if (choice.kind() == ToolChoice.Kind.REQUIRED && tools.isEmpty()) {
            throw body.wrong("tool_choice", "tools in the same request");
        }
        return choice;
    }

    private static Map<String, Object> variables(Fields body) {
        Map<String, Object> variables = new LinkedHashMap<>();
        body.object("chat_template_kwargs").ifPresent(given -> given.names().forEach(name -> {
            JsonNode value = given.node(name).orElseThrow();
            if (!VARIABLES.contains(name) || value.isContainer()) {
                throw ApiException.badField(given.path(name),
                        given.path(name) + " cannot be set by a request, expected one of "
                                + new TreeSet<>(VARIABLES) + " with a plain value");
            }
            variables.put(name, Json.MAPPER.convertValue(value, Object.class));
        }));
        body.text("reasoning_effort").ifPresent(effort -> variables.putIfAbsent("reasoning_effort", effort));
        return variables;
    }
}
