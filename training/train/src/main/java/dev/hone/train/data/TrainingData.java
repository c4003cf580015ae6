package dev.hone.train.data;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.RowList;
import dev.hone.model.family.Families;
import dev.hone.rollout.ModelText;
import dev.hone.text.DataException;
import dev.hone.text.data.AnswerChoice;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Mapping;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.guess.RowCache;
import dev.hone.text.encode.AnswerPrompt;
import dev.hone.text.encode.DataReport;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.LossMode;
import dev.hone.text.encode.Packer;
import dev.hone.text.encode.PromptCheck;
import dev.hone.text.encode.PromptDefaults;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.encode.Truncation;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.spoiled.SpoiledPairs;

/**
 * The encoded data of a run that trains on files.
 *
 * @param kind of training examples
 * @param training examples to train on
 * @param order in which a run reads the examples, if they are not packed
 * @param evaluation held-out examples
 * @param report the output of {@code hone data} for the training examples, with warnings
 * @param reportSamples samples for comparing completions before and after training; held-out samples if available
 * @param learned the tokens of demonstrations that have a loss
 * @param trainingSamples the samples that the places of {@code order} refer to, with the {@link SpoiledPairs}
 * @param defaults that follow from the rows; the template of {@code modelText} has them
 */
public record TrainingData(DataKind kind, ModelText modelText, EncodedDataset training,
        SampleOrder order, Optional<EncodedDataset> evaluation, DataReport report, List<Sample> reportSamples,
        LossMode learned, List<Sample> trainingSamples, PromptDefaults defaults) {
    /**
     * Bytes of heap per character of text in {@link #look}. The tokens take several times as much memory as the text.
     */
    private static final int LOOK = 48;

    public TrainingData {
        reportSamples = RowList.copyOf(reportSamples);
        trainingSamples = RowList.copyOf(trainingSamples);
    }

    /**
     * Loads the data to inspect it before training. All rows are read once. If the text is too large for the memory,
     * only evenly spaced rows remain.
     */
    public static TrainingData look(DataKind kind, Path model, DataSettings data, LabelledSettings labelled) {
        return load(kind, model, data, labelled, SampleOrder.Reads.ALL, Runtime.getRuntime().maxMemory() / LOOK,
                Optional.empty(), Optional.empty(), UnaryOperator.identity());
    }

    /** Loads demonstrations for supervised fine-tuning. */
    public static TrainingData demonstrations(Path model, DataSettings data, SampleOrder.Reads reads) {
        return load(DataKind.DEMONSTRATIONS, model, data, LabelledSettings.defaults(), reads);
    }

    /**
     * Reads the data, and encodes the part that a run reads. Packing always encodes all of it.
     *
     * @throws dev.hone.config.ConfigException if a setting does not apply to the kind of data
     * @throws DataException if the data cannot be read as this kind or gives no training signal
     */
    public static TrainingData load(DataKind kind, Path model, DataSettings data, LabelledSettings labelled,
            SampleOrder.Reads reads) {
        return load(kind, model, data, labelled, reads, Long.MAX_VALUE, Optional.empty(), Optional.empty(),
                UnaryOperator.identity());
    }

    /** Loads pairs for a method that imitates the chosen answers, without the pairs in which that answer is bad. */
    public static TrainingData imitablePairs(Path model, DataSettings data, LabelledSettings labelled,
            SampleOrder.Reads reads) {
        return load(DataKind.PREFERENCES, model, data, labelled, reads, Long.MAX_VALUE, Optional.empty(),
                Optional.empty(), AnswerChoice::imitable);
    }

    /** Loads texts with named classes. */
    public static TrainingData classes(NamedClasses classes, Path model, DataSettings data, LabelledSettings labelled) {
        return load(DataKind.GRADED, model, data, labelled, SampleOrder.Reads.ALL,
                Long.MAX_VALUE, Optional.of(classes), Optional.of(classes.reading().input()), UnaryOperator.identity());
    }

    /** Loads rows for a model with a score head; see {@link ExampleEncoder#forScores}. */
    public static TrainingData forScores(DataKind kind, Path model, DataSettings data, LabelledSettings labelled,
            SampleOrder.Reads reads, ScorerInput input) {
        return load(kind, model, data, labelled, reads, Long.MAX_VALUE, Optional.empty(), Optional.of(input),
                UnaryOperator.identity());
    }

    /** How the rows were read, in one line. */
    public String describe(Mapping columns) {
        return String.join("; ", columns.lines()) + order.mixture().map(mixture -> "; " + mixture).orElse("")
                + defaults.describe().map(text -> "; " + text).orElse("");
    }

    /** Empty if there is no evaluation. */
    public List<Example> heldOut() { return evaluation.map(EncodedDataset::examples).orElse(List.of()); }

    /** Whether a row for training or evaluation has an image. */
    public boolean hasImages() {
        return modelText.seesImages() && Stream.concat(Stream.of(training), evaluation.stream())
                .flatMap(rows -> rows.examples().stream()).anyMatch(row -> ImageTokens.any(row.packed().ids()));
    }

    public Tokenizer tokenizer() { return modelText.tokenizer(); }

    public Optional<ChatTemplate> template() { return modelText.template(); }

    private static TrainingData load(DataKind kind, Path model, DataSettings data, LabelledSettings labelled,
            SampleOrder.Reads reads, long characters, Optional<NamedClasses> classes, Optional<ScorerInput> scorer,
            UnaryOperator<Dataset> selection) {
        labelled.requireFor(kind, data);
        new Checks().require(data.promptTokens() == 0, "prompt_tokens", data.promptTokens(), "0",
                "It applies where the model generates completions: in RL methods and in hone evaluate.").done();
        ModelText modelText = data.text(model);
        Tokenizer tokenizer = modelText.tokenizer();
        Optional<ChatTemplate> template = modelText.template();
        boolean demonstrations = kind == DataKind.DEMONSTRATIONS;
        if (demonstrations && data.hasStreams()) { return streams(modelText, model, data, reads); }
        ReadOptions reading = data.forModel(data.readOptions(kind), modelText)
                .withFields(data.fields()).withCharacters(characters);
        // The mean of several classes is no class, and a regression finds the mean by itself.
        boolean eachRating = kind == DataKind.GRADED && scorer.isPresent();
        DataSplit split = classes.isPresent()
                ? classes.get().split(data, reading, tokenizer, data.window(model))
                : DataSplit.of(
                        demonstrations || kind == DataKind.PROMPTS ? SplitRule.Rows.PROMPTS : SplitRule.Rows.JUDGED,
                        data, files -> eachRating
                                ? DatasetReader.read(files, reading, ReadMode.TARGETS)
                                : DatasetReader.read(files, reading));
        if (classes.isEmpty()) { requireColumns(split.training(), reading); }
        Mapping.requireUsed(reading.columns(),
                Stream.concat(Stream.of(split.training()), split.evaluation().stream()).map(Dataset::mapping).toList());
        int window = data.window(model);
        // Dialogues such as those of HH-RLHF were not written for the user's limit.
        boolean skips = kind == DataKind.PROMPTS && data.skipBadRows() || data.maxLength().isPresent()
                && reading.dialogueFormat() == DialogueFormat.AUTO
                && split.training().schema().dialogues() != DialogueFormat.NONE;
        // An encoder reads every later text through the same window.
        boolean cuts = data.maxLength().isPresent() || labelled.skipLongRows()
                || data.truncationMode() != Truncation.KEEP_START
                || Families.hasEncoder(model);
        EncodeOptions options = (demonstrations
                ? EncodeOptions.of(lossMode(data, split.training()), window).withTruncation(data.truncationMode())
                : labelled.options(window, skips)).withCuts(cuts);
        Dataset training = instructed(selection.apply(changed(split.training(), kind, labelled)), data, template);
        boolean prompted = template.isPresent() && scorer.isEmpty();
        PromptDefaults shared = PromptDefaults.shared(training.samples(), template);
        PromptDefaults defaults = prompted && kind != DataKind.PROMPTS
                ? shared.withThinkingOf(training.samples(), template.orElseThrow())
                : shared;
        ModelText trained = new ModelText(modelText.folder(), tokenizer, template.map(defaults::applyTo));
        Optional<ChatTemplate> encoding = prompted ? trained.template() : template;
        Tokenizer stored = RowCache.tokenizer(tokenizer, modelText.folder(), training);
        ExampleEncoder encoder = scorer.map(input -> ExampleEncoder.forScores(stored, encoding, options, input))
                .orElseGet(() -> ExampleEncoder.of(stored, encoding, options));
        new Checks().require(scorer.isPresent() || labelled.detailPairs() == 0, "detail_pairs",
                labelled.detailPairs(), "0, except for a reward model", "Use similar_prompt_pairs instead.")
                .done();
        SpoiledPairs spoiled = SpoiledPairs.add(training, kind, labelled, encoder);
        SampleOrder.Encoded encoded = SampleOrder.encode(spoiled.rows(), data.parts(),
                data.packing() ? SampleOrder.Reads.ALL : reads,
                samples -> encoder.encode(samples, kind));
        DataReport report = DataReport.of(spoiled.rows(), encoded.rows(), kind, tokenizer, options);

        if (spoiled.describe().isPresent()) { report = report.fact("spoiled pairs", spoiled.describe().orElseThrow()); }
        Optional<Mixture> mixture = encoded.order().mixture();
        if (mixture.isPresent()) { report = report.fact("mixture", mixture.get().toString()); }
        if (defaults.describe().isPresent()) { report = report.fact("defaults", defaults.describe().orElseThrow()); }
        List<String> warnings = new ArrayList<>(DataWarnings.of(split.training(), split.evaluation(), kind, encoding,
                scorer));
        if (prompted) {
            warnings.addAll(new PromptCheck(tokenizer, template.orElseThrow(), defaults, kind, options.loss())
                    .warnings(training.samples()));
        }
        DataWarnings.beyondPositions(model, encoded.rows()).ifPresent(warnings::add);
        scorer.flatMap(_ -> ClassWarnings.unknownTokens(training.samples(), tokenizer)).ifPresent(warnings::add);
        warnings.addAll(spoiled.warnings());
        classes.ifPresent(named -> warnings.addAll(named.warnings(tokenizer, window)));
        for (String warning : warnings) { report = report.warning(warning); }
        Optional<Dataset> held = split.evaluation()
                .map(samples -> held(() -> instructed(changed(samples, kind, labelled), data, template)));
        return new TrainingData(kind, trained, encoded.rows(), encoded.order(),
                held.map(samples -> held(() -> encoder.encode(samples, kind))), report,
                held.orElse(training).samples(), demonstrations ? options.loss() : LossMode.ALL,
                spoiled.rows().samples(), defaults);
    }

    private static Dataset instructed(Dataset rows, DataSettings data, Optional<ChatTemplate> template) {
        return AnswerPrompt.changeBoth(rows,
                each -> CallArguments.fit(data.withInstructions(each, template), template));
    }

    private static TrainingData streams(ModelText text, Path model, DataSettings data, SampleOrder.Reads reads) {
        int window = Families.window(model, data.maxLength().orElse(DataSettings.USUAL_LENGTH));
        TokenStreams streams = new TokenStreams(data, text.tokenizer(), window);
        DataSplit split = DataSplit.of(SplitRule.Rows.TEXTS, data, streams::read);
        SampleOrder.Encoded encoded = SampleOrder.encode(split.training(), data.parts(),
                data.packing() ? SampleOrder.Reads.ALL : reads, streams::encode);
        DataReport report = DataReport.of(split.training(), encoded.rows(), DataKind.DEMONSTRATIONS, text.tokenizer(),
                EncodeOptions.of(LossMode.ALL, window));
        return new TrainingData(DataKind.DEMONSTRATIONS, text, encoded.rows(), encoded.order(),
                split.evaluation().map(streams::encode), report,
                split.evaluation().orElse(split.training()).samples(), LossMode.ALL, split.training().samples(),
                PromptDefaults.NONE);
    }

    /** Converts samples from other formats to the kind. */
    private static Dataset changed(Dataset samples, DataKind kind, LabelledSettings labelled) {
        return switch (kind) {
            case PREFERENCES -> AnswerChoice.pairs(samples, labelled.pairOptions());
            case JUDGED -> AnswerChoice.judged(samples);
            case RANKED -> AnswerChoice.rankings(samples);
            default -> samples;
        };
    }

    /** Marks errors as errors in held-out rows. */
    private static <T> T held(Supplier<T> work) {
        try {
            return work.get();
        } catch (DataException e) {
            throw new DataException("held-out rows: " + e.getMessage(), e);
        }
    }

    private static LossMode lossMode(DataSettings settings, Dataset dataset) {
        if (settings.assistantOnlyLoss().orElse(false)) { return LossMode.ASSISTANT_ONLY; }
        if (settings.completionOnlyLoss().orElse(false)) { return LossMode.COMPLETION_ONLY; }
        boolean refused = settings.assistantOnlyLoss().isPresent() || settings.completionOnlyLoss().isPresent();
        return refused ? LossMode.ALL : LossMode.defaultFor(dataset);
    }

    /** Checks that all named columns are used. Otherwise a missing margin, for example, would be noticed too late. */
    private static void requireColumns(Dataset dataset, ReadOptions options) {
        options.columns().roles().forEach((part, column) -> {
            if (!dataset.schema().reads(part, column)) {
                throw new DataException("columns names " + column + " for " + part + ", but the rows, read as "
                        + dataset.schema().describe()
                        + ", have no such part: remove this entry, or also name the other columns of its format");
            }
        });
    }

    /** The tokens of a packed sequence. Without {@code max_length}, it holds the longest row. */
    public int binLength(DataSettings settings) {
        return settings.maxLength().orElseGet(() -> training.examples().stream().mapToInt(row -> row.packed().tokens())
                .reduce(DataSettings.USUAL_LENGTH, Math::max));
    }

    /** The training examples for batches, or packed sequences if packing is enabled. */
    public List<Example> units(DataSettings settings) {
        if (!settings.packing()) { return training.examples(); }
        List<Example> rows = order.mixture().isPresent() // drawn once: all epochs have the same bins
                ? IntStream.of(order.rows(false, 0, 0)).mapToObj(training.examples()::get).toList()
                : training.examples();
        return new Packer(binLength(settings), settings.packingStrategy())
                .pack(rows.stream().map(row -> row.sequence(0)).toList()).stream().map(Example::new).toList();
    }
}
