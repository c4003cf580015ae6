package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.QuantisedWeight;
import dev.hone.model.layer.StreamGates;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * Turns packed tokens into hidden states, which a head reads. It consists of embeddings, layers and a norm, as
 * described by its {@link ModelSpec}.
 */
public abstract sealed class Backbone implements AutoCloseable permits Decoder, Encoder {
    /** The most weights in the embedding and one square matrix of a tiny model. */
    private static final int TINY = 1 << 17;

    final HubConfig config;
    final ModelSpec spec;
    final DType dtype;
    final Device device;
    final Embedding words;
    final Optional<Embedding> positions;
    final Optional<Embedding> types;
    final Optional<Embedding> tasks;
    final Optional<NormLayer> wordsNorm;
    final Optional<LayerInputs> layerInputs;
    /** The norm after the last layer, or after the embedding of an encoder. */
    final NormLayer norm;
    /** Joins several residual streams after that norm. */
    private final Optional<StreamGates> merge;
    private final Vision vision;
    private volatile List<List<Tensor>> matrices = List.of();
    private OptionalDouble residualDropout = OptionalDouble.empty();

    /** Requests every parameter from the source. The caller then finishes the source. */
    Backbone(HubConfig config, Families.Family family, ParameterSource source, DType dtype, Device device) {
        GpuCheck.require(device);
        TensorNames names = family.names();
        this.config = config;
        this.spec = family.spec().apply(config);
        this.dtype = dtype;
        this.device = device;
        this.vision = new Vision(config, dtype, device);
        this.words = new Embedding(table(source, names.words(), spec.size().vocabulary()));
        this.positions = names.positions().map(name -> new Embedding(table(source, name, spec.size().positions())));
        this.types = names.types().map(name -> new Embedding(table(source, name, spec.embedding().tokenTypes())));
        this.tasks = Optional.of(spec.embedding().taskTypes()).filter(rows -> rows > 0)
                .map(rows -> new Embedding(table(source, names.stored().root() + TensorNames.TASK_TYPES, rows)));
        this.wordsNorm = names.wordsNorm().map(name -> NormLayer.make(source, name, spec.size().hidden(), spec.norm()));
        this.layerInputs = LayerInputs.make(source, spec, names.stored().root());
        this.norm = NormLayer.ofStreams(source, names.norm(), spec);
        this.merge = StreamGates.make(source, names.norm(), spec, false);
    }

    /** Shares the embeddings and norms of {@code whole}, for a model with a part of its layers. */
    Backbone(Backbone whole, ModelSpec part) {
        this.config = whole.config;
        this.spec = part;
        this.dtype = whole.dtype;
        this.device = whole.device;
        this.words = whole.words;
        this.positions = whole.positions;
        this.types = whole.types;
        this.tasks = whole.tasks;
        this.wordsNorm = whole.wordsNorm;
        this.layerInputs = whole.layerInputs;
        this.norm = whole.norm;
        this.merge = whole.merge;
        this.vision = whole.vision;
    }

    /** The layers, from lowest to highest. */
    abstract List<? extends Layer> stack();

    /** Makes a backbone without a head, so that another head can read it. The caller then finishes the source. */
    public static Backbone make(HubConfig config, ParameterSource source, DType dtype, Device device) {
        Families.Family family = Families.of(config);
        return Families.isEncoder(config)
                ? new Encoder(config, family, source, dtype, device)
                : new Decoder(config, family, source, dtype, device, false);
    }

    final Parameter table(ParameterSource source, String name, long rows) {
        return source.make(List.of(new ParameterSource.Part(name, rows, spec.size().hidden())),
                ParameterSource.Start.normal(spec.initialDeviation()));
    }

    public HubConfig config() { return config; }

    public ModelSpec spec() { return spec; }

    public DType dtype() { return dtype; }

    public Device device() { return device; }

    /** The vision tower and the projector, if the model {@linkplain Vision#exists has} them. */
    public Vision vision() { return vision; }

    /** V, the number of rows in the embedding. */
    public int vocabulary() { return spec.size().vocabulary(); }

