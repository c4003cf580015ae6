package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.PairOptions;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Schema;
import dev.hone.text.data.rating.RatingScale;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Truncation;

/** How to read data with labels for completions: pairs, verdicts, rankings and scores. */
@SettingGroup("Labelled data")
public record LabelledSettings(
        @Setting(doc = "Columns by role, such as chosen=better_answer or prompt=context+question; other columns are"
                + " detected. Roles: prompt, system, tools, history, chosen, rejected, margin, reference, completion,"
                + " label, answers, scores, ranks, best, score, prefix, steps, labels, first, second, better, safer,"
                + " first_better, first_safer, first_safe, second_safe.")
        Map<String, String> columns,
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
        @Setting(doc = "Worst and best rating by column, such as stars=1..10, grade=6..1 or is_spam=true..false."
                + " Default: from the column's name and cells.")
        Map<String, String> ratingScale,
        @Setting(value = "0", min = 0, max = 4, doc = "Further pairs per training row of a reward model. The loser has a"
                + " changed detail in its prompt, omits a sentence, or echoes the prompt. A row with such a pair gets"
                + " none from similar_prompt_pairs.")
        double detailPairs) {
    private static final String SEPARATOR = "\\n";

    public LabelledSettings {
        columns = Map.copyOf(columns);
        ratingScale = Collections.unmodifiableMap(new TreeMap<>(ratingScale));
        Checks checks = RatingScale.require(ratingScale, requireRoles(columns, new Checks()));
        checks.require(!stepSeparator.isEmpty(), "step_separator", stepSeparator, "some text",
                "The separator's last token carries the label of a step.").done();
    }

    /** Adds the checks of the setting {@code columns}. */
    static Checks requireRoles(Map<String, String> columns, Checks checks) {
        new TreeMap<>(columns).forEach((part, column) -> checks
                .require(Columns.PARTS.contains(part), "columns", part + "=" + column,
                        "a role before the =, one of " + String.join(", ", new TreeSet<>(Columns.PARTS)))
                .require(!column.isEmpty(), "columns", part + "=", "a column name after the ="));
        return checks;
    }

    /** The defaults: detected columns, pairs of the best and any other completion, no skipped rows. */
    public static LabelledSettings defaults() { return ConfigReader.record(LabelledSettings.class, Map.of()); }

    /** The step separator with line breaks and tabs. */
    public String separator() { return stepSeparator.replace("\\n", "\n").replace("\\t", "\t"); }

    /** Options for choosing pairs from scored lists. */
    public PairOptions pairOptions() { return new PairOptions(pairChoice, pairSeed, lengthPenalty, marginScale); }

    /**
     * Options for encoding samples. If dialogues were detected in the texts, as in HH-RLHF, rows that are too long are
     * skipped and counted, because the data was not written for this model.
     *
     * @param skip whether to skip rows that are too long in any case
     * @param asked the dialogue format in the settings
     * @param schema the detected schema
     */
    public EncodeOptions options(int maxLength, boolean skip, DialogueFormat asked, Schema schema) {
        boolean found = asked == DialogueFormat.AUTO && schema.dialogues() != DialogueFormat.NONE;
        return EncodeOptions.of(maxLength).withSkipLongRows(skip || skipLongRows || found)
                .withStepSeparator(separator());
    }

    /** Options for reading the files, with the columns of both records. */
    public ReadOptions readOptions(DataSettings data, DataKind kind) {
        boolean prompts = kind == DataKind.PROMPTS;
        if (prompts && columns.isEmpty()) { return data.promptOptions(); }
        if (!prompts) { data.requirePartners(); }
        Map<String, String> parts = new TreeMap<>(columns);
        String system = parts.getOrDefault("system", "");
        parts.remove("system");
        if (!data.promptField().isEmpty()) { parts.putIfAbsent("prompt", data.promptField()); }
        if (!data.completionField().isEmpty()) { parts.putIfAbsent("completion", data.completionField()); }
        if (!data.datasetTextField().isEmpty()) { parts.putIfAbsent("completion", data.datasetTextField()); }
        return new ReadOptions(Columns.ofParts(parts).withSystem(system).withScales(ratingScale), data.dialogueFormat(),
                data.skipBadRows(), kind);
    }

    /**
     * Refuses settings that have no effect for a kind of data, instead of ignoring them.
     *
     * @throws dev.hone.config.ConfigException with all such settings
     */
    public void requireFor(DataKind kind, DataSettings data) {
        Checks checks = new Checks();
        if (kind == DataKind.DEMONSTRATIONS) {
            checks.require(columns.isEmpty(), "columns", columns, "nothing, for demonstrations",
                    "For demonstrations, name the columns with dataset_text_field, messages_field, or prompt_field"
                            + " and completion_field.")
                    .require(ratingScale.isEmpty(), "rating_scale", ratingScale, "nothing, for demonstrations",
                            "Give the column a role too, with --columns score=NAME or label=NAME.")
                    .require(!skipLongRows, "skip_long_rows", true, "false, for demonstrations",
                            "Demonstrations that are too long are truncated.");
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
                        "Name the columns of this data with the setting columns.")
                .require(data.promptField().isEmpty()
                        || !columns.containsKey("prompt") && !columns.containsKey("completion"), "prompt_field",
                        data.promptField(), "no value if --columns names prompt or completion",
                        "Name each column in only one setting.");
    }
}
