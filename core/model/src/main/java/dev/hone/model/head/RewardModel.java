package dev.hone.model.head;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Internal;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Encoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.family.Families;
import dev.hone.model.family.MeanLayer;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.node.ObjectNode;

/**
 * A backbone with a head that predicts scores: rewards, costs, values or classes. Its folder has the format of Hugging
 * Face's {@code …ForSequenceClassification}. The score is computed from the sequence's last token, first token, or
 * mean, and does not depend on the batch.
 *
 * <p>The model can add a learned vector to the embeddings of all prompt tokens and another to those in the answer (role
 * embeddings, like PaLM-rlhf-pytorch). Both are initialised to 0.
 */
public final class RewardModel implements Model {
    /** The key in the saved configuration of a model that was trained with images. */
    public static final String SEES = "hone_sees_images";
    private static final String ROLES = "role_embeddings.weight";

    private final Families.Family family;
    private final Backbone backbone;
    private final ScalarHead head;
    private final Optional<Embedding> roles;
    private final Optional<SentenceEmbedding> sentence;
    private final OptionalInt padToken;
    private final ScoreMeaning meaning;
    private final List<String> fresh;
    private final ModuleTree modules;
    /** Empty after its warning. */
    private final AtomicReference<Optional<ScorerReading.Guess>> guess = new AtomicReference<>(Optional.empty());
    private final Queue<String> unsentWarnings = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean warnedOfReasoning = new AtomicBoolean();
    private ScorerInput input = ScorerInput.PLAIN;
    private Consumer<String> notices = Log.NOTICES;
    private Pooling pooling;
    private Optional<ScoreNormaliser> normaliser = Optional.empty();
    private ClassifierSpec classifier = ClassifierSpec.NONE;
    private boolean normalisesMean;
    private Optional<FrozenOutputs> frozenOutputs = Optional.empty();

    /** @param stored whether the model folder has a tensor of this name */
    RewardModel(Backbone backbone, Optional<SentenceEmbedding> sentence, HeadOptions options, ParameterSource source,
            Predicate<String> stored) {
        HubConfig config = backbone.config();
        this.family = Families.of(config);
        this.backbone = backbone;
        this.sentence = sentence;
        this.head = ScalarHead.make(ScoreFormat.head(config, sentence.map(SentenceEmbedding::modules)),
                sentence.map(SentenceEmbedding::width).orElse((long) backbone.width()), options.labels(), source,
                config.positive("initializer_range", 0.02));
        this.roles = options.roleEmbeddings() || ScoreConfig.roleEmbeddings(config)
                ? Optional.of(new Embedding(source.make(List.of(new ParameterSource.Part(ROLES, 2, backbone.width())),
                        ParameterSource.Start.constant(0))))
                : Optional.empty();
        this.pooling = sentence.map(each -> each.modules().nearest()).or(options::pooling)
                .or(() -> ScoreConfig.pooling(config)).orElse(Pooling.usual(config));
        this.normalisesMean = pooling == Pooling.MEAN && ScoreConfig.normalisesMean(config);
        this.padToken = options.padToken().isPresent() ? options.padToken() : ScoreConfig.padToken(config);
        this.meaning = options.meaning().orElseGet(() -> ScoreConfig.meaning(config));
        this.fresh = added().flatMap(parameter -> parameter.slices().stream()).map(Parameter.Slice::name)
                .filter(stored.negate()).toList();
        ModuleTree.Body body = backbone.body();
        this.modules = new ModuleTree(new ModuleTree.Body(
                Stream.concat(body.linears().stream(), sentence.stream().flatMap(each -> each.linears().stream()))
                        .toList(),
                Stream.concat(body.embeddings().stream(), roles.stream()).toList(), body.norms(), body.routers()),
                head.linears().toList(), Stream.of(backbone.parameters().stream(),
                        sentence.stream().flatMap(SentenceEmbedding::parameters), added()).flatMap(each -> each)
                        .toList());
    }

    /** The parameters of the head and the role embeddings. */
    private Stream<Parameter> added() {
        return Stream.concat(head.parameters(), roles.stream().map(table -> table.held().parameter()));
    }

