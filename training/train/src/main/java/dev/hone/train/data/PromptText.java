package dev.hone.train.data;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.io.RowList;
import dev.hone.config.io.Sha256;
import dev.hone.model.AdapterFolder;
import dev.hone.model.family.Families;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.guess.RowCache;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.PromptDefaults;
import dev.hone.text.encode.Truncation;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;

/**
 * Training and evaluation prompts for RL methods.
 *
 * @param modelText of the policy
 * @param evaluation held-out prompts
 * @param mixture of the training prompts, if an epoch does not have each prompt once
 */
public record PromptText(ModelText modelText, List<PromptRow> training,
        List<PromptRow> evaluation, Optional<Mixture> mixture, List<String> warnings) {
    /** Reads and encodes the prompts. */
    public static PromptText load(Path model, DataSettings data) {
        ModelText modelText = data.text(model);
        Tokenizer tokenizer = modelText.tokenizer();
        Optional<ChatTemplate> template = modelText.template();
        EncodeOptions options = EncodeOptions.of(window(model, data)).withSkipLongRows(data.skipBadRows());
        List<String> warnings = new ArrayList<>();
        List<PromptRow> whole = rows(DataFolder.forTraining(data.inputs()), data, options, modelText, warnings);
        boolean[] held = DataSplit.heldOut(SplitRule.Rows.PROMPTS, samples(whole), data);
        int[] kept = IntStream.range(0, held.length).filter(i -> !held[i]).toArray();
        List<PromptRow> evaluation = data.evalData().isEmpty()
                ? IntStream.range(0, held.length).filter(i -> held[i]).mapToObj(whole::get).toList()
                : selected(data.evalParts(),
                        rows(DataFolder.forEvaluation(data.evalInputs()), data, options, modelText, warnings));
        List<PromptRow> training = RowList.part(whole, kept);
        DataWarnings.seen(samples(training), samples(evaluation)).ifPresent(warnings::add);
        ModelText trained = new ModelText(modelText.folder(), tokenizer,
                template.map(PromptDefaults.shared(samples(training), template)::applyTo));
        return new PromptText(trained, training, List.copyOf(evaluation),
                Mixture.of(data.parts(), samples(training)), List.copyOf(warnings));
    }

    /** A model cannot continue a prompt beyond its positions. */
    private static int window(Path model, DataSettings data) {
        return Math.min(data.maxLength().orElse(Integer.MAX_VALUE), Families.positions(AdapterFolder.weights(model)));
    }

    /** Reads the data as questions of an evaluation, which become {@link #training}. Options select rows once. */
    public static PromptText questions(Path model, DataSettings data) {
        PromptText all = load(model, data.with(DataFolder.forEvaluation(data.inputs())));
        List<PromptRow> rows = selected(data.parts(), all.training);
        return new PromptText(all.modelText, rows, List.of(), Optional.empty(), all.warnings);
    }

    private static List<PromptRow> selected(List<DataPart> parts, List<PromptRow> rows) {
        return IntStream.of(Mixture.heldOut(parts, samples(rows))).mapToObj(rows::get).toList();
    }

    private static List<Sample> samples(List<PromptRow> rows) { return RowList.map(rows, PromptRow::prompt); }

    /** Whether a prompt for training or evaluation has an image. */
    public boolean hasImages() {
        return modelText.seesImages()
                && Stream.concat(training.stream(), evaluation.stream()).anyMatch(row -> ImageTokens.any(row.ids()));
    }

    public Tokenizer tokenizer() { return modelText.tokenizer(); }

    public Optional<ChatTemplate> template() { return modelText.template(); }

    /** The order in which a run reads the training prompts. */
    public PromptOrder order(boolean shuffle, long seed) {
        return new PromptOrder(training, mixture, shuffle, seed);
    }

    /** A short description of the training prompts. */
    public String describe() {
        return String.format(Locale.ROOT, "%,d prompts", training.size())
                + mixture.map(each -> "; " + each).orElse("") + answerColumn().map(
                        column -> "; rewards expect the answers in the column " + column + " (fact=" + column + ")")
                        .orElse("");
    }

    /** The column that has the expected answer of the first prompt, if it was detected under another name. */
    private Optional<String> answerColumn() {
        if (training.isEmpty()) { return Optional.empty(); }
        Sample first = training.getFirst().prompt();
        if (first.expected().isEmpty() || first.fields().containsKey(ExpectedAnswer.FACT)) { return Optional.empty(); }
        return first.fields().entrySet().stream().filter(field -> field.getValue().equals(first.expected()))
                .map(Map.Entry::getKey).findFirst();
    }

    /** @throws dev.hone.config.ConfigException if a setting does not apply to prompts */
    public static void require(DataSettings data) {
        String answers = "The policy generates the completions.";
        new Checks().require(!data.hasStreams(), "data", data.data(), "rows with prompts",
                "Only hone sft reads binidx files and streams.")
                .require(!data.packing(), "packing", true, "false", answers)
                .require(data.truncationMode() == Truncation.KEEP_START, "truncation_mode", data.truncationMode(),
                        "nothing", "Prompts are not truncated.")
                .require(data.completionOnlyLoss().isEmpty(), "completion_only_loss", data.completionOnlyLoss(),
                        "nothing", answers)
                .require(data.assistantOnlyLoss().isEmpty(), "assistant_only_loss", data.assistantOnlyLoss(),
                        "nothing", answers)
                .done();
    }

    private static List<PromptRow> rows(List<String> files, DataSettings data, EncodeOptions options,
            ModelText text, List<String> warnings) {
        Optional<ChatTemplate> template = text.template();
        Dataset given = TextOpenings.of(DatasetReader.read(files, data.forModel(data.promptOptions(), text)),
                data.promptTokens(), text.tokenizer());
        Dataset read = CallArguments.fit(data.withInstructions(given, template), template);
        warnings.addAll(read.mapping().warnings());
        EncodedDataset encoded = ExampleEncoder
                .of(RowCache.tokenizer(text.tokenizer(), text.folder(), read), template, options)
                .encode(read, DataKind.PROMPTS);
        if (encoded.counts().tooLong() + read.skipped().rows() > 0) {
            warnings.add(String.format(Locale.ROOT, "%,d rows were left out: %,d without a prompt, %,d too long",
                    encoded.counts().tooLong() + read.skipped().rows(), read.skipped().rows(),
                    encoded.counts().tooLong()));
        }
        warnings.addAll(DataWarnings.of(read, Optional.empty(), DataKind.PROMPTS, template, Optional.empty()));
        return RowList.derived(encoded.size(), i -> new PromptRow(i, read.samples().get(encoded.places()[i]),
                encoded.examples().get(i).packed().ids()), read.samples(), encoded.examples());
    }

    /** Decodes completions. */
    public TokenText words() { return tokenizer()::decodeWithoutSpecialTokens; }

    /** A digest of the prompts and their fields. */
    public static String digest(List<PromptRow> rows) {
        MessageDigest digest = Sha256.newDigest();
        for (PromptRow row : rows) {
            StringBuilder text = new StringBuilder();
            for (int id : row.ids()) { text.append(id).append(' '); }
            new TreeMap<>(row.prompt().fields())
                    .forEach((name, value) -> text.append(name).append('=').append(value).append('\n'));
            digest.update(text.append('\0').toString().getBytes(StandardCharsets.UTF_8));
        }
        return String.format(Locale.ROOT, "%,d prompts (sha256 %s)", rows.size(),
                HexFormat.of().formatHex(digest.digest()).substring(0, 16));
    }

    /** Like {@link #load}, for a run whose rewards must read the system prompt that the model's template adds. */
    public static PromptText scored(Path model, DataSettings data) {
        return load(model,
                data.text(model).template().flatMap(ChatTemplate::systemPrompt)
                        .filter(_ -> data.systemPrompt().isEmpty())
                        .map(saved -> Config.with(data, Map.of("system_prompt", saved))).orElse(data));
    }
}
