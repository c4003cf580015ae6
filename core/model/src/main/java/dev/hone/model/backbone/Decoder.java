package dev.hone.model.backbone;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.TensorParallel;
import dev.hone.model.layer.WeightOwner;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.text.image.Prompt;
import dev.hone.text.image.TileIndex;
import dev.hone.text.tokenizer.Vocabulary;
import tools.jackson.databind.node.ObjectNode;

/** A decoder-only language model: embedding, layers, final norm, head. */
public sealed class Decoder extends Backbone implements Model permits CriticBranch, DecoderPart {
    private final Optional<TokenHead> head;
    private final LayerStack stack;
    private final ModuleTree modules;
    private final WeightOwner weights;
    private Optional<TokenPrefix> virtual = Optional.empty();

    /** @param withHead whether to create a language-model head; without one, another head reads the hidden states */
    Decoder(HubConfig config, Families.Family family, ParameterSource source, DType dtype, Device device,
            boolean withHead) {
        super(config, family, source, dtype, device);
        this.head = withHead ? Optional.of(head(source, family.names())) : Optional.empty();
        this.stack = LayerStack.make(spec, family.names(), source, dtype, device);
        this.modules = tree();
        this.weights = new WeightOwner(modules, this::quantised);
    }

    /** Shares everything but the layers with {@code whole}. */
    Decoder(Decoder whole, ModelSpec part, LayerStack layers) {
        super(whole, part);
        this.head = whole.head;
        this.stack = layers;
        this.modules = tree();
        this.weights = new WeightOwner(modules, this::quantised);
    }

    private ModuleTree tree() {
        return new ModuleTree(body(), head.stream().map(TokenHead::projection).toList(),
                Stream.concat(super.parameters().stream(), untiedHead()).toList());
    }

    private TokenHead head(ParameterSource source, TensorNames names) {
        String name = names.head().orElseThrow();
        ModuleWeight weight = spec.embedding().tiedHead()
                ? new ModuleWeight(words.held().weight(), List.of(name))
                : new ModuleWeight(table(source, name, vocabulary()));
        Optional<ModuleWeight> bias = spec.embedding().headBias()
                ? Optional.of(new ModuleWeight(source.make(List.of(new ParameterSource.Part(
                        ModuleWeight.module(name) + ".bias", vocabulary())), ParameterSource.Start.constant(0))))
                : Optional.empty();
        return new TokenHead(new Linear(weight, bias, false), spec.multipliers());
    }

    private Stream<Parameter> untiedHead() {
        return head.stream().map(TokenHead::projection).flatMap(projection -> spec.embedding().tiedHead()
                ? projection.bias().stream()
                : projection.parameters());
    }

    /**
     * Opens a model folder in Hugging Face format. {@code Models} also opens adapter folders.
     *
     * @param dtype the type to compute in, independent of the stored type
     * @throws ModelException if files are missing or config and tensors disagree
     */
    public static Decoder load(Path folder, DType dtype, Device device) {
        return load(folder, dtype, device, Quantisation.NONE);
    }

    /**
     * As {@link #load(Path, DType, Device)}, with quantised layer matrices. Each matrix is quantised directly from the
     * mapped file and frozen. Adapters, norms and embeddings can still train.
     *
     * @throws ModelException also for a matrix with NaN or infinite values
     */
    public static Decoder load(Path folder, DType dtype, Device device, Quantisation quantisation) {
        return load(folder, dtype, device, quantisation, source -> source);
    }

    private static Decoder load(Path folder, DType dtype, Device device, Quantisation quantisation,
            Function<CheckpointSource, ParameterSource> parameters) {
        HubConfig config = HubConfig.read(folder);
        Families.Family family = Families.decoder(config);
        try (CheckpointSource source = CheckpointSource.open(folder, family.names().stored(), dtype, device,
                quantisation)) {
            requireHead(source, family, config, folder);
            Decoder decoder = new Decoder(config, family, parameters.apply(source), dtype, device, true);
            source.finish();
            return decoder;
        }
    }

    private static void requireHead(CheckpointSource source, Families.Family family, HubConfig config, Path folder) {
        String head = family.names().head().orElseThrow();
        if (!family.spec().apply(config).embedding().tiedHead() && source.shape(head).isEmpty()
                && source.shape(family.names().words()).isPresent()) {
            throw new ModelException("the model in " + folder + " has no language-model head (" + head
                    + "): it was saved without it (" + String.join(", ", config.texts("architectures"))
                    + "), expected a model that writes, such as " + family.label()
                    + "ForCausalLM. Save it again with its"
                    + " head, or train a reward model from it (hone reward)");
        }
    }

