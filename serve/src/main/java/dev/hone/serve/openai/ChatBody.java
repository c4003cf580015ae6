package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Role;
import tools.jackson.databind.JsonNode;

/** Parses the body of a chat request. A field that is neither read nor harmless causes an error. */
final class ChatBody {
    static final int MOST_MESSAGES = 10_000;
    static final int MOST_TOP = 20;
    private static final Set<String> FIELDS = Stream.concat(ToolFields.FIELDS.stream(),
            Stream.of("messages", "max_tokens", "max_completion_tokens", "n", "logprobs", "top_logprobs", "verbosity",
                    "reasoning_effort", "chat_template_kwargs", "continue_final_message", "add_generation_prompt",
                    "return_token_ids"))
            .collect(Collectors.toUnmodifiableSet());
    /** Template variables that a request may set, mainly to control reasoning. */
    private static final Set<String> VARIABLES = Set.of("enable_thinking", "thinking", "reasoning_effort",
            "thinking_budget",
            "add_vision_id", "builtin_tools", "custom_tools_mode");

    private ChatBody() {}

    static ChatRequest read(Fields body, Optional<String> adapter) {
        GenerationFields.requireKnown(body, FIELDS);
        boolean continues = body.flag("continue_final_message").orElse(false);
        if (body.flag("add_generation_prompt").orElse(!continues) == continues) {
            throw body.wrong("add_generation_prompt", !continues + ", the opposite of continue_final_message");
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
        ToolFields tools = ToolFields.read(body, true);
        return new ChatRequest(messages.stream().map(ChatBody::message).toList(), tools.tools(), tools.choice(),
                Optional.empty(), continues, variables(body, body.text("reasoning_effort")),
                GenerationFields.options(body,
                        body.has("max_completion_tokens") ? "max_completion_tokens" : "max_tokens",
                        Optional.empty(), new ReportedLogProbs(false, top), adapter));
    }

    static Message message(Fields message) {
        for (String field : List.of("audio", "function_call")) {
            if (message.has(field)) { throw message.wrong(field, "no value: this server does not support it"); }
        }
        Map<String, Object> extras = new LinkedHashMap<>();
        for (String field : List.of("name", "tool_call_id", "reasoning_content", "reasoning")) {
            message.text(field).ifPresent(text -> extras.put(field, text));
        }
        List<Fields> calls = message.objects("tool_calls");
        return new Message(role(message), text(message, "content"), extras).withToolCalls(calls.stream()
                .map(call -> call(call.text("id").orElse(Message.Call.id(0)), call.requiredObject("function")))
                .toList());
    }

    static Role role(Fields message) {
        return Role.of(message.requiredText("role"))
                .orElseThrow(() -> message.wrong("role", "system, developer, user, assistant or tool"));
    }

    /** Reads a text, or joins a list of parts: texts with line breaks, and images as their tags. */
    static String text(Fields object, String field) {
        if (object.node(field).filter(JsonNode::isArray).isEmpty()) { return object.text(field).orElse(""); }
        return Image.joined(object.objects(field).stream().map(part -> switch (part.text("type").orElse("text")) {
            case "text", "input_text", "output_text", "reasoning_text", "summary_text" -> part.requiredText("text");
            case "refusal" -> part.requiredText("refusal");
            case "image_url", "input_image" -> image(part).tag();
            default -> throw part.wrong("type", "text or an image: this server supports no other content types");
        }).toList());
    }

    /** Reads an image from a data URL. The server opens no path and no web address for a client. */
    private static Image image(Fields part) {
        if (!part.has("image_url")) { throw part.wrong("type", "text, or an image with a data URL in image_url"); }
        boolean nested = part.node("image_url").filter(JsonNode::isObject).isPresent();
        Fields holder = nested ? part.requiredObject("image_url") : part;
        String field = nested ? "url" : "image_url";
        try {
            return Image.temporary(holder.requiredText(field));
        } catch (DataException unusable) {
            throw ApiException.badField(holder.path(field), holder.path(field) + ": " + unusable.getMessage());
        }
    }

    /** Converts a tool call. Clients send the arguments as text, but templates require an object. */
    static Message.Call call(String id, Fields function) {
        boolean none = function.node("arguments").filter(given -> !given.asString("{}").isBlank()).isEmpty();
        JsonNode arguments = none ? Json.MAPPER.createObjectNode() : ResponseFormat.json(function, "arguments");
        if (!arguments.isObject()) { throw function.wrong("arguments", "a JSON object"); }
        return Message.Call
                .of(Map.of("id", id, "name", function.requiredText("name"), "arguments", ToolFields.map(arguments)));
    }

    /** The variables of the chat template. */
    static Map<String, Object> variables(Fields body, Optional<String> effort) {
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
        effort.ifPresent(given -> variables.putIfAbsent("reasoning_effort", given));
        if (effort.equals(Optional.of("none"))) { variables.putIfAbsent("enable_thinking", false); }
        return variables;
    }
}