    /**
     * Opens a saved reward model, which must have a score head. To open an adapter, use {@code Models}.
     *
     * @param dtype compute type of the backbone, independent of the type in the files
     * @throws ModelException if files are missing, or if the configuration does not match the tensors
     */
    public static RewardModel load(Path folder, DType dtype, Device device) {
        return load(folder, dtype, device, Quantisation.NONE);
    }

    /** Like {@link #load(Path, DType, Device)}, with quantised layers. The head is not quantised. */
    public static RewardModel load(Path folder, DType dtype, Device device, Quantisation quantisation) {
        return new ScorerLoader(folder, dtype, device, quantisation).load();
    }

    /** Creates a model with random weights. */
    public static RewardModel random(HubConfig config, HeadOptions options, DType dtype, Device device) {
        return ScorerLoader.random(config, options, dtype, device);
    }

    @Override public ModuleTree modules() { return modules; }

    /** The head's parameters and the adapter's trainable copies of them. */
    @Override public List<Parameter> heads() {
        List<Parameter> headParameters = head.parameters().toList();
        Stream<Parameter> copies = modules.active().stream().flatMap(adapter -> adapter.parameters().stream())
                .filter(copy -> headParameters.stream()
                        .anyMatch(parameter -> copy.name().endsWith("." + parameter.name())));
        return Stream.concat(headParameters.stream(), copies).toList();
    }

    @Override public int vocabularyHeads() { return 0; }

    @Override public Backbone backbone() { return backbone; }

    public ScalarHead head() { return head; }

    /** The pooling; for a sentence model with further modules, the most similar one. */
    public Pooling pooling() { return pooling; }

    /** The modules that replace the {@link #pooling}. */
    @Internal
    public Optional<SentenceModules> sentenceModules() { return sentence.map(SentenceEmbedding::modules); }

    @Internal
    public ScorerInput input() { return input; }

    /** Sets how the model reads its input, and returns the model. If that is impossible, it closes the model. */
    @Internal
    public RewardModel reading(ScorerReading reading) {
        try {
            requireOwnPooling(sentenceModules(), reading.pooling());
            new Checks().require(!classifier.isKnown() || reading.input().format() != ScorerInput.Format.PAIR,
                    ScorerInput.KEY, "format=pair", "no format for a classifier that Hone has trained",
                    "The columns of its training decide whether it reads pairs.").done();
        } catch (ConfigException e) {
            close();
            throw e;
        }
        input = reading.input();
        pooling = reading.pooling().orElse(pooling);
        normalisesMean &= pooling == Pooling.MEAN;
        classifier(classifier);
        guess.set(reading.guess());
        return this;
    }

    static void requireOwnPooling(Optional<SentenceModules> modules, Optional<Pooling> other) {
        modules.ifPresent(all -> new Checks().require(other.isEmpty(), "pooling", other,
                "no value, because the head reads the result of " + all.describe(),
                "To leave out these modules, train the original model with --pooling.").done());
    }

    /** Encodes rows as this model was trained to read them. If Hone has to guess that, it warns once. */
    public ExampleEncoder encoder(Tokenizer tokenizer, Optional<ChatTemplate> template, EncodeOptions options) {
        return ExampleEncoder.forScores(tokenizer, template, options, input, this::warnOfGuess);
    }

    void warnAtFirstRow(String warning) { unsentWarnings.add(warning); }

    /** Warns, at most once each, if the score of a row depends on a guess about the model's class or input. */
    @Internal
    public void warnOfGuess(Sample row) {
        Optional.ofNullable(unsentWarnings.poll()).ifPresent(text -> Notice.warning("model", text).sendTo(notices));
        warnOfReasoning(row);
        if (Objects.requireNonNull(guess.get()).filter(assumed -> assumed.affects(row)).isEmpty()) { return; }
        guess.getAndSet(Optional.empty())
                .ifPresent(assumed -> Notice.warning("model", assumed.warning()).sendTo(notices));
    }

