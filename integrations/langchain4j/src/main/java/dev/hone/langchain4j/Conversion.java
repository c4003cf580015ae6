package dev.hone.langchain4j;

import module java.base;
import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.rollout.sampling.Penalties;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.image.ImageTokenizer;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.agent.tool.ToolSpecification;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.Content;
import dev.langchain4j.data.message.ImageContent;
import dev.langchain4j.data.message.SystemMessage;
import dev.langchain4j.data.message.TextContent;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.exception.InvalidRequestException;
import dev.langchain4j.exception.RateLimitException;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.internal.JsonSchemaElementUtils;
import dev.langchain4j.model.chat.request.ResponseFormat;
import dev.langchain4j.model.chat.request.ResponseFormatType;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.output.FinishReason;
import dev.langchain4j.model.output.TokenUsage;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Converts LangChain4j's messages, tools and parameters to Hone's. */
final class Conversion {
    private static final JsonMapper JSON = new JsonMapper();

    private Conversion() {}

    /** @param adapters of the model, which {@code modelName} can select */
    static ChatRequest request(dev.langchain4j.model.chat.request.ChatRequest request, Set<String> adapters) {
        if (given(request.frequencyPenalty()).filter(value -> value != 0).isPresent()
                || given(request.presencePenalty()).filter(value -> value != 0).isPresent()) {
            throw new UnsupportedFeatureException(
                    "frequencyPenalty and presencePenalty are not supported: leave them out");
        }
        List<Map<String, Object>> tools = given(request.toolSpecifications()).orElse(List.of()).stream()
                .map(Conversion::tool).toList();
        ReplyOptions options = new ReplyOptions(given(request.maxOutputTokens()), given(request.temperature()),
                given(request.topK()), given(request.topP()), Optional.empty(), Optional.empty(), Optional.empty(),
                given(request.stopSequences()).orElse(List.of()), Set.of(), false, 0, 1, ReportedLogProbs.CHOSEN,
                given(request.modelName()).filter(adapters::contains), Penalties.NONE, Optional.empty());
        return new ChatRequest(request.messages().stream().map(Conversion::message).toList(), tools,
                choice(request, tools),
                given(request.responseFormat()).filter(format -> format.type() == ResponseFormatType.JSON)
                        .map(Conversion::schema),
                false,
                Map.of(), options);
    }

    private static <T> Optional<T> given(@Nullable T value) { return Optional.ofNullable(value); }

    private static ChatRequest.ToolChoice choice(dev.langchain4j.model.chat.request.ChatRequest request,
            List<?> tools) {
        if (tools.isEmpty()) { return ChatRequest.ToolChoice.NONE; }
        return switch (request.toolChoice()) {
            case REQUIRED -> ChatRequest.ToolChoice.REQUIRED;
            case NONE -> ChatRequest.ToolChoice.NONE;
            case AUTO -> ChatRequest.ToolChoice.AUTO;
            case null -> ChatRequest.ToolChoice.AUTO;
        };
    }

    private static JsonNode schema(ResponseFormat format) {
        return format.jsonSchema() == null
                ? JSON.readTree("{\"type\":\"object\"}")
                : JSON.valueToTree(JsonSchemaElementUtils.toMap(format.jsonSchema().rootElement()));
    }

    private static Map<String, Object> tool(ToolSpecification tool) {
        Map<String, Object> function = new LinkedHashMap<>();
        function.put("name", tool.name());
        function.put("description", given(tool.description()).orElse(""));
        function.put("parameters", tool.parameters() == null
                ? typed("object", "properties", Map.of())
                : JsonSchemaElementUtils.toMap(tool.parameters()));
        return typed("function", "function", function);
    }

    /** Templates write keys in their order, and models have learned tools with the type first. */
    private static Map<String, Object> typed(String type, String key, Object value) {
        Map<String, Object> ordered = new LinkedHashMap<>();
        ordered.put("type", type);
        ordered.put(key, value);
        return ordered;
    }

    /** The latest attribute {@link HoneChatModel#CALLER}, or else the latest name of a user; empty without both. */
    static String caller(List<ChatMessage> messages) {
        List<UserMessage> turns = messages.reversed().stream().filter(UserMessage.class::isInstance)
                .map(UserMessage.class::cast).toList();
        return Stream.concat(turns.stream().map(turn -> turn.attributes().get(HoneChatModel.CALLER)),
                turns.stream().map(UserMessage::name)).filter(Objects::nonNull).findFirst().map(String::valueOf)
                .orElse("");
    }

