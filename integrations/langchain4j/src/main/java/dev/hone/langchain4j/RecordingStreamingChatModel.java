package dev.hone.langchain4j;

import module java.base;
import dev.hone.runtime.Recorder;
import dev.langchain4j.model.ModelProvider;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.ChatRequestOptions;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.ChatModelStreamingEvent;
import dev.langchain4j.model.chat.response.ChatResponse;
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
 * Like {@link RecordingChatModel}, for a streaming model. The complete response has the id.
 *
 * @param recorder remains open; the caller closes it
 */
public record RecordingStreamingChatModel(StreamingChatModel model, Recorder recorder) implements StreamingChatModel {
    @Override public void chat(ChatRequest request, StreamingChatResponseHandler handler) {
        model.chat(request, new Handler(handler, recording(request)));
    }

    @Override
    public void chat(ChatRequest request, ChatRequestOptions options, StreamingChatResponseHandler handler) {
        model.chat(request, options, new Handler(handler, recording(request)));
    }

    @Override public Flow.Publisher<ChatModelStreamingEvent> chat(ChatRequest request) {
        Flow.Publisher<ChatModelStreamingEvent> events = model.chat(request);
        return subscriber -> events.subscribe(new Events(subscriber, recording(request)));
    }

    private UnaryOperator<ChatResponse> recording(ChatRequest request) {
        return response -> Recordings.record(recorder, request, response);
    }

    @Override public ChatRequestParameters defaultRequestParameters() { return model.defaultRequestParameters(); }

    @Override public ModelProvider provider() { return model.provider(); }

    @Override public Set<Capability> supportedCapabilities() { return model.supportedCapabilities(); }

    private record Handler(StreamingChatResponseHandler next,
            UnaryOperator<ChatResponse> recording) implements StreamingChatResponseHandler {
        @Override
        public void onCompleteResponse(ChatResponse response) { next.onCompleteResponse(recording.apply(response)); }

        @Override public void onError(Throwable failure) { next.onError(failure); }

        @Override public void onPartialResponse(String text) { next.onPartialResponse(text); }

        @Override public void onPartialResponse(PartialResponse part, PartialResponseContext context) {
            next.onPartialResponse(part, context);
        }

        @Override public void onPartialThinking(PartialThinking part) { next.onPartialThinking(part); }

        @Override public void onPartialThinking(PartialThinking part, PartialThinkingContext context) {
            next.onPartialThinking(part, context);
        }

        @Override public void onPartialToolCall(PartialToolCall part) { next.onPartialToolCall(part); }

        @Override public void onPartialToolCall(PartialToolCall part, PartialToolCallContext context) {
            next.onPartialToolCall(part, context);
        }

        @Override public void onCompleteToolCall(CompleteToolCall call) { next.onCompleteToolCall(call); }

        @Override public void onUnmappedRawEvent(Object event) { next.onUnmappedRawEvent(event); }
    }

    private record Events(Flow.Subscriber<? super ChatModelStreamingEvent> next,
            UnaryOperator<ChatResponse> recording) implements Flow.Subscriber<ChatModelStreamingEvent> {
        @Override public void onSubscribe(Flow.Subscription subscription) { next.onSubscribe(subscription); }

        @Override public void onNext(ChatModelStreamingEvent event) {
            next.onNext(event instanceof CompleteResponse end
                    ? new CompleteResponse(recording.apply(end.chatResponse()))
                    : event);
        }

        @Override public void onError(Throwable failure) { next.onError(failure); }

        @Override public void onComplete() { next.onComplete(); }
    }
}
