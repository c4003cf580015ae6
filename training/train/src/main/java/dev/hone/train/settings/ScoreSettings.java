package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.head.Pooling;

/** The score head of a reward model. */
@SettingGroup("Score head")
public record ScoreSettings(
        @Setting(doc = "Hidden state that is scored: last token, first token or mean of all tokens. Default:"
                + " the saved model's setting, otherwise last for decoders and first for encoders.")
        Optional<Pooling> pooling,
        @Setting(value = "false", doc = "Store the mean and standard deviation of the training scores in the"
                + " model. hone score then prints normalised scores.")
        boolean normaliseScores,
        @Setting(value = "false", doc = "Learn one embedding that is added to prompt tokens and one for"
                + " completion tokens. Other programs ignore these embeddings.")
        boolean roleEmbeddings) {}