    /** D, the width of the hidden states. */
    public int width() { return spec.size().hidden(); }

    /** From the output of the last layer to hidden states. */
    final Tensor finish(Tape tape, Tensor x) {
        Tensor normed = norm.apply(tape, x);
        return merge.isEmpty() ? normed : merge.get().read(tape, normed);
    }

    /** The parameters of {@link #finish}. */
    final Stream<Parameter> finalParameters() {
        return Stream.concat(norm.parameters(),
                merge.stream().flatMap(StreamGates::linears).flatMap(Linear::parameters));
    }

    /** Adds position embeddings to the embedded tokens if the model has learned positions. */
    final Tensor placed(Tape tape, Tensor tokens, Tensor at) {
        return positions.map(table -> tape.add(tokens, table.rows(tape, spec.embedding().firstPosition() == 0
                ? at
                : at.add(Tensors.of(new long[]{spec.embedding().firstPosition()}).squeeze(0))))).orElse(tokens);
    }

    /** The maximum number of ranks that can share the tokens of a row in one pass. */
    public int contextRanks() { return 1; }

    /** The maximum number of ranks that can each compute a {@linkplain Decoder#part part} of every layer. */
    public int tensorRanks() { return 1; }

    /** A sentence on what limits {@link #tensorRanks} and {@link #contextRanks}. */
    public String splitLimit() { return "The layers attend in both directions, which cannot be split."; }

    /** The maximum sequence length in tokens. */
    public int longest() { return spec.size().positions() - spec.embedding().firstPosition(); }

    /** The memory cost of one token. */
    public TokenCost load() {
        boolean drops = residualDropout.orElse(spec.dropout().residual()) > 0;
        return TokenCost.of(stack().stream().map(layer -> layer.cost(drops)).toList());
    }

    /** Replaces the dropout on the output of each half of a layer. The saved configuration does not change. */
    public void residualDropout(double probability) { residualDropout = OptionalDouble.of(probability); }

    /** Sets the dropout of a pass. */
    final void applyDropout(Tape tape, ForwardOptions options) {
        if (!options.dropout()) { tape.disableDropout(); }
        tape.residualDropout(residualDropout);
    }

    /** Whether the model has any dropout, apart from that of an adapter. */
    final boolean hasDropout() {
        ModelSpec.Dropout dropout = spec.dropout();
        return dropout.embedding() + dropout.attention() + residualDropout.orElse(dropout.residual()) > 0;
    }

    /** Hidden states after the last norm, [T, D], in {@link #dtype()}. Sequences do not see each other. */
    public abstract Tensor hidden(Tape tape, TokenBatch rows, ForwardOptions options);

    /**
     * Whether sequences that share their first tokens (branches of {@link dev.hone.text.encode.Packed}) get the same
     * results as full, separate sequences. If not, use {@link dev.hone.text.encode.Packed#separate()}.
     *
     * @param dropout whether dropout applies; separate sequences would each draw a different mask
     */
    public abstract boolean sharesPrefixes(boolean dropout);

    /** The projections, tables and norms, without the head's. */
    public ModuleTree.Body body() {
        return new ModuleTree.Body(
                Stream.concat(layerInputs.stream().map(LayerInputs::projection),
                        Stream.concat(stack().stream().flatMap(Layer::linears),
                                merge.stream().flatMap(StreamGates::linears)))
                        .toList(),
                tables().toList(),
                Stream.concat(inputNorms(), inOrder(stack().stream().flatMap(Layer::norms), Stream.of(norm))).toList(),
                stack().stream().flatMap(Layer::routers).toList());
    }

    private Stream<Embedding> tables() {
        return Stream.of(Stream.of(words), positions.stream(), types.stream(), tasks.stream(),
                layerInputs.stream().map(LayerInputs::table)).flatMap(stream -> stream);
    }

    private Stream<NormLayer> inputNorms() {
        return Stream.concat(wordsNorm.stream(), layerInputs.stream().map(LayerInputs::norm));
    }