    /**
     * Opens the stored model from which {@code other} was loaded. Weights that are frozen in {@code other} are shared
     * instead of read again, so {@code other} must stay open longer than this model and must not unfreeze them.
     *
     * @param other its adapter is not shared
     * @throws ModelException as {@link #load(Path, DType, Device)}
     */
    public static Decoder sharing(Path folder, Decoder other) {
        Decoder decoder = load(folder, other.dtype, other.device, Quantisation.NONE,
                source -> source.sharing(other.modules.own(), other.quantised()));
        decoder.borrow(other);
        return decoder;
    }

    /** Records which weights belong to {@code other}, so that {@link #close} does not free them. */
    public void borrow(Decoder other) { weights.borrow(other.weights); }

    /** The parameters and quantised matrices that belong to another model (see {@link #sharing}). */
    public Set<Object> borrowed() { return weights.borrowed(); }

    public static Decoder random(HubConfig config, long seed, DType dtype, Device device) {
        return new Decoder(config, Families.decoder(config), ParameterSource.random(seed, dtype, device), dtype, device,
                true);
    }

    @Override public ModuleTree modules() { return modules; }

    /** The language-model head. The decoder of a reward model does not have one. */
    public TokenHead head() {
        return head.orElseThrow(() -> new IllegalStateException("this decoder was opened for a score head and has no"
                + " language-model head: open a causal model's folder with Decoder.load"));
    }

    @Override public boolean sharesPrefixes(boolean dropout) {
        boolean drops = hasDropout() || ModuleTree.drops(stack().stream().flatMap(Layer::linears));
        return stack.sharesPrefixes() && !(dropout && drops);
    }

    /** As {@link #requireFits(Vocabulary, HubConfig)}. */
    public Optional<String> requireFits(Vocabulary tokens) { return requireFits(tokens, config); }

    /**
     * Checks that the embedding has a row for every token. More rows than tokens are usual.
     *
     * @return a warning if only special tokens lack a row, since texts rarely contain them
     * @throws ModelException if other tokens lack a row
     */
    public static Optional<String> requireFits(Vocabulary tokens, HubConfig config) {
        int rows = config.count("vocab_size");
        if (tokens.size() <= rows) { return Optional.empty(); }
        if (IntStream.range(rows, tokens.size()).allMatch(id -> tokens.token(id).isEmpty() || tokens.isSpecial(id))) {
            return Optional.of("the tokenizer has special tokens beyond the model's embedding of " + rows
                    + " rows: " + IntStream.range(rows, tokens.size()).mapToObj(tokens::token)
                            .flatMap(Optional::stream).collect(Collectors.joining(", "))
                    + ". Texts that contain them are refused");
        }
        throw new ModelException("the tokenizer has " + tokens.size() + " tokens, the model's embedding " + rows
                + " rows (vocab_size in config.json): expected at least a row for each token. Take the tokenizer that"
                + " belongs to this model, or add the rows: hone new --like MODEL");
    }

    /** Hidden states after the final norm, [T, D]. Row i predicts token i+1 of its sequence. */
    public Tensor hidden(Tape tape, TokenBatch rows) { return hidden(tape, rows, ForwardOptions.PLAIN); }

    @Override public Tensor hidden(Tape tape, TokenBatch rows, ForwardOptions options) {
        return hidden(tape, rows, options, List.of()).getFirst();
    }

    /**
     * As {@link #hidden(Tape, TokenBatch, ForwardOptions)}, followed by the hidden states of each {@link #branch} for
     * the same rows.
     */
    public List<Tensor> hidden(Tape tape, TokenBatch rows, ForwardOptions options, List<Decoder> branches) {
        applyDropout(tape, options);
        LayerInput entry = enter(tape, rows, options.embedded());
        ContextParallel context = new ContextParallel(tape.context(), entry.rows().tokens());
        options.routerLoss().ifPresent(loss -> loss.pass(rows, tape.isRecording(), context));
        // virtual rows and ranks number the rows differently, and the masks of dropout depend on their number
        boolean allRows = entry.wide.isPresent() || context.ranks().size() > 1 || tape.drops() && hasDropout();
        Tensor entered = context.local(tape, entry.x());
        List<Tensor> all = new ArrayList<>(Collections.nCopies(branches.size(), entered));
        Tensor x = through(tape, entered, pass(tape, entry, context), allRows ? options.reading() : options, 0,
                stack().size(), (input, layer) -> {
                    for (int i = 0; i < branches.size(); i++) {
                        if (layer + branches.get(i).branchLayers() == stack().size()) {
                            all.set(i,
                                    CriticBranch.run(branches.get(i), tape, entry, context, input, options.reading()));
                        }
                    }
                });
        all.addFirst(leave(tape, entry, context, x, options));
        return all;
    }

