package dev.hone.pipeline.io;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScorerReading;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.ModelText;
import dev.hone.runtime.classify.ScorerArithmetic;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.EngineStart;
import dev.hone.tensor.Gpu;
import dev.hone.text.data.ImageOptions;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.ModelSettings;

/** A model with its tokenizer and, if there is one, its chat template. */
public record LoadedModel<M extends Model>(M model, ModelText text) implements AutoCloseable {
    /**
     * Checks everything that is fast before it reads the weights. The template is a built-in name, a file, {@code
     * none}, or empty for the model's own. {@code notes} receives messages, such as the number type.
     *
     * @param variables of the template, as the setting {@code chat_template_kwargs} has them
     */
    public static LoadedModel<Decoder> open(ModelSettings settings, WeightSettings weights, String chatTemplate,
            Map<String, String> variables, Consumer<String> notes) {
        return open(settings, () -> ModelText.open(settings.model(), chatTemplate, variables, weights.imageProcessor()),
                notes, () -> weights(settings, weights, notes));
    }

    /** @param input the setting {@code scorer_input} */
    public static LoadedModel<RewardModel> reward(ModelSettings settings, WeightFormat format, String chatTemplate,
            Map<String, String> variables, Map<String, String> input, Consumer<String> notes) {
        return reward(settings, settings.model(), format, chatTemplate, variables, input, notes);
    }

    /** @param weights the model's folder, or the adapter from which it was merged */
    public static LoadedModel<RewardModel> reward(ModelSettings settings, Path weights, WeightFormat format,
            String chatTemplate, Map<String, String> variables, Map<String, String> input, Consumer<String> notes) {
        Path folder = settings.model();
        LoadedModel<RewardModel> loaded = open(settings, () -> ModelText.open(folder, chatTemplate, variables), notes,
                () -> {
                    ScorerReading reading = ScorerReading.of(folder, chatTemplate, input);
                    ScorerArithmetic arithmetic = ScorerArithmetic.of(settings.dtype(), folder, place(settings));
                    arithmetic.choice().notice().ifPresent(notice -> notice.sendTo(notes));
                    return arithmetic.open(weights, format).reading(reading);
                });
        loaded.model.report(loaded.template(), notes);
        return loaded;
    }

    private static <M extends Model> LoadedModel<M> open(ModelSettings settings, Supplier<ModelText> texts,
            Consumer<String> notes, Supplier<M> weights) {
        HubConfig.requireFolder(settings.model());
        HubConfig.read(settings.model()); // its mistakes come before those of the tokenizer
        EngineStart.begin();
        ModelText text = fitting(settings.model(), texts.get(), notes);
        return new LoadedModel<>(weights.get(), text);
    }

    /** Opens only the weights of a language model, for a caller that reads its text side on another thread. */
    public static Decoder weights(ModelSettings settings, WeightSettings weights, Consumer<String> notes) {
        DTypeChoice.of(settings.dtype(), settings.model(), place(settings)).notice()
                .ifPresent(notice -> notice.sendTo(notes));
        return weights.open(settings);
    }

    /** Checks that the model in a folder has a row for each token, and returns the text side. */
    public static ModelText fitting(Path folder, ModelText text, Consumer<String> notes) {
        Decoder.requireFits(text.tokenizer().vocabulary(), HubConfig.read(folder))
                .ifPresent(warning -> Notice.warning("model", warning).sendTo(notes));
        return text;
    }

    /** Starts libtorch. */
    private static Device place(ModelSettings settings) {
        if (settings.threads() > 0) { Engine.threads(settings.threads()); }
        return settings.place();
    }

    /** The options for reading the images of rows for a model. The weights are not read. */
    public static ImageOptions images(Path model, Optional<Path> folder) {
        return HubFolder.processorFiles().stream().map(AdapterFolder.text(model)::resolve).anyMatch(Files::exists)
                || AdapterFolder.isAdapter(model)
                        ? ModelText.open(model, "none").images(ImageOptions.Sources.ANY, folder)
                        : ImageOptions.NONE;
    }

    public Tokenizer tokenizer() { return text.tokenizer(); }

    public Optional<ChatTemplate> template() { return text.template(); }

    public PromptEncoder prompts() { return new PromptEncoder(tokenizer(), template(), positions()); }

    public ExampleEncoder encoder(EncodeOptions options) {
        return model instanceof RewardModel scorer
                ? scorer.encoder(tokenizer(), template(), options)
                : ExampleEncoder.of(tokenizer(), template(), options);
    }

    public int positions() { return model.backbone().longest(); }

    /** Also returns the memory to the driver, because a pipeline can start other processes on the same GPU. */
    @Override public void close() {
        Device device = model.backbone().device();
        model.close();
        Gpu.releaseMemory(device);
    }
}
