package dev.hone.langchain4j;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.Replies;
import dev.langchain4j.model.chat.Capability;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.listener.ChatModelListener;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import dev.langchain4j.model.chat.response.ChatResponse;

/**
 * LangChain4j's chat model for a model in this process, without a server. Supports tools and JSON schemas, so AI
 * services can use tools and return typed objects.
 *
 * <pre>{@code
 * try (LocalModel model = Hone.open("runs/chat/model")) {
 *     ChatModel chat = new HoneChatModel(model);
 *     System.out.println(chat.chat("What is the capital of France?"));
 * }
 * }</pre>
 *
 * @param model remains open; the caller closes it
 * @param defaultRequestParameters apply if a request does not set them; {@code modelName} selects an adapter of the
 *     model
 */
public record HoneChatModel(LocalModel model, ChatRequestParameters defaultRequestParameters) implements ChatModel {
    /**
     * The attribute of a user's message for the id of a user or a session. Different ids share no cached prompts. Without
     * it, the message's name is the id.
     */
    public static final String CALLER = "hone.caller";

    public HoneChatModel(LocalModel model) { this(model, ChatRequestParameters.builder().build()); }

    @Override
    public Set<Capability> supportedCapabilities() { return Set.of(Capability.RESPONSE_FORMAT_JSON_SCHEMA); }

    /** This model, with listeners for its requests, responses and errors. */
    public ChatModel withListeners(ChatModelListener... listeners) {
        return new Listened(this, List.of(listeners));
    }

    @Override public ChatResponse doChat(ChatRequest request) {
        return Conversion.response(request, Conversion.ask(model, request), event -> {});
    }

    /** Returns at once, and reports all failures through the future. Cancelling the future cancels the request. */
    @Override public CompletableFuture<ChatResponse> doChatAsync(ChatRequest request) {
        CompletableFuture<ChatResponse> response = new CompletableFuture<>();
        Thread.ofVirtual().name("hone-chat").start(() -> {
            try {
                Replies replies = Conversion.ask(model, request);
                response.whenComplete((_, _) -> replies.close());
                response.complete(Conversion.response(request, replies, event -> {}));
            } catch (RuntimeException | Error failure) {
                response.completeExceptionally(failure);
            }
        });
        return response;
    }

    private record Listened(HoneChatModel model, List<ChatModelListener> listeners) implements ChatModel {
        @Override public ChatRequestParameters defaultRequestParameters() { return model.defaultRequestParameters(); }

        @Override public Set<Capability> supportedCapabilities() { return model.supportedCapabilities(); }

        @Override public ChatResponse doChat(ChatRequest request) { return model.doChat(request); }

        @Override
        public CompletableFuture<ChatResponse> doChatAsync(ChatRequest request) { return model.doChatAsync(request); }
    }
}