    /** Whether {@link #lowerOutput} and {@link #upperHidden} can divide a pass: only hidden states enter each layer. */
    @Internal
    public boolean dividesLayers() {
        return stack instanceof DecoderStack layers && layers.passesOnlyHiddenStates() && virtual.isEmpty()
                && sharded().isEmpty();
    }

    /** The output of the lowest layers for rows without images, [T, D]. */
    @Internal
    public Tensor lowerOutput(TokenBatch rows, int layers) {
        Tape tape = Tape.inference();
        LayerInput entry = enter(tape, rows, ForwardOptions.PLAIN.embedded());
        return through(tape, entry.x(), stack.packed(tape, entry.rows(), Optional.empty()), ForwardOptions.PLAIN, 0,
                layers, (_, _) -> {});
    }

    /** As {@link #hidden(Tape, TokenBatch, ForwardOptions)}, from the {@link #lowerOutput} of some layers. */
    @Internal
    public Tensor upperHidden(Tape tape, TokenBatch rows, ForwardOptions options, int layers, Tensor lowerOutput) {
        applyDropout(tape, options);
        Tensor x = through(tape, lowerOutput, stack.packed(tape, rows, Optional.empty()), options, layers,
                stack().size(), (_, _) -> {});
        return finish(tape, x, options);
    }

    LayerStack.Pass pass(Tape tape, LayerInput entry, ContextParallel context) {
        return entry.images.adding(stack.packed(tape, entry.rows(), Optional.empty()), context);
    }

    /** From the output of the last layer to the hidden states of the given rows. */
    Tensor leave(Tape tape, LayerInput entry, ContextParallel context, Tensor x, ForwardOptions options) {
        return entry.given(tape, context.all(tape, finish(tape, x, options)));
    }

    private Tensor finish(Tape tape, Tensor x, ForwardOptions options) {
        options.before(tape, Stream.concat(finalParameters(), untiedHead()));
        return finish(tape, x);
    }

    /**
     * Copies this model's top layers and last norm, dense and without an adapter. The branch reads the hidden states
     * below the copied layers. It shares all other weights, so this model must stay open longer than the branch.
     *
     * @param layers the number of layers to copy
     * @throws ModelException if the model has fewer layers or is an encoder-decoder
     */
    public Decoder branch(int layers) { return new CriticBranch(this, layers); }

    /**
     * This rank's part of the model for inference ({@link TensorParallel}): some heads of each layer and some inner
     * columns of its feed-forward. All ranks run the same passes together, and each rank gets the hidden states of the
     * whole model.
     *
     * <p>The part shares this model's tables, norms and head, so this model must stay open longer than the part. If
     * this model's layers train later, the part does not change.
     *
     * @throws ModelException if {@link #splits} returns false
     */
    public Decoder part(Collective among) { return new DecoderPart(this, among); }

    /** Whether the model can be split into this number of {@linkplain #part parts}. */
    public boolean splits(int parts) { return parts <= tensorRanks(); }

    @Override public int tensorRanks() { return virtual.isPresent() ? 1 : spec.parts(); }

    @Override public String splitLimit() {
        return virtualTokens() == 0 ? stack.splitLimit() : "The virtual tokens of the adapter cannot be split.";
    }

    /** The ranks that compute this model together, each with a {@link #part}. A whole model has only this rank. */
    public Collective ranks() { return Collective.ALONE; }

    /**
     * The input of the first layer.
     *
     * @param wide the layout of given and learned rows, if learned rows were added
     */
    record LayerInput(ImageRows images, Tensor x, Optional<VirtualRows> wide) {
        /** The batch, including virtual tokens. */
        TokenBatch rows() { return images.rows(); }

        Tensor given(Tape tape, Tensor hidden) { return wide.map(all -> all.givenRows(tape, hidden)).orElse(hidden); }
    }

