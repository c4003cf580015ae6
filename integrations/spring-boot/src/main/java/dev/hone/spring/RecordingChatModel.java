package dev.hone.spring;

import module java.base;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.text.DataException;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.metadata.ChatResponseMetadata;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.content.MediaContent;
import org.springframework.util.StringUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Records the prompts and replies of any chat model. {@code response.getMetadata().getId()} is the id for
 * {@link Recorder#rate} and {@link Recorder#correct}. Replies that call tools, prompts with media and streams that do
 * not complete are not recorded. Neither is the model's reasoning.
 */
public final class RecordingChatModel implements ChatModel {
    /** The finish reasons with which providers report a reply that has reached its length limit. */
    private static final Set<String> TRUNCATED = Set.of("length", "max_tokens", "model_length");

    private final ChatModel model;
    private final Recorder recorder;
    private final Optional<ModelVersion> version;

    /**
     * Records the replies under the model's name in the responses; see {@link Recorder#register}.
     *
     * @param recorder remains open; the caller closes it
     */
    public RecordingChatModel(ChatModel model, Recorder recorder) { this(model, recorder, Optional.empty()); }

    /** Records the replies under this name and version. */
    public RecordingChatModel(ChatModel model, Recorder recorder, ModelVersion version) {
        this(model, recorder, Optional.of(version));
    }

    private RecordingChatModel(ChatModel model, Recorder recorder, Optional<ModelVersion> version) {
        this.model = model;
        this.recorder = recorder;
        this.version = version;
    }

    @Override
    public ChatOptions getOptions() { return SpringAi1.isPresent() ? getDefaultOptions() : model.getOptions(); }

    /** The name of {@link #getOptions} in Spring AI 1.1. */
    @Override
    @SuppressWarnings({"deprecation", "removal"})
    public ChatOptions getDefaultOptions() { return model.getDefaultOptions(); }

    @Override public ChatResponse call(Prompt prompt) {
        Recording recording = new Recording(prompt);
        ChatResponse response = model.call(prompt);
        recording.add(response);
        recording.write();
        return recording.withId(response);
    }

    @Override public Flux<ChatResponse> stream(Prompt prompt) {
        return Flux.defer(() -> {
            Recording recording = new Recording(prompt);
            return model.stream(prompt).doOnNext(recording::add).map(recording::withId).concatWith(
                    Mono.<ChatResponse>fromRunnable(recording::write).subscribeOn(Schedulers.boundedElastic()));
        });
    }

    /** Anthropic signs its thinking, and marks its streamed parts. Gemini marks every part as a thought or not. */
    private static boolean isThinking(Message message) {
        Map<String, Object> marks = message.getMetadata();
        return message instanceof AssistantMessage && (marks.containsKey("signature")
                || Stream.of("thinking", "isThought").anyMatch(key -> String.valueOf(marks.get(key)).equals("true")));
    }

    /**
     * A chat memory keeps the thinking as a message before the answer. An answer that was joined from a stream has the
     * same marks, but no further reply follows it.
     */
    private static Prompt withoutThinking(Prompt prompt) {
        List<Message> all = prompt.getInstructions();
        return new Prompt(IntStream.range(0, all.size())
                .filter(i -> !(isThinking(all.get(i)) && i + 1 < all.size()
                        && all.get(i + 1) instanceof AssistantMessage))
                .mapToObj(all::get).toList());
    }

    /** Collects the parts of one reply. */
    private final class Recording {
        private final Prompt prompt;
        private final StringBuilder text = new StringBuilder();
        private String id = "";
        private String modelName = "";
        private boolean callsTools;
        private boolean truncated;

        Recording(Prompt prompt) { this.prompt = prompt; }

        void add(ChatResponse part) {
            ChatResponseMetadata metadata = part.getMetadata();
            if (id.isEmpty()) {
                String given = Objects.toString(metadata.getId(), "");
                id = given.isBlank() || recorder.contains(given) ? Recorder.newId() : given;
            }
            if (modelName.isEmpty()) { modelName = Objects.toString(metadata.getModel(), ""); }
            Optional<Generation> answer = part.getResults().stream()
                    .filter(result -> !isThinking(result.getOutput())
                            && StringUtils.hasLength(result.getOutput().getText()))
                    .findFirst();
            answer.ifPresent(result -> text.append(result.getOutput().getText()));
            Generation reply = answer.orElseGet(part::getResult);
            if (reply == null) { return; }
            callsTools |= part.hasToolCalls();
            truncated |= TRUNCATED
                    .contains(Objects.toString(reply.getMetadata().getFinishReason(), "").toLowerCase(Locale.ROOT));
        }

        void write() {
            boolean media = prompt.getInstructions().stream()
                    .anyMatch(message -> message instanceof MediaContent content && !content.getMedia().isEmpty());
            if (id.isEmpty() || callsTools || media || hidesToolResults()) { return; }
            try {
                id = recorder.record(id, version.orElseGet(() -> recorder.version(modelName)),
                        Conversion.messages(withoutThinking(prompt)), text.toString(), truncated);
            } catch (DataException _) {
                // An earlier tool call has arguments that are no JSON. No training could use this conversation.
            }
        }

        /** If the model has run tools itself, the prompt lacks their results, and a training would invent them. */
        private boolean hidesToolResults() {
            return SpringAi1.isPresent() && Stream.of(prompt.getOptions(), getDefaultOptions())
                    .anyMatch(options -> options != null && SpringAi1.offersTools(options)
                            && SpringAi1.runsTools(options));
        }

        ChatResponse withId(ChatResponse response) {
            ChatResponseMetadata given = response.getMetadata();
            if (id.equals(given.getId())) { return response; }
            ChatResponseMetadata.Builder metadata = ChatResponseMetadata.builder().id(id).model(given.getModel())
                    .usage(given.getUsage()).rateLimit(given.getRateLimit()).promptMetadata(given.getPromptMetadata());
            given.entrySet().forEach(entry -> metadata.keyValue(entry.getKey(), entry.getValue()));
            return new ChatResponse(response.getResults(), metadata.build());
        }
    }
}
