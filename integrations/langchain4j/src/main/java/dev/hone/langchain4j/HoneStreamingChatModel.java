package dev.hone.langchain4j;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.Replies;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.PartialThinking;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;

/**
 * LangChain4j's streaming chat model for a model in this process. For complete answers, use {@link HoneChatModel}.
 * Handlers are called on a virtual thread.
 *
 * @param model remains open; the caller closes it
 * @param defaultRequestParameters apply if a request does not set them
 */
public record HoneStreamingChatModel(LocalModel model,
        ChatRequestParameters defaultRequestParameters) implements StreamingChatModel {
    public HoneStreamingChatModel(LocalModel model) { this(model, ChatRequestParameters.builder().build()); }

    @Override
    public Set<Capability> supportedCapabilities() { return Set.of(Capability.RESPONSE_FORMAT_JSON_SCHEMA); }

    @Override public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
        Replies replies = Conversion.ask(model, request);
        Thread.ofVirtual().name("hone-chat").start(() -> {
            try {
                handler.onCompleteResponse(
                        Conversion.response(request, replies.await(event -> forward(event, handler)).getFirst()));
            } catch (RuntimeException failure) {
                handler.onError(failure);
            }
        });
    }

    private static void forward(Replies.Event event, StreamingChatResponseHandler handler) {
        String thinking = "";
        String text = "";
        if (event instanceof Replies.Written written) {
            thinking = written.reasoning();
            text = written.text();
        } else if (event instanceof Replies.Finished finished) {
            thinking = finished.reasoning();
            text = finished.text();
        }
        if (!thinking.isEmpty()) { handler.onPartialThinking(new PartialThinking(thinking)); }
        if (!text.isEmpty()) { handler.onPartialResponse(text); }
    }
}