    static Message message(ChatMessage message) {
        return switch (message) {
            case SystemMessage system -> Message.system(system.text());
            case UserMessage user -> Message.user(text(user.contents()));
            case AiMessage reply -> {
                Map<String, Object> extras = new LinkedHashMap<>();
                if (reply.thinking() != null) { extras.put("reasoning_content", reply.thinking()); }
                yield new Message(Role.ASSISTANT, given(reply.text()).orElse(""), extras)
                        .withToolCalls(reply.toolExecutionRequests().stream().map(Conversion::call).toList());
            }
            case ToolExecutionResultMessage result -> new Message(Role.TOOL, text(result.contents()),
                    Map.of("tool_call_id", id(result.id()), "name",
                            given(result.toolName()).orElse("")));
            default -> throw new UnsupportedFeatureException("unsupported message type " + message.type());
        };
    }

    private static Message.Call call(ToolExecutionRequest call) {
        return Message.Call
                .of(Map.of("id", id(call.id()), "name", call.name(), "arguments", given(call.arguments()).orElse("")));
    }

    private static String id(@Nullable String id) { return given(id).filter(text -> !text.isEmpty()).orElse(Message.Call.id(0)); }

    private static String text(List<Content> contents) {
        return Image.joined(contents.stream().map(content -> switch (content) {
            case TextContent text -> text.text();
            case ImageContent picture -> image(picture.image()).tag();
            default -> throw new UnsupportedFeatureException(
                    "unsupported content type " + content.type() + ": the model accepts only text and images");
        }).toList());
    }

    private static Image image(dev.langchain4j.data.image.Image given) {
        String url = given(given.url()).map(URI::toString).orElseGet(() -> "data:;base64," + given.base64Data());
        return Image.isDataUrl(url) ? Image.temporary(url) : Image.ofUrl(url);
    }

    static ToolExecutionRequest call(ToolCall call) {
        // Mistral's templates require nine letters or digits.
        String id = UUID.randomUUID().toString().replace("-", "").substring(0, 9);
        return ToolExecutionRequest.builder().id(id).name(call.name())
                .arguments(JSON.writeValueAsString(call.arguments())).build();
    }

    private static boolean hasImage(ChatMessage message) {
        return message instanceof UserMessage user && user.contents().stream().anyMatch(ImageContent.class::isInstance);
    }

    /** Submits a request. Converts Hone's exceptions to LangChain4j's. */
    static Replies ask(LocalModel model, dev.langchain4j.model.chat.request.ChatRequest request) {
        if (ImageTokenizer.of(model.tokenizer()).isEmpty()
                && request.messages().stream().anyMatch(Conversion::hasImage)) {
            throw new UnsupportedFeatureException(
                    "images are not supported by this model: choose one that sees (docs/data.md#images)");
        }
        try {
            return model.withCacheSalt(caller(request.messages())).ask(request(request, model.adapters()));
        } catch (QueueFullException full) {
            throw new RateLimitException(full);
        } catch (DataException | PromptTooLongException | IllegalArgumentException refused) {
            throw new InvalidRequestException(refused);
        }
    }

    /** Waits for the reply. */
    static ChatResponse response(dev.langchain4j.model.chat.request.ChatRequest request, Replies replies,
            Consumer<Replies.Event> events) {
        Reply reply = replies.await(events).getFirst();
        AiMessage.Builder message = AiMessage.builder()
                .text(reply.text().isEmpty() && !reply.calls().isEmpty() ? null : reply.text());
        if (!reply.reasoning().isEmpty()) { message.thinking(reply.reasoning()); }
        if (!reply.calls().isEmpty()) {
            message.toolExecutionRequests(reply.calls().stream().map(Conversion::call).toList());
        }
        return ChatResponse.builder().aiMessage(message.build()).id(UUID.randomUUID().toString())
                .modelName(given(request.modelName()).orElse("hone"))
                .tokenUsage(new TokenUsage(reply.rollout().promptIds().length,
                        reply.tokens().size() + replies.discardedTokens()))
                .finishReason(switch (reply.end()) {
                    case STOP -> FinishReason.STOP;
                    case LENGTH -> FinishReason.LENGTH;
                    case TOOL_CALLS -> FinishReason.TOOL_EXECUTION;
                }).build();
    }
}