    private void warnOfReasoning(Sample row) {
        if (input.reasoning() == ScorerInput.Reasoning.AUTO && labels() == 1
                && meaning.kind() != ScoreMeaning.Kind.STEPS
                && ScorerInput.hasReasoning(row) && !warnedOfReasoning.getAndSet(true)) {
            Notice.warning("model", "this model gets the reasoning of these answers, but as a reward it gets only the"
                    + " answers. To use one text everywhere, train it again, or set reasoning to always or never under "
                    + ScorerInput.KEY + " in its config.json").sendTo(notices);
        }
    }

    /** Describes the input to a receiver, which then also gets the warning about a guess. */
    @Internal
    public void report(Optional<ChatTemplate> template, Consumer<String> receiver) {
        notices = receiver;
        receiver.accept(describeInput(template));
    }

    /** One line on how the model reads its input. */
    @Internal
    public String describeInput(Optional<ChatTemplate> template) {
        ScorerInput shown = classifier.readsPairs() ? input.with("format", ScorerInput.Format.PAIR) : input;
        String position = switch (pooling) {
            case FIRST -> "the first token";
            case MEAN -> "the mean of all tokens";
            case LAST -> "the last token" + (input.skipPadding() && padToken.isPresent() ? " that is not padding" : "");
        };
        return "scorer input: " + shown.describe(template.isPresent() && !classifier.isKnown()) + "; the head reads "
                + (meaning.kind() == ScoreMeaning.Kind.STEPS
                        ? "the end of each step"
                        : sentenceModules().map(all -> "the result of " + all.describe()).orElse(position));
    }

    public int labels() { return head.labels(); }

    public List<String> labelNames() {
        return meaning.classes().size() == labels()
                ? meaning.classes()
                : ScoreConfig.names(backbone.config(), labels());
    }

    public ScoreMeaning meaning() { return meaning; }

    /**
     * Names of the tensors that the folder did not contain. They have random initial values unless an adapter provides
     * them. Empty for a trained reward model.
     */
    public List<String> fresh() { return fresh; }

    /** Warnings for users about this model's compatibility with transformers. */
    public List<String> notes() {
        if (sentence.isPresent()) {
            return List.of("transformers does not apply the modules of this sentence model ("
                    + sentence.get().modules().describe() + "), and will give different scores. Other programs can get"
                    + " its scores from hone serve");
        }
        List<String> notes = new ArrayList<>();
        if (pooling == Pooling.LAST) { padNote().ifPresent(notes::add); }
        if (!pooling.isStandard(backbone.config()) && !normalisesMean) {
            notes.add("pooling is " + pooling + ": " + family.label() + "ForSequenceClassification of transformers"
                    + " supports only " + Pooling.usual(backbone.config()) + " and will give different scores");
        }
        if (roles.isPresent()) {
            notes.add("the model has role embeddings, which transformers ignores: it will give different scores");
        }
        if (ScoreFormat.addsBias(backbone.config())) {
            notes.add("the score head has a bias, which transformers ignores: its scores will differ by a constant");
        }
        return notes;
    }

    private Optional<String> padNote() {
        if (padToken.isEmpty()) {
            return Optional.of("there is no pad_token_id: transformers will score this model one row at a time only");
        }
        return !input.skipPadding() && backbone.config().tokenIds("eos_token_id").contains(padToken.getAsInt())
                ? Optional.of("pad_token_id " + padToken.getAsInt() + " is the end token too: transformers scores the"
                        + " last non-padding token, so it scores a text that ends in this token one position early."
                        + " Train with --scorer_input skip_padding=true to make both agree")
                : Optional.empty();
    }

    /** The normaliser of the scores, if the model has one. */
    public Optional<ScoreNormaliser> normaliser() { return normaliser; }

    /** Sets the normaliser. It is saved with the model and applied by {@link RewardScorer}. */
    public void normaliser(ScoreNormaliser given) {
        if (given.labels() != labels()) {
            throw new IllegalArgumentException("the normaliser has " + given.labels() + " labels, but the model has "
                    + labels());
        }
        normaliser = Optional.of(given);
    }

