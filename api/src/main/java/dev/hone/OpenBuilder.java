package dev.hone;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.hub.WeightFormat;
import dev.hone.runtime.ModelLoader;
import dev.hone.tensor.EngineStart;
import dev.hone.train.settings.ModelSettings;

/** How to open a model: {@code Hone.open(tuned, with -> with.device("cpu").threads(4).quantisation("int8"))}. */
public final class OpenBuilder implements CommonOptions.Model<OpenBuilder> {
    private final Map<String, Object> values = new LinkedHashMap<>();
    private UnaryOperator<ModelLoader> picks = UnaryOperator.identity();

    @SettingGroup("Inference")
    record Inference(
            @Setting(value = "auto", doc = "Format of the layers' weights.")
            WeightFormat quantisation,
            @Setting(min = 1, doc = "Number of requests that may wait for a language model. Default: no limit.")
            Optional<Integer> maxWaiting,
            @Setting(value = "true", doc = "Propose tokens from the prompt and from earlier answers.")
            boolean drafts) {}

    OpenBuilder(String model, Consumer<OpenBuilder> settings) {
        values.put("model", model);
        settings.accept(this);
    }

    @Override public OpenBuilder with(String key, Object value) {
        values.put(key, Values.present("the value of " + key, value));
        return this;
    }

    /** The format of the weights. Default: as in training for a QLoRA adapter, and as stored for a GGUF file. */
    public OpenBuilder quantisation(WeightFormat format) { return with("quantisation", format); }

    /** The format of the weights by its name: auto, none, nf4, int8 or stored. */
    public OpenBuilder quantisation(String format) { return with("quantisation", format); }

    /**
     * The number of requests that may wait for a language model. Further ones get a
     * {@link dev.hone.rollout.QueueFullException}. Default: no limit.
     */
    public OpenBuilder maxWaiting(int requests) { return with("max_waiting", requests); }

    /**
     * Whether a language model proposes tokens from the prompt and from earlier answers, and checks them in one pass.
     * It changes only the speed. Default: true.
     */
    public OpenBuilder drafts(boolean on) { return with("drafts", on); }

    /** Lets a reward model pick each answer from several candidates; see {@link ModelLoader#bestOf}. */
    public OpenBuilder bestOf(int candidates, String rewardModel) {
        picks = loader -> loader.bestOf(candidates, rewardModel);
        return this;
    }

    LanguageModel languageModel() { return open(loader -> new LanguageModel(loader.languageModel())); }

    Classifier classifier() { return open(loader -> new Classifier(loader.textClassifier())); }

    private <M> M open(Function<ModelLoader, M> opener) {
        EngineStart.begin();
        return BuilderNames.in(getClass(), () -> {
            Config config = ConfigReader.of(List.of(ModelSettings.class, Inference.class))
                    .bind(values, "Java program");
            ModelSettings files = config.get(ModelSettings.class);
            Inference inference = config.get(Inference.class);
            return opener.apply(picks.apply(ModelLoader.of(files.model())).dtype(files.dtype()).device(files.device())
                    .threads(files.threads()).quantisation(inference.quantisation())
                    .drafts(inference.drafts())
                    .maxWaiting(inference.maxWaiting().orElse(Integer.MAX_VALUE)));
        });
    }
}
