import dev.hone.langchain4j.HoneChatModel;
import dev.hone.langchain4j.HoneStreamingChatModel;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.runtime.ModelLoader;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.common.AbstractChatModelIT;
import dev.langchain4j.model.chat.common.AbstractChatModelListenerIT;
import dev.langchain4j.model.chat.common.AbstractStreamingChatModelIT;
import dev.langchain4j.model.chat.common.AbstractStreamingChatModelListenerIT;
import dev.langchain4j.model.chat.common.StreamingMode;
import dev.langchain4j.model.chat.listener.ChatModelListener;
import dev.langchain4j.model.chat.request.ChatRequestParameters;
import java.util.List;

/** Connects LangChain4j's published test classes to the model in the property {@code model}, which reads only text. */
final class PublishedTests {
    private static final LocalModel MODEL = ModelLoader.of(System.getProperty("model")).quantisation(WeightFormat.INT8).languageModel();
    private static final ChatRequestParameters GREEDY = ChatRequestParameters.builder().temperature(0.0).maxOutputTokens(100).build();
    /** The tests of listeners expect these values. */
    private static final ChatRequestParameters LISTENED = ChatRequestParameters.builder().modelName("hone").temperature(0.7).topP(1.0)
            .maxOutputTokens(7).build();
    private static final ChatRequestParameters REFUSED = ChatRequestParameters.builder().frequencyPenalty(1.0).build();
    /** Replaces the web address of a picture. */
    private static final String PICTURE = "data:image/png;base64,";

    private PublishedTests() {}

    static final class Chat extends AbstractChatModelIT {
        @Override protected List<ChatModel> models() { return List.of(createModelWith(GREEDY)); }

        @Override protected ChatModel createModelWith(ChatRequestParameters given) {
            return new HoneChatModel(MODEL, GREEDY.overrideWith(given));
        }

        @Override protected ChatRequestParameters createIntegrationSpecificParameters(int tokens) { return createParameters(tokens); }

        @Override protected String customModelName() { return "custom"; }

        @Override protected String catImageUrl() { return PICTURE; }

        @Override protected boolean supportsChatAsync() { return true; }

        @Override protected boolean supportsSingleImageInputAsBase64EncodedString() { return false; }

        @Override protected boolean supportsSingleImageInputAsPublicURL() { return false; }
    }

    static final class Streaming extends AbstractStreamingChatModelIT {
        @Override protected List<StreamingChatModel> baseModels() { return List.of(createModelWith(GREEDY)); }

        @Override protected StreamingChatModel createModelWith(ChatRequestParameters given) {
            return new HoneStreamingChatModel(MODEL, GREEDY.overrideWith(given));
        }

        @Override public StreamingChatModel createModelWith(ChatModelListener listener) {
            return new HoneStreamingChatModel(MODEL, GREEDY).withListeners(listener);
        }

        @Override protected ChatRequestParameters createIntegrationSpecificParameters(int tokens) { return createParameters(tokens); }

        @Override protected String customModelName() { return "custom"; }

        @Override protected String catImageUrl() { return PICTURE; }

        @Override protected List<StreamingMode> streamingModes() { return List.of(StreamingMode.values()); }

        @Override protected boolean supportsSingleImageInputAsBase64EncodedString() { return false; }

        @Override protected boolean supportsSingleImageInputAsPublicURL() { return false; }
    }

    static final class ChatListener extends AbstractChatModelListenerIT {
        @Override protected ChatModel createModel(ChatModelListener listener) {
            return new HoneChatModel(MODEL, LISTENED).withListeners(listener);
        }

        @Override protected ChatModel createFailingModel(ChatModelListener listener) {
            return new HoneChatModel(MODEL, REFUSED).withListeners(listener);
        }

        @Override protected String modelName() { return LISTENED.modelName(); }

        @Override protected Class<? extends Exception> expectedExceptionClass() { return UnsupportedFeatureException.class; }
    }

    static final class StreamingListener extends AbstractStreamingChatModelListenerIT {
        @Override protected StreamingChatModel createModel(ChatModelListener listener) {
            return new HoneStreamingChatModel(MODEL, LISTENED).withListeners(listener);
        }

        @Override protected StreamingChatModel createFailingModel(ChatModelListener listener) {
            return new HoneStreamingChatModel(MODEL, REFUSED).withListeners(listener);
        }

        @Override protected String modelName() { return LISTENED.modelName(); }

        @Override protected Class<? extends Exception> expectedExceptionClass() { return UnsupportedFeatureException.class; }
    }
}
