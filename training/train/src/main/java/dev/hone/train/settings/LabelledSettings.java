package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.PairOptions;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Truncation;

/** How to read data with labels for completions: pairs, verdicts, rankings and scores. */
@SettingGroup("Labelled data")
public record LabelledSettings(

        @Setting(value = "false", doc = "Skip and count rows that exceed max_length even with a shortened prompt,"
                + " instead of stopping. Completions are never truncated.")
        boolean skipLongRows,
        @Setting(value = "max_random", doc = "Pair from a scored list: random = any two, max_min = best and worst,"
                + " max_max = the best two, max_random = the best and any other.")
        PairOptions.Choice pairChoice,
        @Setting(value = "42", doc = "Seed of the random choice of pairs, and of spoiled_pairs.")
        long pairSeed,
        @Setting(value = "0", doc = "Subtracted from a completion's score per character.")
        double lengthPenalty,
        @Setting(value = "1", doc = "Margin of a pair from a scored list, per unit of score difference.")
        double marginScale,
        @Setting(value = "\\n", doc = "Text after each step of a solution; its last token carries the label."
                + " \\n is a line break, \\t a tab.")
        String stepSeparator,
        @Setting(value = "0", min = 0, max = 4, doc = "Pairs to add per training row, such as 0.5. Each prefers the best"
                + " answer to a spoiled copy: with a repeated or a foreign sentence, cut short, or of another prompt.")
        double spoiledPairs,
        @Setting(value = "0", min = 0, max = 1, doc = "Further pairs per training row, such as 0.3. Each prefers the"
                + " best answer to that of the most similar prompt, which teaches the details of a prompt.")
        double similarPromptPairs,

        @Setting(value = "0", min = 0, max = 4, doc = "Further pairs per training row of a reward model. The loser has a"
                + " changed detail in its prompt, omits a sentence, or echoes the prompt. A row with such a pair gets"
                + " none from similar_prompt_pairs.")
        double detailPairs) {
    private static final String SEPARATOR = "\\n";

    public LabelledSettings {
        new Checks().require(!stepSeparator.isEmpty(), "step_separator", stepSeparator, "some text",
                "The separator's last token carries the label of a step.").done();
    }

    /** The defaults: pairs of the best and any other completion, no skipped rows. */
    public static LabelledSettings defaults() { return ConfigReader.record(LabelledSettings.class, Map.of()); }

    /** The step separator with line breaks and tabs. */
    public String separator() { return stepSeparator.replace("\\n", "\n").replace("\\t", "\t"); }

    /** Options for choosing pairs from scored lists. */
    public PairOptions pairOptions() { return new PairOptions(pairChoice, pairSeed, lengthPenalty, marginScale); }

    /**
     * Options for encoding samples.
     *
     * @param skip whether to skip rows that are too long in any case
     */
    public EncodeOptions options(int maxLength, boolean skip) {
        return EncodeOptions.of(maxLength).withSkipLongRows(skip || skipLongRows).withStepSeparator(separator());
    }

    /**
     * Refuses settings that have no effect for a kind of data, instead of ignoring them.
     *
     * @throws dev.hone.config.ConfigException with all such settings
     */
    public void requireFor(DataKind kind, DataSettings data) {
        Checks checks = new Checks();
        if (kind == DataKind.DEMONSTRATIONS) {
            checks.require(!skipLongRows, "skip_long_rows", true, "false, for demonstrations",
                    "Set max_length to truncate long demonstrations.");
        } else {
            requireLabelled(kind, data, checks);
        }
        boolean pairs = kind == DataKind.PREFERENCES;
        LabelledSettings usual = defaults();
        checks.require(pairs || pairChoice == usual.pairChoice, "pair_choice", pairChoice,
                "nothing, for " + kind.title())
                .require(pairs || spoiledPairs + similarPromptPairs + detailPairs > 0 || pairSeed == usual.pairSeed,
                        "pair_seed", pairSeed, "nothing, for " + kind.title())
                .require(pairs || kind == DataKind.RANKED || spoiledPairs == 0, "spoiled_pairs", spoiledPairs,
                        "0, for " + kind.title(),
                        "It applies to methods on pairs and rankings, such as dpo and reward.")
                .require(pairs || kind == DataKind.RANKED || similarPromptPairs == 0, "similar_prompt_pairs",
                        similarPromptPairs, "0, for " + kind.title(), "It applies to methods on pairs and rankings.")
                .require(pairs || kind == DataKind.RANKED || detailPairs == 0, "detail_pairs",
                        detailPairs, "0, for " + kind.title(), "It applies to reward models on pairs.")
                .require(pairs || lengthPenalty == 0, "length_penalty", lengthPenalty, "0, for " + kind.title())
                .require(pairs || marginScale == 1, "margin_scale", marginScale, "1, for " + kind.title())
                .require(kind == DataKind.STEPS || stepSeparator.equals(SEPARATOR), "step_separator", stepSeparator,
                        "nothing, for " + kind.title())
                .done();
    }

    private void requireLabelled(DataKind kind, DataSettings data, Checks checks) {
        String answers = "The loss for " + kind.title() + " always covers the whole completion.";
        checks.require(!data.hasStreams(), "data", data.data(), "rows, for " + kind.title(),
                "Only hone sft reads binidx files and streams.")
                .require(!data.packing(), "packing", true, "false, for " + kind.title(),
                        "Rows of labelled data are never padded; there is nothing to pack.")
                .require(data.truncationMode() == Truncation.KEEP_START, "truncation_mode", data.truncationMode(),
                        "nothing, for " + kind.title(), "A prompt that is too long is truncated at its start;"
                                + " completions are never truncated.")
                .require(data.completionOnlyLoss().isEmpty(), "completion_only_loss", data.completionOnlyLoss(),
                        "nothing", answers)
                .require(data.assistantOnlyLoss().isEmpty(), "assistant_only_loss", data.assistantOnlyLoss(), "nothing",
                        answers)
                .require(data.properties().isEmpty() || kind == DataKind.PROMPTS, "properties", data.properties(),
                        "nothing, for " + kind.title(), "All completions of a row share one prompt.")
                .require(data.messagesField().isEmpty() || kind == DataKind.PROMPTS, "messages_field",
                        data.messagesField(),
                        "nothing, for " + kind.title(), "Name the columns of this data with the setting columns.")
                .require(data.datasetTextField().isEmpty() || kind == DataKind.GRADED || kind == DataKind.PROMPTS,
                        "dataset_text_field",
                        data.datasetTextField(), "nothing, for " + kind.title(),
                        "Name the columns of this data with the setting columns.");
    }
}
