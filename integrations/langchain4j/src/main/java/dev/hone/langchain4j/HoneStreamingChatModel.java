package dev.hone.langchain4j;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.listener.ChatModelListener;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.ChatModelStreamingEvent;
import dev.langchain4j.model.chat.response.CompleteResponse;
import dev.langchain4j.model.chat.response.CompleteToolCall;
import dev.langchain4j.model.chat.response.PartialResponse;
import dev.langchain4j.model.chat.response.PartialResponseContext;
import dev.langchain4j.model.chat.response.PartialThinking;
import dev.langchain4j.model.chat.response.PartialThinkingContext;
import dev.langchain4j.model.chat.response.PartialToolCall;
import dev.langchain4j.model.chat.response.PartialToolCallContext;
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
    private static final Executor THREADS = task -> Thread.ofVirtual().name("hone-chat").start(task);

    public HoneStreamingChatModel(LocalModel model) { this(model, ChatRequestParameters.builder().build()); }

    @Override
    public Set<Capability> supportedCapabilities() { return Set.of(Capability.RESPONSE_FORMAT_JSON_SCHEMA); }

    /** This model, with listeners for its requests, responses and errors. A refused request then goes to {@code onError}. */
    public StreamingChatModel withListeners(ChatModelListener... listeners) {
        return new Listened(this, List.of(listeners));
    }

    /** An exception of the handler goes to its {@code onError}, and the reply continues. */
    @Override public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
        ReplyStream stream = new ReplyStream(model, request);
        THREADS.execute(
                () -> guarded(handler,
                        () -> stream.forEach(event -> guarded(handler, () -> send(event, stream, handler)))));
    }

    /** Each subscription starts a request. Cancelling the subscription ends the request at its next event. */
    @Override public Flow.Publisher<ChatModelStreamingEvent> doChat(ChatRequest request) {
        return subscriber -> {
            // The length of a reply limits the buffer, so a slow subscriber holds no thread.
            SubmissionPublisher<ChatModelStreamingEvent> events = new SubmissionPublisher<>(THREADS, Integer.MAX_VALUE);
            events.subscribe(subscriber);
            THREADS.execute(() -> publish(request, events));
        };
    }

    private void publish(ChatRequest request, SubmissionPublisher<ChatModelStreamingEvent> events) {
        try {
            ReplyStream stream = new ReplyStream(model, request);
            stream.forEach(event -> {
                events.submit(event);
                if (!events.hasSubscribers()) { stream.cancel(); }
            });
            events.close();
        } catch (RuntimeException | Error failure) {
            events.closeExceptionally(failure);
        }
    }

    private static void send(ChatModelStreamingEvent event, ReplyStream stream, StreamingChatResponseHandler handler) {
        switch (event) {
            case PartialThinking part -> handler.onPartialThinking(part, new PartialThinkingContext(stream));
            case PartialResponse part -> handler.onPartialResponse(part, new PartialResponseContext(stream));
            case PartialToolCall part -> handler.onPartialToolCall(part, new PartialToolCallContext(stream));
            case CompleteToolCall call -> handler.onCompleteToolCall(call);
            case CompleteResponse end -> handler.onCompleteResponse(end.chatResponse());
            default -> handler.onUnmappedRawEvent(event);
        }
    }

    private static void guarded(StreamingChatResponseHandler handler, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error failure) {
            try {
                handler.onError(failure);
            } catch (RuntimeException second) {
                System.getLogger(HoneStreamingChatModel.class.getName()).log(System.Logger.Level.WARNING,
                        "onError of a handler failed", second);
            }
        }
    }

    private record Listened(HoneStreamingChatModel model,
            List<ChatModelListener> listeners) implements StreamingChatModel {
        @Override public ChatRequestParameters defaultRequestParameters() { return model.defaultRequestParameters(); }

        @Override public Set<Capability> supportedCapabilities() { return model.supportedCapabilities(); }

        @Override public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
            guarded(handler, () -> model.doChat(request, handler));
        }

        @Override
        public Flow.Publisher<ChatModelStreamingEvent> doChat(ChatRequest request) { return model.doChat(request); }
    }
}
