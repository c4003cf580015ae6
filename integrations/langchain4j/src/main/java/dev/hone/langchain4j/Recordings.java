package dev.hone.langchain4j;

import module java.base;
import dev.hone.runtime.Recorder;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.TextContent;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.output.FinishReason;

/** Passes LangChain4j's requests and responses to a recorder. */
final class Recordings {
    private Recordings() {}

    /** Returns the response with the id under which it is recorded. */
    static ChatResponse record(Recorder recorder, ChatRequest request, ChatResponse response) {
        if (response.aiMessage().hasToolExecutionRequests()
                || !request.messages().stream().allMatch(Recordings::isText)) {
            return response;
        }
        List<Message> prompt;
        try {
            prompt = request.messages().stream().map(Conversion::message).toList();
        } catch (UnsupportedFeatureException | DataException _) {
            return response; // a provider's own type of message, or a tool call whose arguments are no JSON
        }
        String id = recorder.record(Objects.toString(response.id(), ""), Objects.toString(response.modelName(), ""),
                prompt,
                Objects.toString(response.aiMessage().text(), ""), response.finishReason() == FinishReason.LENGTH);
        return id.equals(response.id())
                ? response
                : ChatResponse.builder().aiMessage(response.aiMessage())
                        .metadata(response.metadata().toBuilder().id(id).build()).build();
    }

    private static boolean isText(ChatMessage message) {
        return switch (message) {
            case UserMessage user -> user.contents().stream().allMatch(TextContent.class::isInstance);
            case ToolExecutionResultMessage result ->
                result.contents().stream().allMatch(TextContent.class::isInstance);
            default -> true;
        };
    }
}
