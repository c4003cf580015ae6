package dev.hone.train.settings;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.RowList;
import dev.hone.model.family.Families;
import dev.hone.rollout.ModelText;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.ImageOptions;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.ReplyProperties;
import dev.hone.text.data.rating.Meanings;
import dev.hone.text.data.rating.RatingScale;
import dev.hone.text.encode.PromptDefaults;
import dev.hone.text.encode.Truncation;
import dev.hone.text.template.ChatTemplate;

/** The training and evaluation data and how they are read. */
@SettingGroup("Data")
public record DataSettings(
        @Setting(names = Setting.Names.DATASET, required = true, aliases = {
                "dataset_name",
                "dataset"}, doc = "Files, folders or globs: .jsonl, .json, .csv, .xlsx, .parquet; text files also as .gz"
                        + " or .zst. Options select the rows of an epoch: (share=0.2), (size=1000), (weight=2),"
                        + " (priority=COLUMN). (encoding=gbk) reads text that is not UTF-8.")
        List<String> data,
        @Setting(names = Setting.Names.DATASET, doc = "Files for evaluation; empty = eval_split of the data.")
        List<String> evalData,
        @Setting(value = "0", min = 0, doc = "Number of rows to hold out for evaluation; below 1, a share. They are drawn"
                + " from all files.")
        double evalSplit,
        @Setting(doc = "Column with complete texts; empty = detected.")
        String datasetTextField,
        @Setting(doc = "Column with lists of messages; empty = detected.")
        String messagesField,
        @Setting(doc = "Column with prompts; empty = detected.")
        String promptField,
        @Setting(doc = "Column with completions, or with the expected answers of prompts; empty = detected.")
        String completionField,
        @Setting(doc = DataSettings.COLUMNS)
        Map<String, String> columns,
        @Setting(doc = DataSettings.SCALES)
        Map<String, String> ratingScale,
        @Setting(doc = DataSettings.MEANINGS)
        Map<String, String> meanings,
        @Setting(doc = DataSettings.IGNORED)
        List<String> ignoreColumns,
        @Setting(value = "0", min = 0, doc = "Use the first tokens of each text as the prompt, which the model"
                + " continues; 0 = whole prompts.")
        int promptTokens,
        @Setting(value = "auto", doc = "Turn markers in a text column: hh (\\n\\nHuman: …), hashes (###Human: …), none,"
                + " or auto to detect them if there is a chat template.")
        DialogueFormat dialogueFormat,
        @Setting(value = "false", doc = "Skip and count unusable rows instead of stopping.")
        boolean skipBadRows,
        @Setting(files = true, aliases = "chat_template_path", doc = "Chat template: a built-in name, a .jinja"
                + " file, or none for plain text; empty = the model's template.")
        String chatTemplate,
        @Setting(doc = "Variables of the chat template, such as enable_thinking=false. A column with the same"
                + " name overrides them.")
        Map<String, String> chatTemplateKwargs,
        @Setting(textFile = true, doc = "System message for dialogues and prompts that have none: a text, or a .txt or .md file.")
        String systemPrompt,
        @Setting(min = 2, aliases = "max_seq_length", doc = "Maximum tokens per row; longer rows are truncated. Default:"
                + " whole rows, up to the model's context; 1024 for streams.")
        Optional<Integer> maxLength,
        @Setting(value = "keep_start", doc = "Part of a long row to keep.")
        Truncation truncationMode,
        @Setting(doc = "Compute the loss only on the last reply. Default: true for prompt-completion data.")
        Optional<Boolean> completionOnlyLoss,
        @Setting(doc = "Compute the loss only on assistant messages. Default: true for dialogues.")
        Optional<Boolean> assistantOnlyLoss,
        @Setting(value = "false", doc = "Pack several rows into one sequence of max_length tokens. Attention"
                + " does not cross row boundaries.")
        boolean packing,
        @Setting(value = "bfd", needs = "packing true", doc = "bfd = best fit, truncating long rows; bfd_split = best"
                + " fit, splitting long rows; wrapped = concatenate all rows and cut every max_length tokens.")
        dev.hone.text.encode.Packing packingStrategy,
        @Setting(value = "true", doc = "Shuffle the rows in each epoch.")
        boolean shuffleDataset,
        @Setting(doc = "Columns, message fields or labels to write before each reply, such as quality, so that you can"
                + " request them when generating. length is computed from the reply.")
        List<String> properties,
        @Setting(value = "0.5", min = 0, below = 1, needs = "properties", doc = "Probability of leaving out a"
                + " property.")
        double propertyDropout,
        @Setting(needs = "IMAGES", doc = "Folder in which the relative paths of images begin; empty = the folder of"
                + " the data file.")
        Optional<Path> imageFolder,
        @Setting(value = "any", doc = "Images that rows may have, for a model that sees: any = files, web addresses and"
                + " embedded data, but rows from the hub get only their own files and public hosts; trusted = without this"
                + " limit; embedded = only data in the rows; none = columns with images are not used.")
        ImageOptions.Sources imageSources,
        @Setting(doc = "Other values for the model's image processor, such as do_image_splitting=false or"
                + " max_pixels=200704. They are saved with the model.")
        Map<String, String> imageProcessor,
        @Setting(doc = "Columns with the images of a row, for a model that sees; empty = detected.")
        List<String> imageField) {
    public static final String COLUMNS = "Columns by role, such as chosen=better_answer or prompt=context+question;"
            + " other columns are detected. docs/data.md lists the roles.";
    public static final String SCALES = "Worst and best rating by column, such as stars=1..10, grade=6..1 or"
            + " is_spam=true..false. Default: from the column's name and cells.";
    public static final String MEANINGS = "What the values of a judgement or a status mean, as COLUMN:VALUE=MEANING, such as"
            + " winner:A++=first. A meaning is first, second, none, good, bad, safe, unsafe, kept, dropped or a number.";
    public static final String IGNORED = "Columns that get no role, even if they look like a judgement, a status or the id"
            + " of a conversation.";
    /** The keys that say how files are read. Other commands have them too. */
    public static final Set<String> READING = Set.of("data", "dataset_text_field", "messages_field", "prompt_field",
            "completion_field", "columns", "rating_scale", "meanings", "ignore_columns", "dialogue_format",
            "skip_bad_rows");
    /** The keys that correct the mapping. A resumed run keeps them without their flags. */
    public static final List<String> MAPPING = List.of("columns", "rating_scale", "meanings", "ignore_columns");
    /** The tokens of a row if neither max_length nor the data gives them. */
    public static final int USUAL_LENGTH = 1024;

    public DataSettings {
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        ratingScale = Collections.unmodifiableMap(new TreeMap<>(ratingScale));
        meanings = Collections.unmodifiableMap(new TreeMap<>(meanings));
        requireMapping(columns, ratingScale, meanings)
                .require(promptField.isEmpty() || !columns.containsKey("prompt") && !columns.containsKey("completion"),
                        "prompt_field", promptField, "no value if --columns names prompt or completion",
                        "Name each column in only one setting.")
                .require(evalData.isEmpty() || evalSplit == 0, "eval_split", evalSplit + " together with eval_data",
                        "0",
                        "Give eval_data or eval_split, not both.")
                .require(evalSplit < 1 || evalSplit == Math.rint(evalSplit), "eval_split", evalSplit,
                        "a share below 1, or a whole number of rows")
                .done();
        DataPart.all("data", data);
        DataPart.all("eval_data", evalData);
    }

    /** The checks of the settings {@code columns}, {@code rating_scale} and {@code meanings}. */
    public static Checks requireMapping(Map<String, String> columns, Map<String, String> scales,
            Map<String, String> meanings) {
        Checks checks = new Checks();
        new TreeMap<>(columns).forEach((part, column) -> checks
                .require(Columns.PARTS.contains(part), "columns", part + "=" + column,
                        "a role before the =, one of " + String.join(", ", new TreeSet<>(Columns.PARTS)))
                .require(!column.isEmpty(), "columns", part + "=", "a column name after the ="));
        return Meanings.require(meanings, RatingScale.require(scales, checks));
    }

    /** The most tokens of a row for a model. */
    public int window(Path model) {
        return Families.window(model, maxLength.orElseGet(() -> Math.max(USUAL_LENGTH, Families.positions(model))));
    }

    /** The training data sets with their options for an epoch. */
    public List<DataPart> parts() { return DataPart.all("data", data); }

    /** The evaluation data sets with their options. They are sampled once. */
    public List<DataPart> evalParts() { return DataPart.all("eval_data", evalData); }

    /** Files, folders and globs of the training data, without options other than their encoding. */
    public List<String> inputs() { return parts().stream().map(DataPart::input).toList(); }

    public List<String> evalInputs() { return evalParts().stream().map(DataPart::input).toList(); }

    /** Whether a data set is a running sequence of tokens, which only demonstrations can be. */
    public boolean hasStreams() {
        return Stream.of(parts(), evalParts()).flatMap(List::stream).anyMatch(DataPart::isStream);
    }

    /** Checks that prompt and completion columns are named together. */
    private void requirePartners() {
        new Checks().require(promptField.isEmpty() == completionField.isEmpty(),
                promptField.isEmpty() ? "prompt_field" : "completion_field", "empty",
                "a column, because the other one is set", "Name both columns or neither.").done();
    }

    /** Disables the detection of turns inside texts if there is no chat template to format them. */
    public static ReadOptions marked(ReadOptions options, Optional<ChatTemplate> template) {
        return options.dialogueFormat() == DialogueFormat.AUTO && template.isEmpty()
                ? options.withDialogueFormat(DialogueFormat.NONE)
                : options;
    }

    /** Opens the tokenizer, the chat template and the image processor of a model, with the changes in these settings. */
    public ModelText text(Path model) {
        return ModelText.open(model, chatTemplate, chatTemplateKwargs, imageProcessor);
    }

    /** Adapts options for reading to a model's chat template and to its ability to see. */
    public ReadOptions forModel(ReadOptions options, ModelText text) {
        return marked(options, text.template())
                .withImages(text.images(imageSources, imageFolder).withColumns(imageField));
    }

    /** Additional columns to read: properties and priorities. */
    public List<String> fields() {
        return Stream.concat(properties.stream(), Stream.of(parts(), evalParts()).flatMap(List::stream)
                .map(DataPart::priority).filter(column -> !column.isEmpty())).distinct().toList();
    }

    /**
     * Adds the system prompt and the properties to samples.
     *
     * @param template formats the messages
     */
    public Dataset withInstructions(Dataset given, Optional<ChatTemplate> template) {
        Dataset samples = systemPrompt.isEmpty() ? given : withSystem(given, template);
        if (properties.isEmpty()) { return samples; }
        new Checks().require(template.isPresent(), "properties", properties, "no value without a chat template",
                "Choose one with chat_template.").done();
        return new ReplyProperties(properties, propertyDropout, ReplyProperties.apart(template.get())).of(samples);
    }

    private Dataset withSystem(Dataset given, Optional<ChatTemplate> template) {
        new Checks().require(template.isPresent(), "system_prompt", systemPrompt, "no value without a chat template",
                "Choose one with chat_template.").done();

        return given.with(RowList.map(given.samples(), sample -> sample.prompt() instanceof Passage.Dialogue prompt
                ? sample.withPrompt(PromptDefaults.withSystem(prompt, systemPrompt))
                : sample));
    }

    /** Options for reading demonstrations. */
    public ReadOptions readOptions() { return readOptions(DataKind.DEMONSTRATIONS); }

    /** Options for reading prompts. All other columns remain available to rewards by their names. */
    public ReadOptions promptOptions() { return readOptions(DataKind.PROMPTS); }

    public ReadOptions readOptions(DataKind kind) {
        if (kind != DataKind.PROMPTS) { requirePartners(); }
        Columns named = switch (kind) {
            case DEMONSTRATIONS -> Columns.of(datasetTextField, messagesField, promptField, completionField, columns);
            case PROMPTS ->
                Columns.of("", "", first(promptField, messagesField, datasetTextField), completionField, columns)
                        .asParts();
            default -> Columns.of("", "", promptField, first(completionField, datasetTextField), columns).asParts();
        };
        return new ReadOptions(named.withScales(ratingScale).withMeanings(meanings).ignoring(ignoreColumns),
                dialogueFormat, skipBadRows, kind);
    }

    private static String first(String... names) {
        return Stream.of(names).filter(name -> !name.isEmpty()).findFirst().orElse("");
    }

    /** The same settings with another column for completions. */
    public DataSettings withCompletionField(String column) { return with(data, column); }

    /** The same settings for other files. */
    public DataSettings with(List<String> files) { return with(files, completionField); }

    private DataSettings with(List<String> files, String completionField) {
        return new DataSettings(files, evalData, evalSplit, datasetTextField, messagesField, promptField,
                completionField, columns, ratingScale, meanings, ignoreColumns, promptTokens, dialogueFormat,
                skipBadRows, chatTemplate, chatTemplateKwargs, systemPrompt, maxLength, truncationMode,
                completionOnlyLoss, assistantOnlyLoss, packing, packingStrategy, shuffleDataset, properties,
                propertyDropout, imageFolder, imageSources, imageProcessor, imageField);
    }

    /**
     * Settings for demonstrations in other files. They are read as in {@code hone sft}, with the same chat template and
     * maximum length.
     */
    public DataSettings demonstrations(List<String> files) {
        return new DataSettings(files, List.of(), 0, "", "", "", "", Map.of(), Map.of(), Map.of(), ignoreColumns, 0,
                dialogueFormat, skipBadRows, chatTemplate, chatTemplateKwargs, systemPrompt, maxLength,
                Truncation.KEEP_START, Optional.empty(), Optional.empty(), false, packingStrategy, shuffleDataset,
                List.of(), 0,
                imageFolder, imageSources, imageProcessor, List.of());
    }
}