    /** Takes the keys of a saved configuration that are no options of the head. */
    @Internal
    public void readSaved(HubConfig config) {
        ScoreConfig.normaliser(config, labels()).ifPresent(this::normaliser);
        classifier(ClassifierSpec.read(config));
        normalisesMean = pooling == Pooling.MEAN && ScoreConfig.normalisesMean(config);
    }

    @Internal
    public ClassifierSpec classifier() { return classifier; }

    /** Sets how the model reads texts and declines. It is saved with the model. */
    @Internal
    public void classifier(ClassifierSpec spec) { classifier = spec.withPrefix(input.fixedText()); }

    /** Normalises the mean of the tokens from now on, if the model pools it and can be saved with a {@link MeanLayer}. */
    @Internal
    public void normaliseMean() {
        normalisesMean = pooling == Pooling.MEAN && sentence.isEmpty() && MeanLayer.fits(backbone.config());
    }

    @Internal
    public boolean normalisesMean() { return normalisesMean; }

    /** Whether sequences with a shared prefix get the same scores as separate sequences. */
    public boolean sharesPrefixes(boolean dropout) {
        return pooling == Pooling.LAST && sentence.isEmpty() && backbone.sharesPrefixes(dropout);
    }

    /** Whether unrelated rows can share a prefix too. With role embeddings, equal tokens can have different roles. */
    @Internal
    public boolean sharesAcrossRows(boolean dropout) { return roles.isEmpty() && sharesPrefixes(dropout); }

    /** The raw scores of all sequences, [N, labels] float32. */
    public Tensor scores(Tape tape, TokenBatch rows) {
        return scores(tape, rows, ForwardOptions.PLAIN, rows.sequences());
    }

    /**
     * The raw scores of the first sequences.
     *
     * @param sequences number of sequences to score; {@link TokenBatch#rounded} puts padding after them
     * @return [sequences, labels] float32
     */
    public Tensor scores(Tape tape, TokenBatch rows, ForwardOptions options, int sequences) {
        return head.scores(tape, pooled(tape, rows, options, sequences));
    }

    /** The input of the head, one row for each sequence. */
    Tensor pooled(Tape tape, TokenBatch rows, ForwardOptions options, int sequences) {
        if (pooling != Pooling.LAST || sentence.isPresent()) {
            rows.requireSeparate("pooling at " + pooling + " needs the hidden states of the whole sequence");
        }
        int[] starts = Arrays.copyOf(rows.starts(), sequences + 1);
        Pooling.requireTokens(starts);
        if (sentence.isPresent()) {
            return sentence.get().ofSequences(tape, hidden(tape, rows, options), starts, input.unpooledTokens());
        }
        if (pooling == Pooling.MEAN) {
            Tensor mean = pooling.pool(tape, hidden(tape, rows, options), starts);
            return normalisesMean ? normalised(tape, mean) : mean;
        }
        int[] read = IntStream.range(0, sequences)
                .map(n -> pooling == Pooling.LAST ? last(rows.packed(), n) : starts[n])
                .toArray();
        // Dropout masks depend on the number of rows, so with dropout all rows pass.
        boolean readsAll = tape.drops() && options.dropout();
        return Pooling.select(tape,
                hidden(tape, rows,
                        readsAll ? options : options.reading(IntStream.of(read).distinct().sorted().toArray())),
                read);
    }

    /** The row of the last token that counts. It can be in a prefix that the sequence shares. */
    private int last(Packed packed, int sequence) {
        int position = packed.length(sequence) - 1;
        while (input.skipPadding() && padToken.isPresent() && position > 0
                && packed.ids()[packed.index(sequence, position)] == padToken.getAsInt()) {
            position--;
        }
        return packed.index(sequence, position);
    }

    /** A layer norm without weights. */
    private static Tensor normalised(Tape tape, Tensor rows) {
        Tensor ones = Tensors.full(1, rows.dtype(), rows.size(1)).to(rows.device());
        Kernels.Result normed = Kernels.of(rows.device()).layerNorm(List.of(rows, ones), 1e-12);
        return tape.record(normed.value(), rows,
                gradient -> tape.addGradient(rows, normed.gradient().apply(gradient).getFirst()));
    }

