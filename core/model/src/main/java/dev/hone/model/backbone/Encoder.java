package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.model.family.InputConvolution;
import dev.hone.model.family.RelativePositions;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.ConvolutionBranch;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.natives.NativeKernels;

/**
 * A bidirectional encoder such as BERT (arXiv 1810.04805). It embeds tokens, positions and token types, and its layers
 * normalise after each residual connection. ModernBERT (arXiv 2412.13663) has rotary positions and windows instead, and
 * normalises before each half of a layer. MPNet and DeBERTa have {@link RelativePositions}.
 */
public final class Encoder extends Backbone {
    /** The most tokens of a {@link ParallelFor#briefPass}. */
    private static final int BRIEF_TOKENS = 512;

    private final List<ResidualLayer> layers;
    private final RopeTables ropes;
    private final Optional<RelativeAttention> relative;
    private final Optional<ConvolutionBranch> convolution;

    Encoder(HubConfig config, Families.Family family, ParameterSource source, DType dtype, Device device) {
        super(config, family, source, dtype, device);
        TensorNames names = family.names();
        // the norm of the embeddings is also that of the first attention
        TensorNames first = spec.norm().first() ? names.withoutFirstNorm() : names;
        this.layers = IntStream.range(0, spec.size().layers())
                .mapToObj(layer -> ResidualLayer.make(layer, spec, layer == 0 ? first : names, source)).toList();
        this.ropes = new RopeTables(spec.attention().ropes(), dtype, device);
        this.relative = RelativePositions.of(config).map(form -> RelativeAttention.make(form, spec, names, source));
        this.convolution = InputConvolution.of(config).map(form -> ConvolutionBranch.make(form, spec, source));
    }

    @Override List<ResidualLayer> stack() { return layers; }

    @Override Stream<Parameter> sharedParameters() {
        return Stream.concat(relative.stream().flatMap(RelativeAttention::parameters),
                convolution.stream().flatMap(ConvolutionBranch::parameters));
    }

    @Override public ModuleTree.Body body() {
        ModuleTree.Body body = super.body();
        return new ModuleTree.Body(
                Stream.concat(body.linears().stream(), relative.stream().flatMap(each -> each.projections().stream()))
                        .toList(),
                Stream.concat(body.embeddings().stream(), relative.stream().map(RelativeAttention::table)).toList(),
                Stream.of(body.norms().stream(), relative.flatMap(RelativeAttention::norm).stream(),
                        convolution.stream().map(ConvolutionBranch::norm)).flatMap(stream -> stream).toList(),
                body.routers());
    }

    /** Always false, because a token also attends to later tokens. */
    @Override public boolean sharesPrefixes(boolean dropout) { return false; }

    /** As {@link #hidden(Tape, TokenBatch, ForwardOptions, int[])}, with type 0 for every token. */
    @Override public Tensor hidden(Tape tape, TokenBatch rows, ForwardOptions options) {
        return hidden(tape, rows, options, new int[rows.tokens()]);
    }

    /**
     * Hidden states of the last layer, [T, D].
     *
     * @param tokenTypes [T] the type of each token: 0, or 1 in the second of two texts
     * @throws ModelException if a sequence is longer than the position table, or the model lacks a token type
     */
    public Tensor hidden(Tape tape, TokenBatch rows, ForwardOptions options, int[] tokenTypes) {
        Supplier<Tensor> pass = () -> hidden(tape, rows, options, tokenTypes, (x, layer) -> {});
        return !tape.isRecording() && isBrief(rows.tokens()) ? ParallelFor.briefPass(pass) : pass.get();
    }

    /** Whether several threads may each run their own inference pass, which then needs hardly an op of libtorch. */
    public boolean suitsThreads() { return isBrief(1) && sharded().isEmpty(); }

    /** As {@link CacheReader#isBrief}. The kernels of an encoder have neither rotary nor relative positions. */
    boolean isBrief(int tokens) {
        boolean plainLayers = spec.embedding().learnedPositions() && relative.isEmpty() && convolution.isEmpty()
                && spec.feedForward().activation() == Activation.GELU;
        return tokens <= BRIEF_TOKENS && plainLayers && dtype == DType.FLOAT32 && NativeKernels.isLoaded()
                && layers.stream().flatMap(ResidualLayer::linears).allMatch(linear -> linear.multipliesPacked(tokens));
    }

    /**
     * Passes all hidden states of an inference pass to {@code states}, each [T, D] with its index: 0 for the
     * embeddings, then 1 to L for the outputs of the layers. Every token has type 0.
     */
    public void eachHidden(TokenBatch rows, ObjIntConsumer<Tensor> states) {
        states.accept(hidden(Tape.inference(), rows, ForwardOptions.PLAIN, new int[rows.tokens()], states),
                layers.size());
    }