    LayerInput enter(Tape tape, TokenBatch rows, ForwardOptions.EmbeddingChange embedded) {
        requireFits(virtualTokens() + rows.longestUnpadded());
        if (virtual.orElse(null) instanceof TokenPrefix.Embedded prompt) {
            VirtualRows wide = VirtualRows.of(rows, virtualTokens(), vocabulary());
            Tensor tokens = embedded.change(tape, tokens(tape, rows.ids()), rows);
            Tensor all = prompt.before(tape, tokens, wide);
            ImageRows images = new ImageRows(tape, this, wide.rows(), 0);
            return new LayerInput(images, images.place(tape, entering(tape, all, wide.rows().positions())),
                    Optional.of(wide));
        }
        TokenBatch moved = rows.after(virtualTokens());
        Tensor x = embedded.change(tape, entering(tape, tokens(tape, moved.ids()), moved.positions()), moved);
        ImageRows images = new ImageRows(tape, this, moved, 0);
        return new LayerInput(images, withLayerInputs(tape, images.place(tape, x), images.ids(this)), Optional.empty());
    }

    Tensor embed(Tape tape, Tensor ids, Tensor at) {
        return withLayerInputs(tape, entering(tape, tokens(tape, ids), at), ids);
    }

    Tensor embed(Tape tape, ImageRows images) {
        Tensor ids = images.rows().ids();
        return withLayerInputs(tape, images.place(tape, entering(tape, tokens(tape, ids), images.rows().positions())),
                images.ids(this));
    }

    private Tensor withLayerInputs(Tape tape, Tensor embedded, Tensor ids) {
        return layerInputs.map(inputs -> inputs.append(tape, embedded, ids, config().wholeNumber("pad_token_id", 0)))
                .orElse(embedded);
    }

    private Tensor tokens(Tape tape, Tensor ids) {
        return Ops.scale(tape, words.rows(tape, ids), spec.multipliers().embedding());
    }

    private Tensor entering(Tape tape, Tensor tokens, Tensor at) {
        Tensor placed = placed(tape, tokens, at);
        Tensor normed = wordsNorm.map(layer -> layer.apply(tape, placed)).orElse(placed);
        return Ops.dropout(tape, normed, spec.dropout().embedding());
    }

    /** The number of layers that a {@link #branch} has copied; for other models, the number of all layers. */
    public int branchLayers() { return stack().size(); }

    /** Puts learned tokens before every sequence, or removes them if {@code tokens} is empty. */
    public void virtual(Optional<TokenPrefix> tokens) {
        stack.virtual(tokens);
        virtual = tokens;
    }

    /** The number of learned tokens that the adapter puts before every sequence; 0 without such an adapter. */
    public int virtualTokens() { return virtual.map(TokenPrefix::count).orElse(0); }

    @Override public int longest() { return super.longest() - virtualTokens(); }

    @Override
    public int contextRanks() { return virtual.orElse(null) instanceof TokenPrefix.PerLayer ? 1 : spec.parts(); }

    /** The embedding rows of some tokens, [T, D]. */
    public Tensor embedded(Tensor ids) { return words.rows(Tape.inference(), ids); }

    @Override List<? extends Layer> stack() { return stack.layers(); }

    @Override Stream<Parameter> current(int layer) { return stack.current(layer); }

    LayerStack layerStack() { return stack; }

    /** Whether padded rows would only cost time. They help libraries that make a kernel for each shape. */
    @Internal
    public boolean needsNoPadding() {
        return (device.isCpu() && dtype == DType.FLOAT32 || CheckpointSource.packsDense(dtype, device))
                && (linears().anyMatch(Linear::isPacked) || !quantised().isEmpty());
    }

    /** An empty cache for {@code slots} sequences of up to {@code capacity} tokens. */
    public DecodeCache cache(int slots, int capacity) {
        requireFits(virtualTokens() + capacity);
        return stack.cache(slots, capacity, virtualTokens());
    }

    /** The bytes that a full slot of a {@link #cache} takes. */
    public long cacheBytes(int capacity) { return stack.cacheBytes(virtualTokens() + capacity); }

    /** The number of keys and values that a {@link #cache} holds for each token, in all layers. */
    public long cachedPerToken() { return stack.cachedPerToken(); }

    /**
     * Reads prompts into new slots of a cache, after the live slots. On the CPU, threads share the prompts if there are
     * enough.
     *
     * @return the hidden state of each prompt's last token, [N, D]
     * @throws ModelException for a token outside the vocabulary
     */
    public Tensor prefill(List<int[]> prompts, DecodeCache cache) {
        return prefill(prompts, prompts.stream().mapToInt(prompt -> prompt.length).toArray(), cache);
    }

