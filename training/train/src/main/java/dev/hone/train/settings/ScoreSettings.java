package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Internal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.head.Pooling;
import dev.hone.model.head.ScorerReading;
import dev.hone.text.encode.ScorerInput;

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
        boolean roleEmbeddings,
        @Setting(value = "none", doc = "Classifiers on an encoder: first = fit the head on the frozen encoder, then tune"
                + " both; only = take no steps, and cross-validate the head.")
        HeadFit headFit,
        @Setting(above = 0, below = 1, doc = "Classifiers: decline unsure texts, so that the others have this accuracy,"
                + " such as 0.95.")
        Optional<Double> targetAccuracy,
        @Setting(value = "0.95", min = 0.5, below = 1, needs = "target_accuracy", doc = "Probability with which"
                + " target_accuracy holds on new texts.")
        double targetConfidence,
        @Setting(min = 0, max = 1, doc = "Classifiers: decline texts below this confidence, without a promise. 0 = a FAQ"
                + " declines no text.")
        Optional<Double> declineBelow,
        @Setting(doc = ScorerReading.DOC)
        Map<String, String> scorerInput,
        @Setting(value = "false", doc = "If the tokenizer reads a line break as a blank, as those of most encoders do,"
                + " change it to read a ¶. The saved tokenizer keeps this.")
        boolean markLineBreaks,
        @Setting(value = "1", min = 1, doc = "Rows with the same prompt follow each other in groups of up to this size. A"
                + " step then computes their prompt and their common answers once, but has fewer prompts.")
        int rowsPerPrompt) {
    /** Whether the head of a classifier is fitted on the frozen model. */
    public enum HeadFit {
        NONE, FIRST, ONLY
    }

    public ScoreSettings {
        ScorerReading.check(scorerInput, new Checks())
                .require(!scorerInput.containsKey("pooling"), "scorer_input", scorerInput,
                        "no pooling in a training run",
                        "Use the setting pooling.")
                .require(targetAccuracy.isEmpty() || declineBelow.isEmpty(), "decline_below", declineBelow.orElse(0.0),
                        "no value with target_accuracy", "target_accuracy finds the threshold.")
                .done();
    }

    /** How the scorer of a run reads its input. */
    @Internal
    public static ScorerReading reading(JobSettings settings) {
        Map<String, String> changes = settings.find(ScoreSettings.class).map(ScoreSettings::scorerInput)
                .orElse(Map.of());
        ScorerReading reading = ScorerReading.of(settings.formerAdapter().orElse(settings.model().model()),
                settings.data().chatTemplate(), changes);
        return changes.containsKey(ScorerInput.REASONING) ? reading : reading.ofAnswers();
    }

    /** The size of a run's groups of rows with one prompt; 1 for a method without a score head. */
    @Internal
    public static int rowsPerPrompt(JobSettings settings) {
        return settings.find(ScoreSettings.class).map(score -> score.rowsPerPrompt).orElse(1);
    }

    /** Whether a setting applies only to a classifier. */
    @Internal
    public boolean needsClasses() {
        return headFit != HeadFit.NONE || targetAccuracy.isPresent() || declineBelow.isPresent();
    }
}
