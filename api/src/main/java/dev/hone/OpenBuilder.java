package dev.hone;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Log;
import dev.hone.model.ModelException;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.reward.judge.TextClassifier;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.tensor.Engine;
import dev.hone.train.settings.ModelSettings;

/** How to open a model: {@code Hone.open(tuned, with -> with.device("cpu").threads(4).quantisation("int8"))}. */
public final class OpenBuilder implements CommonOptions.Model<OpenBuilder> {
    private final Map<String, Object> values = new LinkedHashMap<>();

    @SettingGroup("Weights")
    record Weights(
            @Setting(value = "auto", doc = "Format of the layers' weights.")
            WeightFormat quantisation) {}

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

    LanguageModel languageModel() {
        return open((files, format) -> {
            if (!TextClassifier.classes(files.model()).isEmpty()) {
                throw new ModelException("the model in " + files.model()
                        + " scores texts, expected one that writes text: open it with Hone.classifier");
            }
            return new LanguageModel(LocalModel.open(files.model(),
                    () -> Models.decoder(files.model(), files.computed(), files.place(), format), "",
                    Integer.MAX_VALUE));
        });
    }

    Classifier classifier() {
        return open((files, format) -> {
            new Checks().require(format == WeightFormat.AUTO, "quantisation", format, "auto",
                    "A classifier opens with the weights of its training.").done();
            return new Classifier(new TextClassifier(files.model(), files.computed(), files.place()));
        });
    }

    private <M> M open(BiFunction<ModelSettings, WeightFormat, M> opener) {
        return BuilderNames.in(getClass(), () -> {
            Config config = Models.names(Log.NOTICES)
                    .resolve(ConfigReader.of(List.of(ModelSettings.class, Weights.class)).bind(values, "Java program"));
            ModelSettings files = config.get(ModelSettings.class);
            if (files.threads() > 0) { Engine.threads(files.threads()); }
            return opener.apply(files, config.get(Weights.class).quantisation());
        });
    }
}