    /**
     * As {@link #prefill(List, DecodeCache)}, for sequences that the model has partly written.
     *
     * @param prompts the number of prompt tokens in each sequence
     */
    public Tensor prefill(List<int[]> sequences, int[] prompts, DecodeCache cache) {
        return prefillPrompts(sequences.stream().map(TileIndex::resolve).toList(), prompts, cache);
    }

    /** As {@link #prefill(List, int[], DecodeCache)}, with given images. */
    @Internal
    public Tensor prefillPrompts(List<Prompt> sequences, int[] prompts, DecodeCache cache) {
        return new CacheReader(this).prefill(sequences, prompts, cache);
    }

    /**
     * Whether {@link #extend} can add tokens to a sequence. An encoder-decoder cannot, because it reads a prompt as a
     * whole.
     */
    public boolean extendsSequences() { return stack.lengthens(); }

    /**
     * Reads several more tokens into one live slot.
     *
     * @return their hidden states, [tokens, D]
     * @throws ModelException for a token outside the vocabulary
     */
    public Tensor extend(int slot, int[] tokens, DecodeCache cache) {
        return extend(slot, TileIndex.resolve(tokens), cache);
    }

    /** As {@link #extend(int, int[], DecodeCache)}, with given images. */
    @Internal
    public Tensor extend(int slot, Prompt tokens, DecodeCache cache) {
        return new CacheReader(this).extend(slot, tokens, cache, CacheReader.Output.HIDDEN);
    }

    /** As {@link #extend(int, Prompt, DecodeCache)}, followed by the head. Returns the scores, [tokens, V]. */
    @Internal
    public Tensor extendLogits(int slot, Prompt tokens, DecodeCache cache) {
        return new CacheReader(this).extend(slot, tokens, cache, CacheReader.Output.LOGITS);
    }

    /** Whether one pass can read {@linkplain #extendLogits(List, int[], DecodeCache) extensions of several slots}. */
    @Internal
    public boolean extendsTogether(DecodeCache cache) { return new CacheReader(this).extendsTogether(cache); }

    /** Whether a pass over up to {@link ParallelFor#FEW_ROWS} tokens now gives the bits of single steps. */
    @Internal
    public boolean extendsExactly(DecodeCache cache) {
        return extendsTogether(cache) && new CacheReader(this).isBrief(ParallelFor.FEW_ROWS, cache);
    }

    /** Reads the tokens of each extension in turn, and returns the scores after each token, [tokens, V]. */
    @Internal
    public Tensor extendLogits(List<DecodeCache.Extension> extensions, int[] tokens, DecodeCache cache) {
        return new CacheReader(this).extend(extensions, tokens, cache);
    }

    /** Reads one more token for every live slot and returns the hidden states, [live, D]. */
    public Tensor decode(int[] tokens, DecodeCache cache) {
        return new CacheReader(this).decode(tokens, cache, CacheReader.Output.HIDDEN);
    }

    /** As {@link #decode}, followed by the head. Returns the scores of the next tokens, [live, V]. */
    public Tensor decodeLogits(int[] tokens, DecodeCache cache) {
        return new CacheReader(this).decode(tokens, cache, CacheReader.Output.LOGITS);
    }

    /** All projections, including the head. */
    Stream<Linear> linears() { return modules.linears().stream(); }

    private void requireFits(int length) {
        if (spec.embedding().learnedPositions() && length > super.longest()) {
            String virtual = virtualTokens() == 0 ? "" : " (" + virtualTokens() + " virtual ones included)";
            throw new ModelException("a sequence of " + length + " tokens" + virtual + ", expected at most "
                    + super.longest() + ", the model's learned positions: shorten max_length");
        }
    }

    /** All parameters in the order of the forward pass, each once, followed by the active adapter's parameters. */
    @Override public List<Parameter> parameters() { return modules.all(); }

    @Override public Backbone backbone() { return this; }

    @Override public List<Parameter> heads() { return List.of(head().weight()); }

    @Override public ObjectNode savedConfig() { return config.json(); }

    @Override public void close() {
        vision().close();
        closeText();
    }

    /** Frees everything but the vision tower. */
    final void closeText() {
        weights.close();
        stack.close();
        returnFreedMemory();
    }
}
