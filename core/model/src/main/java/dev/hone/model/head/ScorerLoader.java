package dev.hone.model.head;

import module java.base;

import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.template.ScorerFolder;

/**
 * Opens the weights of a {@link RewardModel}.
 *
 * @param shared a language model from the same folder, whose frozen weights are not read again
 */
public record ScorerLoader(Path folder, DType dtype, Device device, Quantisation quantisation,
        Optional<Decoder> shared) {
    public ScorerLoader(Path folder, DType dtype, Device device, Quantisation quantisation) {
        this(folder, dtype, device, quantisation, Optional.empty());
    }

    public ScorerLoader(Path folder, Decoder shared) {
        this(folder, shared.dtype(), shared.device(), Quantisation.NONE, Optional.of(shared));
    }

    /** See {@link RewardModel#load}. */
    RewardModel load() {
        HubConfig config = HubConfig.read(folder);
        ScorerReading reading = ScorerReading.of(config);
        Optional<SentenceModules> modules = saved(config);
        if (new ScorerFolder(folder).isCrossEncoder()) { SentenceModules.requireNoneAfterHead(folder); }
        try (CheckpointSource source = source(config, modules)) {
            String output = ScoreFormat.head(config, modules).output() + ".weight";
            if (source.shape(output).isEmpty()) {
                ScoreFormat.requireSupported(config);
                throw new ModelException("no " + output + " in " + folder + ": expected a model with a score head ("
                        + Families.of(config).label() + "ForSequenceClassification)"
                        + config.texts("architectures").stream().findFirst()
                                .map(name -> ", but its class " + name + " has none that Hone supports").orElse("")
                        + ". Give the folder of a trained reward model, or train one from this folder");
            }
            Optional<SentenceEmbedding> sentence = embedding(config, modules, source);
            boolean complete = ScoreFormat.head(config, modules).dense().stream()
                    .allMatch(dense -> source.shape(dense.name() + ".weight").isPresent());
            if (!complete) { ScoreFormat.requireSupported(config); }
            RewardModel model = new RewardModel(Backbone.make(config, source, dtype, device), sentence,
                    HeadOptions.reward(0).withLabels(ScoreConfig.labels(config)), source::make, name -> true);
            finish(source, config, sentence);
            model.readSaved(config);
            checkClass(model, config);
            return model.reading(reading);
        }
    }

    /**
     * Opens any model folder for reward training. A causal or base model gets a new head, see {@link RewardModel#fresh}. A reward
     * model keeps its head but loses its normaliser, because training changes the scores. For other named classes or
     * another number of labels, the output layer is new. It takes over the rows of the classes that it shares with the saved one.
     *
     * @param adapter the configuration of the head in an adapter that will be loaded
     * @throws ModelException if files are missing, or if the configuration does not match the tensors
     */
    public RewardModel start(HeadOptions options, Optional<HubConfig> adapter) {
        HubConfig config = HubConfig.read(folder);
        requirePadToken(config, options);
        ScorerReading reading = ScorerReading.of(adapter.orElse(config));
        Optional<SentenceModules> modules = adapter.isEmpty() && options.pooling().isEmpty()
                ? SentenceModules.of(config)
                : saved(adapter.orElse(config));
        RewardModel.requireOwnPooling(modules, options.pooling());
        try (CheckpointSource source = source(config, modules)) {
            String output = ScoreFormat.head(config, modules).output();
            List<String> classes = options.meaning().map(ScoreMeaning::classes).orElse(List.of());
            Optional<long[]> saved = source.shape(output + ".weight");
            if (saved.isEmpty()) { ScoreFormat.requireSupported(config); }
            Optional<List<String>> replaced = saved
                    .filter(shape -> shape.length == 2 && (!classes.isEmpty() || shape[0] != options.labels()))
                    .map(shape -> ScoreConfig.names(config, (int) shape[0])).filter(names -> !names.equals(classes));
            if (replaced.isEmpty()) { saved.ifPresent(shape -> requireLabels(shape, output, options)); }
            Optional<SentenceEmbedding> sentence = embedding(config, modules, source);
            ParameterSource weights = shared.map(other -> source.sharing(other.modules().own(), other.quantised()))
                    .orElse(source);
            Backbone backbone = Backbone.make(config, weights, dtype, device);
            shared.ifPresent(other -> ((Decoder) backbone).borrow(other));
            ParameterSource random = ParameterSource.random(options.seed(), dtype, device);
            ParameterSource head = source.orElse(random);
            RewardModel model = new RewardModel(backbone, sentence, options, replaced
                    .map(names -> new MatchedOutputs(source, output, names, classes).over(head, random)).orElse(head),
                    name -> source.shape(name).isPresent());
            finish(source, config, sentence);
            if (saved.isPresent() && replaced.isEmpty() && adapter.isEmpty()) { checkClass(model, config); }
            return model.reading(reading);
        }
    }

    private void checkClass(RewardModel model, HubConfig config) {
        ScoreFormat.customClassWarning(config).filter(_ -> !ScorerReading.isFromHone(folder, config))
                .ifPresent(model::warnAtFirstRow);
    }

    /** See {@link RewardModel#random}. */
    static RewardModel random(HubConfig config, HeadOptions options, DType dtype, Device device) {
        requirePadToken(config, options);
        ScorerReading reading = ScorerReading.of(config);
        ParameterSource source = ParameterSource.random(options.seed(), dtype, device);
        Optional<SentenceEmbedding> sentence = saved(config)
                .map(all -> SentenceEmbedding.make(all, width(config),
                        dense -> SentenceEmbedding.linear(dense, source)));
        return new RewardModel(Backbone.make(config, source, dtype, device), sentence, options, source, name -> false)
                .reading(reading);
    }

    /** The modules with which Hone has trained a head. */
    private static Optional<SentenceModules> saved(HubConfig config) {
        return config.has(SentenceModules.KEY) ? SentenceModules.of(config) : Optional.empty();
    }

    private static int width(HubConfig config) { return Families.of(config).spec().apply(config).size().hidden(); }

    private Optional<SentenceEmbedding> embedding(HubConfig config, Optional<SentenceModules> modules,
            CheckpointSource source) {
        return modules.map(all -> SentenceEmbedding.make(all, width(config), dense -> config.has(SentenceModules.KEY)
                ? SentenceEmbedding.linear(dense, source)
                : SentenceEmbedding.linear(dense, folder, dtype, device)));
    }

    private CheckpointSource source(HubConfig config, Optional<SentenceModules> modules) {
        return CheckpointSource.open(folder, ScoreFormat.names(config, modules), dtype, device, quantisation);
    }

    /** If the tensors do not fit, an unsupported head is the more useful explanation. */
    private static void finish(CheckpointSource source, HubConfig config, Optional<SentenceEmbedding> sentence) {
        try {
            source.finish();
        } catch (ModelException e) {
            sentence.ifPresent(SentenceEmbedding::close);
            ScoreFormat.requireSupported(config);
            throw e;
        }
    }

    private void requireLabels(long[] shape, String output, HeadOptions options) {
        if (shape.length != 2 || shape[0] != options.labels()) {
            throw new ModelException(output + ".weight in " + folder + " is " + Arrays.toString(shape) + ", expected "
                    + options.labels() + " rows, one per label: start from the model without a score head");
        }
    }

    private static void requirePadToken(HubConfig config, HeadOptions options) {
        options.padToken().ifPresent(id -> {
            int vocabulary = config.count("vocab_size");
            if (id < 0 || id >= vocabulary) {
                throw new ModelException("padding token " + id + ": expected 0 to " + (vocabulary - 1) + ", the model's"
                        + " vocabulary. Use the tokenizer that belongs to this model");
            }
            int first = Families.of(config).spec().apply(config).embedding().firstPosition();
            if (first > 0 && id != first - 1) {
                throw new ModelException("padding token " + id + ": expected " + (first - 1) + ", the model's own"
                        + " pad_token_id, since its positions are counted from it. Use the tokenizer that belongs to"
                        + " this model");
            }
        });
    }
}
