package dev.hone.pipeline.score;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.HubConfig;
import dev.hone.model.head.ScorerReading;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.encode.LossMode;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;

/** The texts to score, and which of their tokens. */
@SettingGroup("Scoring")
public record ScoreSettings(
        @Setting(names = Setting.Names.DATASET, required = true, doc = "Files, folders or globs: .jsonl, .json,"
                + " .csv, .parquet, also compressed as .gz or .zst. Rows are prompts with completions, conversations or"
                + " texts; for a reward model also pairs.")
        List<String> data,
        @Setting(doc = "File for the results. Default: standard output, which gets a table if it is a terminal.")
        Optional<Path> out,
        @Setting(value = "auto", doc = "Tokens to score; auto = completions of prompts, replies in"
                + " conversations, and complete texts.")
        Scored score,
        @Setting(doc = "Column with complete texts; empty = detected.")
        String datasetTextField,
        @Setting(doc = "Column with conversations (lists of messages); empty = detected.")
        String messagesField,
        @Setting(doc = "Column with prompts; empty = detected.")
        String promptField,
        @Setting(doc = "Column with completions; empty = detected.")
        String completionField,
        @Setting(doc = DataSettings.COLUMNS)
        Map<String, String> columns,
        @Setting(doc = DataSettings.SCALES)
        Map<String, String> ratingScale,
        @Setting(doc = DataSettings.MEANINGS)
        Map<String, String> meanings,
        @Setting(doc = DataSettings.IGNORED)
        List<String> ignoreColumns,
        @Setting(value = "auto", doc = "Markers of the turns inside a text column: hh (\\n\\nHuman: …), hashes"
                + " (###Human: …), none, or auto to detect them if there is a chat template.")
        DialogueFormat dialogueFormat,
        @Setting(value = "false", doc = "Skip unusable rows and report their number, instead of stopping at the"
                + " first one.")
        boolean skipBadRows,
        @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain text;"
                + " empty = the model's template.")
        String chatTemplate,
        @Setting(doc = "Variables of the chat template, such as enable_thinking=false. A column with the same"
                + " name overrides them.")
        Map<String, String> chatTemplateKwargs,
        @Setting(doc = ScorerReading.DOC)
        Map<String, String> scorerInput,
        @Setting(value = "0", min = 0, doc = "Maximum length of a row in tokens; 0 = the model's maximum."
                + " Longer rows are truncated at the end, and the output marks them.")
        int maxLength,
        @Setting(value = "4096", min = 1, doc = "Tokens per forward pass. Changes memory and speed, not the"
                + " result.")
        int microbatchTokens) {
    /** The scored tokens of a row. */
    enum Scored {
        AUTO, ALL, COMPLETION, REPLIES
    }

    public ScoreSettings {
        ScorerReading.check(scorerInput, DataSettings.requireMapping(columns, ratingScale, meanings))
                .require(maxLength != 1, "max_length", maxLength, "0, or at least 2",
                        "The first token of a row is not predicted.")
                .require(promptField.isEmpty() == completionField.isEmpty(),
                        promptField.isEmpty() ? "prompt_field" : "completion_field", "empty",
                        "a column, because the other one is set", "Set both columns or neither.")
                .done();
    }

    public ReadOptions readOptions() { return asData().readOptions(); }

    /** The settings for reading the rows. */
    public DataSettings asData() {
        Map<String, Object> values = ConfigWriter.toMap(this);
        values.keySet().retainAll(DataSettings.READING);
        return ConfigReader.record(DataSettings.class, values);
    }

    /** Markers inside texts are detected only if the model has a template to render the turns. */
    public ScoreSettings of(ModelSettings files) {
        HubConfig.requireFolder(files.model());
        boolean template = chatTemplate.isEmpty()
                ? ChatTemplate.ofModelFolder(files.text()).isPresent()
                : !chatTemplate.equals("none");
        return dialogueFormat != DialogueFormat.AUTO || template
                ? this
                : new ScoreSettings(data, out, score, datasetTextField, messagesField, promptField, completionField,
                        columns, ratingScale, meanings, ignoreColumns,
                        DialogueFormat.NONE, skipBadRows, chatTemplate, chatTemplateKwargs, scorerInput, maxLength,
                        microbatchTokens);
    }

    /** A reward model reads complete rows, so the choice of tokens does not apply. */
    public void requireForReward() {
        new Checks().require(score == Scored.AUTO, "score", score, "no value for a reward model or a classifier",
                "They score complete answers.").done();
    }

    public void requireForLogProbs() {
        new Checks().require(scorerInput.isEmpty(), "scorer_input", scorerInput, "no value for a language model",
                "It applies to reward models and classifiers.").done();
    }

    public LossMode lossMode(Dataset dataset) {
        return switch (score) {
            case AUTO -> LossMode.defaultFor(dataset);
            case ALL -> LossMode.ALL;
            case COMPLETION -> LossMode.COMPLETION_ONLY;
            case REPLIES -> LossMode.ASSISTANT_ONLY;
        };
    }

    public int window(int positions) { return maxLength == 0 ? Math.max(2, positions) : maxLength; }
}
