package dev.hone.langchain4j;

import module java.base;
import dev.hone.runtime.Recorder;
import dev.langchain4j.model.ModelProvider;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.ChatRequestOptions;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.ChatResponse;

/**
 * Records the prompts and replies of any chat model. {@link ChatResponse#id} is the id for {@link Recorder#rate} and
 * {@link Recorder#correct}. Replies that call tools and prompts with media are not recorded.
 *
 * @param recorder remains open; the caller closes it
 */
public record RecordingChatModel(ChatModel model, Recorder recorder) implements ChatModel {
    @Override
    public ChatResponse chat(ChatRequest request) { return Recordings.record(recorder, request, model.chat(request)); }

    @Override public ChatResponse chat(ChatRequest request, ChatRequestOptions options) {
        return Recordings.record(recorder, request, model.chat(request, options));
    }

    @Override public CompletableFuture<ChatResponse> chatAsync(ChatRequest request, ChatRequestOptions options) {
        CompletableFuture<ChatResponse> running = model.chatAsync(request, options);
        CompletableFuture<ChatResponse> recorded = running
                .thenApply(response -> Recordings.record(recorder, request, response));
        recorded.whenComplete((_, _) -> running.cancel(true)); // has an effect only if the caller has cancelled
        return recorded;
    }

    @Override public ChatRequestParameters defaultRequestParameters() { return model.defaultRequestParameters(); }

    @Override public ModelProvider provider() { return model.provider(); }

    @Override public Set<Capability> supportedCapabilities() { return model.supportedCapabilities(); }
}