    private <T> Stream<T> inOrder(Stream<T> ofLayers, Stream<T> ofNorm) {
        return spec.norm().first() ? Stream.concat(ofLayers, ofNorm) : Stream.concat(ofNorm, ofLayers);
    }

    /** Parameters that layers read, but that train with the embeddings. */
    Stream<Parameter> sharedParameters() { return Stream.empty(); }

    /** All dense parameters in the order of the forward pass, each once. */
    public List<Parameter> parameters() {
        return Stream.of(tables().map(table -> table.held().parameter()),
                inputNorms().flatMap(NormLayer::parameters), sharedParameters(),
                layerInputs.stream().flatMap(inputs -> inputs.projection().parameters()),
                inOrder(stack().stream().flatMap(Layer::parameters), finalParameters()))
                .flatMap(stream -> stream).toList();
    }

    /**
     * The parameters that each layer currently uses, including the active adapter's, from the lowest layer to the
     * highest.
     */
    public List<List<Parameter>> layers() {
        return IntStream.range(0, stack().size()).mapToObj(layer -> current(layer).toList()).toList();
    }

    Stream<Parameter> current(int layer) { return stack().get(layer).current(); }

    /**
     * The matrices of each layer without the adapter's, dense or quantised. They hold nearly all of a model's weights.
     */
    public List<List<Tensor>> matrices() {
        List<List<Tensor>> known = matrices;
        if (known.isEmpty()) {
            known = stack().stream().map(layer -> Stream.concat(
                    layer.parameters().map(Parameter::value).filter(value -> value.rank() > 1),
                    layer.quantised().flatMap(codes -> codes.matrices().stream())
                            .flatMap(codes -> codes.tensors().stream()))
                    .toList()).toList();
            matrices = known;
        }
        return known;
    }

    /** The {@link #matrices} whose values are sharded across ranks. */
    public List<Tensor> sharded() {
        return matrices().stream().flatMap(List::stream).filter(Tensor::isSharded).toList();
    }

    /** Runs rows through all layers. */
    final Tensor through(Tape tape, Tensor entered, LayerStack.Pass pass, ForwardOptions given) {
        return through(tape, entered, pass, given, 0, stack().size(), (_, _) -> {});
    }

    /**
     * Runs rows through the layers from {@code first} to before {@code end}.
     *
     * @param entering receives the input of each layer before the layer runs
     */
    final Tensor through(Tape tape, Tensor entered, LayerStack.Pass pass, ForwardOptions given, int first, int end,
            ObjIntConsumer<Tensor> entering) {
        boolean sharded = !sharded().isEmpty();
        ForwardOptions options = sharded ? given.recomputed() : given;
        Tensor x = entered;
        for (int i = first; i < end; i++) {
            int layer = i;
            entering.accept(x, layer);
            Tape.Piece piece = (inner, input) -> pass.layer(inner, input, layer, options);
            x = options.layer(tape, layer, () -> current(layer), x,
                    sharded ? (inner, input) -> here(matrices().get(layer), inner, input, piece) : piece);
            x = pass.after(tape, x, layer);
        }
        return x;
    }

    /** Gathers sharded matrices while a layer computes, in forward and in backward. */
    private static Tensor here(List<Tensor> matrices, Tape tape, Tensor x, Tape.Piece layer) {
        matrices.forEach(Tensor::unshard);
        tape.last(() -> matrices.forEach(Tensor::reshard));
        Tensor result = layer.run(tape, x);
        if (!tape.isRecording()) { matrices.forEach(Tensor::reshard); }
        return result;
    }

    /** The frozen quantised matrices in the order of the forward pass; empty for a dense model. */
    public List<QuantisedWeight> quantised() { return stack().stream().flatMap(Layer::quantised).toList(); }

    @Override public void close() {
        parameters().forEach(Parameter::close);
        quantised().forEach(QuantisedWeight::close);
        returnFreedMemory();
    }

    /** The C library searches the whole heap for this. A tiny model frees too little to be worth that time. */
    final void returnFreedMemory() {
        if ((long) width() * (vocabulary() + width()) > TINY) { CLibrary.returnFreed(); }
    }
}
