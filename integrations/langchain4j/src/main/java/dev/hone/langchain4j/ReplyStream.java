package dev.hone.langchain4j;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.Replies;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatModelStreamingEvent;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.CompleteResponse;
import dev.langchain4j.model.chat.response.CompleteToolCall;
import dev.langchain4j.model.chat.response.PartialResponse;
import dev.langchain4j.model.chat.response.PartialThinking;
import dev.langchain4j.model.chat.response.PartialToolCall;
import dev.langchain4j.model.chat.response.StreamingHandle;

/** One running request, whose reply arrives as LangChain4j's events. After {@link #cancel}, no further event begins. */
final class ReplyStream implements StreamingHandle {
    private final ChatRequest request;
    private final Replies replies;
    private volatile boolean cancelled;

    ReplyStream(LocalModel model, ChatRequest request) {
        this.request = request;
        this.replies = Conversion.ask(model, request);
    }

    @Override public void cancel() {
        cancelled = true;
        replies.close();
    }

    @Override public boolean isCancelled() { return cancelled; }

    /** Waits for the reply, and passes on its parts, then its tool calls, and then the complete response. */
    void forEach(Consumer<ChatModelStreamingEvent> receiver) {
        Consumer<ChatModelStreamingEvent> events = event -> {
            if (!cancelled) { receiver.accept(event); }
        };
        try {
            ChatResponse response = Conversion.response(request, replies, event -> {
                if (event instanceof Replies.Written part) { send(part.reasoning(), part.text(), events); }
                if (event instanceof Replies.Finished end) { send(end.reasoning(), end.text(), events); }
            });
            // An AI service that runs its tools concurrently starts them only on these events.
            List<ToolExecutionRequest> calls = response.aiMessage().toolExecutionRequests();
            for (int i = 0; i < calls.size(); i++) {
                ToolExecutionRequest call = calls.get(i);
                events.accept(PartialToolCall.builder().index(i).id(call.id()).name(call.name())
                        .partialArguments(call.arguments()).build());
                events.accept(new CompleteToolCall(i, call));
            }
            events.accept(new CompleteResponse(response));
        } catch (CancellationException stopped) {
            if (!cancelled) { throw stopped; }
        }
    }

    private static void send(String thinking, String text, Consumer<ChatModelStreamingEvent> events) {
        if (!thinking.isEmpty()) { events.accept(new PartialThinking(thinking)); }
        if (!text.isEmpty()) { events.accept(new PartialResponse(text)); }
    }
}