    private Tensor hidden(Tape tape, TokenBatch rows, ForwardOptions options, int[] tokenTypes,
            ObjIntConsumer<Tensor> entering) {
        applyDropout(tape, options);
        rows.requireSeparate("an encoder's attention is bidirectional");
        if (spec.embedding().learnedPositions() && rows.longestUnpadded() > longest()) {
            throw new ModelException(
                    "a sequence of " + rows.longestUnpadded() + " tokens, expected at most " + longest()
                            + ", the model's learned positions: shorten max_length");
        }
        requireKnown(tokenTypes, rows.tokens());
        Tensor embedded = options.embedded().change(tape, embed(tape, rows, tokenTypes), rows);
        Tensor x = Ops.dropout(tape, wordsNorm.orElse(norm).apply(tape, embedded), spec.dropout().embedding());
        Attending attending = attending(tape, rows);
        int[] read = IntStream.of(options.read()).distinct().toArray();
        Optional<Tensor> needed = read.length == 0 ? Optional.empty() : Optional.of(TokenBatch.index(read, device));
        LayerStack.Pass pass = (on, input, layer, how) -> {
            UnaryOperator<Tensor> plain = given -> new LayerPass(on, attending, layer,
                    layer + 1 == layers.size() ? needed : Optional.empty()).run(layers.get(layer), given, how);
            return layer == 0 && convolution.isPresent()
                    ? convolution.get().around(on, input, rows.starts(), plain)
                    : plain.apply(input);
        };
        Tensor last = through(tape, x, pass, options, 0, stack().size(), entering);
        return spec.norm().first() ? norm.apply(tape, last) : last;
    }

    private Attending attending(Tape tape, TokenBatch rows) {
        double dropout = tape.drops() ? spec.dropout().attention() : 0;
        if (relative.isPresent()) {
            return relative.get().of(rows.starts(), layer -> layers.get(layer).linears().findFirst().orElseThrow(),
                    dtype,
                    device, dropout);
        }
        Kernels kernels = Kernels.of(device);
        IntFunction<Attention> attention = ropes.byLayer(ropes.angles(table -> table.of(rows)), angles -> {
            Attention.Plan plan = new Attention.Plan(spec.attention().shape(), dtype, rows.starts(),
                    rows.packed().parents(), rows.packed().shared(), 0, false, dropout, angles, Optional.empty());
            return kernels.attention(plan);
        });
        return Attending.of(attention, Optional.empty(), dropout > 0);
    }

    /** @param read the only rows that the layer computes after its attention; empty = all */
    private record LayerPass(Tape tape, Attending attending, int index,
            Optional<Tensor> read) implements ResidualLayer.Context {
        @Override public Tensor attend(Tensor qkv) { return attending.attend(tape, qkv, index); }

        @Override
        public Tensor needed(Tensor rows) { return read.isEmpty() ? rows : Ops.rows(tape, rows, read.get()); }

        Tensor run(ResidualLayer layer, Tensor x, ForwardOptions options) {
            Tensor rows = layer.forward(tape, x, this, options);
            if (read.isEmpty()) { return rows; }
            try (Tensor zeros = Tensors.zerosLike(x)) {
                return Ops.replaceRows(tape, zeros, read.get(), rows);
            }
        }
    }

    private Tensor embed(Tape tape, TokenBatch rows, int[] tokenTypes) {
        Tensor sum = placed(tape, words.rows(tape, rows.ids()), rows.positions());
        if (types.isPresent()) { sum = tape.add(sum, types.get().rows(tape, Tensors.indices(tokenTypes).to(device))); }
        if (tasks.isPresent()) { sum = tape.add(sum, tasks.get().rows(tape, Tensors.zerosLike(rows.ids()))); }
        return sum;
    }

    @Override public void close() {
        ropes.close();
        super.close();
    }

    private void requireKnown(int[] tokenTypes, int tokens) {
        if (tokenTypes.length != tokens) {
            throw new IllegalArgumentException(
                    tokenTypes.length + " token types for " + tokens + " tokens: expected one each");
        }
        int most = Math.max(1, spec.embedding().tokenTypes());
        IntStream.of(tokenTypes).filter(type -> type < 0 || type >= most).findFirst().ifPresent(type -> {
            throw new ModelException("token type " + type + ": expected 0 to " + (most - 1)
                    + ", the model's type_vocab_size");
        });
    }
}
