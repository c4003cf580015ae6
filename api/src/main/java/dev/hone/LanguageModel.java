package dev.hone;

import module java.base;
import dev.hone.rollout.chat.LocalModel;

/** A {@link LocalModel} under a name of this package, for the fields and parameters of a program. */
public final class LanguageModel extends LocalModel {
    LanguageModel(LocalModel model) { super(model); }

    /** Opens a folder, a GGUF file or a name on the hub, like {@link Hone#open(String)}. */
    public static LanguageModel open(String model) {
        return Hone.open(model, defaults -> {});
    }

    /** Opens a model in a folder or GGUF file. */
    public static LanguageModel open(Path model) { return open(model.toString()); }

    /** Opens the model of a run. */
    public static LanguageModel open(Trained run) { return open(run.model()); }
}
