package dev.hone.spring;

import module java.base;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.rollout.sampling.Penalties;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Role;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.metadata.ChatGenerationMetadata;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.content.Media;
import org.springframework.ai.model.tool.StructuredOutputChatOptions;
import org.springframework.ai.tool.definition.ToolDefinition;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Converts Spring AI's messages, tools and options to Hone's. */
final class Conversion {
    /** The key of the reasoning in a message's metadata. */
    private static final String REASONING = "reasoningContent";
    private static final JsonMapper JSON = JsonMapper.shared();

    private Conversion() {}

    static ChatRequest request(Prompt prompt, ChatOptions options, List<ToolDefinition> tools, ReplyOptions reply) {
        Optional<JsonNode> schema = options instanceof StructuredOutputChatOptions structured
                ? given(structured.getOutputSchema()).filter(text -> !text.isBlank()).map(JSON::readTree)
                : Optional.empty();
        return new ChatRequest(messages(prompt), tools.stream().map(Conversion::tool).toList(),
                tools.isEmpty() ? ChatRequest.ToolChoice.NONE : ChatRequest.ToolChoice.AUTO, schema, false, Map.of(),
                reply);
    }

    /** @param adapters of the model, which the option {@code model} can select */
    static ReplyOptions options(ChatOptions given, ReplyOptions defaults, Set<String> adapters) {
        Penalties penalties = defaults.penalties();
        return new ReplyOptions(given(given.getMaxTokens()).or(defaults::maxTokens),
                given(given.getTemperature()).or(defaults::temperature), given(given.getTopK()).or(defaults::topK),
                given(given.getTopP()).or(defaults::topP), defaults.minP(), defaults.repetitionPenalty(),
                defaults.seed(), given(given.getStopSequences()).orElse(defaults.stop()), defaults.stopTokens(),
                defaults.ignoreEnd(), defaults.minTokens(), 1, defaults.reported(),
                given(given.getModel()).filter(adapters::contains).or(defaults::adapter),
                new Penalties(given(given.getFrequencyPenalty()).orElse(penalties.frequency()),
                        given(given.getPresencePenalty()).orElse(penalties.presence()), penalties.bias()),
                defaults.format());
    }

    private static <T> Optional<T> given(@Nullable T value) { return Optional.ofNullable(value); }

    private static Map<String, Object> tool(ToolDefinition tool) {
        Map<String, Object> function = new LinkedHashMap<>();
        function.put("name", tool.name());
        function.put("description", tool.description());
        Map<String, Object> parameters = JSON.readerForMapOf(Object.class).readValue(tool.inputSchema());
        parameters.remove("$schema"); // it would only lengthen the prompt
        function.put("parameters", parameters);
        Map<String, Object> whole = new LinkedHashMap<>();
        whole.put("type", "function");
        whole.put("function", function);
        return whole;
    }

    static List<Message> messages(Prompt prompt) {
        List<Message> messages = new ArrayList<>();
        for (org.springframework.ai.chat.messages.Message message : prompt.getInstructions()) {
            String text = given(message.getText()).orElse("");
            switch (message) {
                case UserMessage user ->
                    messages.add(Message.user(user.getMedia().stream().map(Conversion::image).toList(), text));
                case AssistantMessage reply -> messages.add(Message.assistant(text)
                        .withReasoning(reply.getMetadata().get(REASONING) instanceof String thoughts ? thoughts : "")
                        .withToolCalls(reply.getToolCalls().stream().map(Conversion::call).toList()));
                case ToolResponseMessage results -> results.getResponses().forEach(result -> messages.add(
                        new Message(Role.TOOL, given(result.responseData()).orElse(""),
                                Map.of("tool_call_id", id(result.id()), "name", given(result.name()).orElse("")))));
                default -> messages.add(new Message(
                        Role.valueOf(message.getMessageType().getValue().toUpperCase(Locale.ROOT)), text));
            }
        }
        return messages;
    }

    private static Message.Call call(AssistantMessage.ToolCall call) {
        return Message.Call.of(Map.of("id", id(call.id()), "name", call.name(), "arguments",
                given(call.arguments()).orElse("")));
    }

    private static String id(@Nullable String id) { return given(id).filter(text -> !text.isEmpty()).orElse(Message.Call.id(0)); }

    /** It opens no address, because the users of a service may have chosen it. */
    private static Image image(Media media) {
        if (media.getMimeType().getType().equals("image")) {
            if (media.getData() instanceof byte[] content) { return Image.temporary(content); }
            if (media.getData() instanceof String url && Image.isDataUrl(url)) { return Image.temporary(url); }
        }
        throw new IllegalArgumentException("found media of the type " + media.getMimeType()
                + " that the model cannot read, expected an image as a Resource, as bytes or as a data URL");
    }

    /** A part of a streamed reply. */
    static Generation part(String text, String reasoning) {
        return new Generation(message(text, reasoning).build());
    }

    /** The end of a reply, with the text that the caller has not got yet. */
    static Generation end(Reply reply, String text) {
        List<AssistantMessage.ToolCall> calls = new ArrayList<>();
        for (Message.Call call : reply.toMessage().toolCalls()) {
            // Mistral's templates require nine letters or digits.
            String id = UUID.randomUUID().toString().replace("-", "").substring(0, 9);
            calls.add(new AssistantMessage.ToolCall(id, "function", call.name(),
                    JSON.writeValueAsString(call.arguments())));
        }
        return new Generation(message(text, reply.reasoning()).toolCalls(calls).build(),
                ChatGenerationMetadata.builder().finishReason(reply.end().name()).build());
    }

    private static AssistantMessage.Builder<?> message(String text, String reasoning) {
        return AssistantMessage.builder().content(text)
                .properties(reasoning.isEmpty() ? Map.of() : Map.of(REASONING, reasoning));
    }
}