    /** The raw scores at every given token, [T, labels] float32, for values, step rewards and token-level losses. */
    public Tensor tokenScores(Tape tape, TokenBatch rows, ForwardOptions options) {
        Tensor hidden = hidden(tape, rows, options);
        Tensor scores = head.scores(tape, sentence.map(each -> each.ofTokens(tape, hidden)).orElse(hidden));
        int[] ofTokens = rows.rowMap().ofTokens();
        if (ofTokens.length == rows.starts()[rows.given()]) { return scores; }
        return DistinctTargets.repeated(tape, scores, TokenBatch.index(ofTokens, scores.device()));
    }

    /** Lets all later passes start from stored outputs, as far as these have their sequences. */
    @Internal
    public void startFrom(FrozenOutputs outputs) { frozenOutputs = Optional.of(outputs); }

    private Tensor hidden(Tape tape, TokenBatch rows, ForwardOptions options) {
        return frozenOutputs.flatMap(outputs -> outputs.hidden(tape, rows, options))
                .orElseGet(() -> throughAllLayers(tape, rows, options));
    }

    private Tensor throughAllLayers(Tape tape, TokenBatch rows, ForwardOptions options) {
        ForwardOptions embedded = roles.map(table -> options.with((on, x, all) -> on.add(x,
                table.rows(on, TokenBatch.index(roles(all.packed()), backbone.device()))))).orElse(options);
        return backbone instanceof Encoder encoder && readsTokenTypes()
                ? encoder.hidden(tape, rows, embedded, types(rows.packed()))
                : backbone.hidden(tape, rows, embedded);
    }

    /** Whether the second text of a pair has its own token type. */
    @Internal
    public boolean readsTokenTypes() {
        // Cross-encoders without a recorded input get their pair from a chat template.
        boolean pairs = classifier.readsPairs() || input.format() == ScorerInput.Format.PAIR
                || input.format() == ScorerInput.Format.TEMPLATE && ScoreConfig.readsPairs(backbone.config());
        return pairs && input.tokenTypes() && backbone.spec().embedding().tokenTypes() > 1;
    }

    /**
     * Token type ids: 1 for an answer after a question, 0 for the question and for a single text. In a single text, the
     * answer starts at the second token.
     */
    private static int[] types(Packed packed) {
        int[] types = roles(packed);
        for (int n = 0; n < packed.sequences(); n++) {
            int from = packed.starts()[n];
            int to = packed.starts()[n + 1];
            if (to - from > 1 && types[from + 1] == 1) { Arrays.fill(types, from, to, 0); }
        }
        return types;
    }

    /** 0 for the tokens of a prompt, 1 from the first token of the answer, which is the first token with a weight. */
    private static int[] roles(Packed packed) {
        int[] before = packed.predecessors();
        int[] roles = new int[before.length];
        for (int i = 0; i < roles.length; i++) {
            roles[i] = packed.weight()[i] != 0 || before[i] >= 0 && roles[before[i]] == 1 ? 1 : 0;
        }
        return roles;
    }

    /** All parameters without duplicates: the backbone's, the head's, and the active adapter's. */
    @Override public List<Parameter> parameters() { return modules.all(); }

    @Override public ObjectNode savedConfig() {
        ObjectNode config = ScoreConfig.saved(backbone.config(), labels(),
                sentence.isPresent() ? Pooling.usual(backbone.config()) : pooling, padToken, meaning, normaliser,
                roles.isPresent());
        if (normalisesMean) { config.put(ScoreConfig.NORMALISED_MEAN, true); }
        classifier.write(config);
        ScorerReading.write(input, config);
        sentenceModules().ifPresent(all -> all.write(config));
        return backbone.vision().isUsed() ? config.put(SEES, true) : config.without(SEES);
    }

    @Override public void close() {
        modules.active().ifPresent(ModuleTree.ActiveAdapter::close);
        backbone.close();
        sentence.ifPresent(SentenceEmbedding::close);
        added().forEach(Parameter::close);
    }
}
