package dev.hone.spring;

import module java.base;
import dev.hone.runtime.ModelSplit;
import dev.hone.runtime.Recorder;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import reactor.core.publisher.Flux;

/** Sends each prompt to the version of its {@linkplain HoneChatModel#CALLER caller}, and records the reply with that version. */
record SplitChatModel(ModelSplit<HoneChatModel> split, @Nullable Recorder recorder) implements ChatModel {
    @Override public ChatOptions getOptions() { return split.sides().getFirst().model().getOptions(); }

    /** The name of {@link #getOptions} in Spring AI 1.1. */
    @Override
    @SuppressWarnings({"deprecation", "removal"})
    public ChatOptions getDefaultOptions() { return getOptions(); }

    @Override public ChatResponse call(Prompt prompt) { return choose(prompt).call(prompt); }

    @Override public Flux<ChatResponse> stream(Prompt prompt) { return choose(prompt).stream(prompt); }

    private ChatModel choose(Prompt prompt) {
        ModelSplit.Side<HoneChatModel> side = split.choose(HoneChatModel.caller(prompt));
        return recorder == null ? side.model() : new RecordingChatModel(side.model(), recorder, side.version());
    }
}
