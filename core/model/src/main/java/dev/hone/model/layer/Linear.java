package dev.hone.model.layer;

import module java.base;
import dev.hone.model.layer.ParameterSource.Part;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.QuantisedOps;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.prepacked.PrepackedMatrix;
import dev.hone.tensor.quantised.PackedFactors;
import dev.hone.tensor.quantised.PackedWeight;

/**
 * A linear projection. It can combine several named matrices that read the same rows, and runs them as one product. The
 * matrix is dense or quantised. An adapter can compute the result instead, or replace the matrix with a dense copy
 * ({@link ModuleWeight}). On a CPU, quantised and frozen matrices are packed, and all products read them in place.
 */
public final class Linear {
    /** The bytes of a quantised weight in the dense copy that a GPU generates with. */
    public static final int CODE_LAYOUT_BYTES = 2;
    private final ModuleWeight weight;
    private final Optional<ModuleWeight> bias;
    private final boolean inOut;
    private Optional<Adapter> adapter = Optional.empty();
    private Optional<PrepackedMatrix> prepacked = Optional.empty();
    /** Whether products with packed integer weights round their inputs to 16 bits. */
    private boolean rounds;
    /** Whether large products with packed weights compute in bfloat16. */
    private boolean narrows;
    private Optional<PackedAdapter> packedAdapter = Optional.empty();

    private record PackedAdapter(Adapter adapter, PackedFactors factors) {}

    /** An adapter that computes the result of a projection while it is active. */
    public interface Adapter {
        /** @param dropout the random key for the adapter's dropout; without one, there is no dropout */
        Pass pass(Tensor x, Optional<RandomKey> dropout);

        /** The matrix including the adapter's change, in the checkpoint's layout. It belongs to the open scope. */
        Tensor merged();

        /** The dropout probability for the adapter's input in training. */
        double dropout();

        /** The trainable parameters. */
        Stream<Parameter> parameters();

        /** A copy of its factors, if it only adds their product to the projection's. The caller owns it. */
        default Optional<PackedFactors> packed() { return Optional.empty(); }
    }

    /** A forward pass whose caller runs backward itself. */
    public interface Pass {
        /** [T, O]. */
        Tensor output();

        /**
         * Accumulates the gradients of the parameters.
         *
         * @param gradient of the output, [T, O]
         * @param wanted whether to return the gradient of the rows
         * @return the gradient of the rows, [T, I], if {@code wanted}
         */
        Optional<Tensor> backward(Tensor gradient, boolean wanted);

        /** The tensors that backward reads, other than the rows and the output. */
        List<Tensor> kept();
    }

    /** @param weight [O, I], or [I, O] if {@code inOut} */
    public Linear(ModuleWeight weight, Optional<ModuleWeight> bias, boolean inOut) {
        this.weight = weight;
        this.bias = bias;
        this.inOut = inOut;
    }

    /** The weight of a projection that is never quantised, such as a head. */
    public Parameter weight() { return weight.now(); }

    /** The matrix in use if it is dense. */
    public Optional<Parameter> dense() {
        return weight.codes().isPresent() ? Optional.empty() : Optional.of(weight());
    }

    public Optional<Parameter> bias() { return bias.map(ModuleWeight::now); }

    Optional<ModuleWeight> heldBias() { return bias; }

    /**
     * The matrix that this projection currently uses, in the checkpoint's layout. A dense matrix without an adapter is
     * returned directly and may be sharded. Any other result belongs to the open scope.
     *
     * @param dtype the type for dequantised values
     */
    public Tensor merged(DType dtype) {
        if (adapter.isEmpty() && weight.codes().isEmpty()) { return weight().value(); }
        List<Tensor> kept = weight.tensors();
        kept.forEach(Tensor::unshard);
        try {
            return adapter.map(Adapter::merged)
                    .orElseGet(() -> weight.codes().orElseThrow().whole(Parameter::value, dtype));
        } finally {
            kept.forEach(Tensor::reshard);
        }
    }

    public boolean inOut() { return inOut; }

    /** I, the number of input columns. */
    public long inputs() { return weight.weight().shape()[inOut ? 0 : 1]; }

    /** O, the number of output columns. */
    public long outputs() { return weight.weight().shape()[inOut ? 1 : 0]; }

    public ModuleWeight held() { return weight; }

    public Optional<Adapter> adapter() { return adapter; }

    public void adapter(Optional<Adapter> other) { adapter = other; }

    /** The maximum number of bytes that {@link #layOut} copies. */
    public long layoutBytes() {
        if (isPacked()) { return 0; }
        Tensor stored = dense().map(Parameter::value).orElseGet(() -> weight.tensors().getFirst());
        return layoutBytes(inputs() * outputs(), weight.codes().isPresent(), stored.dtype(), stored.device());
    }

    /** As {@link #layoutBytes()}, for a number of weights that are quantised, or dense and not packed. */
    public static long layoutBytes(long weights, boolean quantised, DType dtype, Device device) {
        if (device.isCpu()) { return quantised ? 0 : weights * dtype.bytes(); }
        return quantised ? weights * CODE_LAYOUT_BYTES : 0;
    }

    /** Whether the matrix is packed, so that generation needs no copy of it. */
    public boolean isPacked() { return withPacked(packed -> packed).isPresent(); }

    /** Whether a product with this many rows needs no op of libtorch. */
    public boolean multipliesPacked(int rows) {
        return (adapter.isEmpty() || factors(rows).isPresent())
                && prepacked.map(copy -> copy.multipliesPacked(rows)).orElseGet(this::isPacked);
    }

    /** The packed factors of the active adapter. */
    private Optional<PackedFactors> factors(long rows) {
        return packedAdapter
                .filter(packed -> packed.adapter() == adapter.orElse(null) && packed.factors().supports(rows))
                .map(PackedAdapter::factors);
    }

    /** Reads the matrix in use if it is packed. */
    private <T> Optional<T> withPacked(Function<PackedWeight, T> reader) {
        Optional<QuantisedWeight> codes = weight.codes();
        if (codes.isPresent()) { return PackedWeight.of(codes.get().matrices()).map(reader); }
        return inOut ? Optional.empty() : weight().value().withCompact(values -> reader.apply((PackedWeight) values));
    }

    /**
     * Prepares for generation. A packed matrix stays in place, and its integer products round their inputs to 16 bits.
     * Another matrix is copied to a faster layout for steps with few rows, if there is one. It must not change until
     * {@link #forgetLayout}.
     */
    public void layOut(long rows) {
        forgetLayout();
        rounds = isPacked();
        if (rounds) { return; }
        try (Scope scope = Scope.open()) {
            prepacked = weight.codes().map(codes -> PrepackedMatrix.of(codes.matrices())).orElseGet(() -> {
                Tensor stored = weight().value();
                return PrepackedMatrix.of(inOut ? stored.t() : stored, rows);
            });
        }
    }

    /** From now on, a packed matrix multiplies many rows in bfloat16. A few rows would not repay their conversion. */
    public void narrowLargeProducts() { narrows = isPacked() && dense().isPresent(); }

    /** After {@link #layOut} on a CPU: packs the active adapter. It must not change until {@link #forgetLayout}. */
    public void layOutAdapter() {
        if (!isLaidOut() || denseCopy().isPresent() || packedAdapter.isPresent()) { return; }
        packedAdapter = adapter.flatMap(active -> active.packed().map(factors -> new PackedAdapter(active, factors)));
    }

    /** As {@link #layOut}, but a dense matrix gets a copy that is rounded to 8 bits. */
    public void layOutRounded(long rows) {
        forgetLayout();
        try (Scope scope = Scope.open()) {
            prepacked = dense().map(parameter -> parameter.value().here())
                    .flatMap(stored -> PrepackedMatrix.rounded(inOut ? stored.t() : stored));
        }
        if (prepacked.isEmpty()) { layOut(rows); }
    }

    /** The dense matrix that {@link #layOut} has made of a quantised one on a GPU. */
    public Optional<Tensor> denseCopy() { return prepacked.flatMap(PrepackedMatrix::dense); }

    /** As {@link PrepackedMatrix#suitsThreadsWith}. Each thread would dequantise all codes that are not packed. */
    public boolean suitsThreadsWith(int rows) {
        if (prepacked.isPresent()) { return prepacked.get().suitsThreadsWith(rows); }
        return withPacked(packed -> packed.suitsThreadsWith(rows)).orElseGet(() -> weight.codes().isEmpty());
    }

    /** Whether the layout of {@link #layOut} holds codes, which each product must widen. */
    public boolean widens() {
        return prepacked.map(PrepackedMatrix::holdsCodes)
                .orElseGet(() -> rounds && withPacked(PackedWeight::holdsCodes).orElse(false));
    }

    public boolean isLaidOut() { return rounds || prepacked.isPresent(); }

    public void forgetLayout() {
        rounds = false;
        prepacked.ifPresent(PrepackedMatrix::close);
        prepacked = Optional.empty();
        packedAdapter.ifPresent(packed -> packed.factors().close());
        packedAdapter = Optional.empty();
    }

    private Optional<PrepackedMatrix> prepacked(Tensor x) { return prepacked.filter(matrix -> matrix.supports(x)); }

    /** [T, I] → [T, O]. */
    public Tensor apply(Tape tape, Tensor x) {
        if (adapter.isPresent()) { return adapted(tape, x); }
        if (!tape.isRecording() && (rounds || prepacked(x).isPresent() || isPacked())) { return affine(x); }
        Optional<QuantisedWeight> codes = weight.codes();
        if (codes.isPresent()) { return QuantisedOps.linear(tape, x, codes.get().matrices(), bias()); }
        if (!weight().trainable() && isPacked()) {
            boolean differentiates = tape.requiresGrad(x) || bias().filter(Parameter::trainable).isPresent();
            return differentiates ? record(tape, x, pass(x, Optional.empty())) : affine(x);
        }
        return inOut ? Ops.linearInOut(tape, x, weight(), bias()) : Ops.linear(tape, x, weight(), bias());
    }

    private Tensor adapted(Tape tape, Tensor x) {
        Optional<PackedFactors> factors = factors(x.size(0));
        if (factors.isEmpty() || tape.isRecording() || tape.drops() || x.dtype() != factors.get().dtype()) {
            return widened(tape, x);
        }
        Tensor y = affine(x);
        factors.get().addTo(y, x);
        return y;
    }

    /**
     * As {@link #apply}, but computes in the type of the rows instead of the weights' type. Without an adapter, W must
     * be stored as [O, I].
     */
    public Tensor widened(Tape tape, Tensor x) {
        return record(tape, x, pass(x, tape.drops() ? Optional.of(tape.randomness()) : Optional.empty()));
    }

    private static Tensor record(Tape tape, Tensor x, Pass pass) {
        return tape.record(pass.output(), gradient -> {
            pass.backward(gradient, tape.requiresGrad(x)).ifPresent(byX -> tape.addGradient(x, byX));
            pass.kept().forEach(Tensor::close);
        });
    }

    /**
     * As {@link #widened}, for a caller that runs backward itself.
     *
     * @param dropout the random key for an adapter's dropout; without one, there is no dropout
     */
    public Pass pass(Tensor x, Optional<RandomKey> dropout) {
        return adapter.map(active -> active.pass(x, dropout)).orElseGet(() -> new Plain(this, x, affine(x)));
    }

    record Plain(Linear linear, Tensor x, Tensor output) implements Pass {
        @Override public Optional<Tensor> backward(Tensor gradient, boolean wanted) {
            linear.accumulate(x, gradient);
            return wanted ? Optional.of(linear.inputGradient(gradient)) : Optional.empty();
        }

        @Override public List<Tensor> kept() { return List.of(); }
    }

    /**
     * Accumulates the gradients of the weight, stored as [O, I], and of the bias.
     *
     * @param gradient of the output
     */
    public void accumulate(Tensor x, Tensor gradient) {
        if (weight().trainable()) { weight().accumulate(gradient.t().matmul(x)); }
        bias().filter(Parameter::trainable).ifPresent(shift -> shift.accumulate(gradient.sum(0, false)));
    }

    /** Computes x·Wᵀ without the bias, in the type of the rows. It records no backward step. */
    public Tensor product(Tensor x) {
        if (narrows && x.dtype() == DType.FLOAT32 && x.size(0) > PackedWeight.FEW_ROWS) {
            if (PackedWeight.isFastInBfloat16()) {
                Kernels kernels = Kernels.of(x.device());
                return Scope.tidy(() -> withPacked(packed -> packed.wideProduct(kernels.narrowed(x))).orElseThrow());
            }
            if (!ParallelFor.isInBriefPass()) { // libtorch has the faster product
                return Scope.tidy(() -> product(x.to(DType.BFLOAT16)).to(DType.FLOAT32));
            }
        }
        Optional<PrepackedMatrix> prepacked = prepacked(x);
        if (prepacked.isPresent()) { return prepacked.get().product(x, Optional.empty()); }
        return withPacked(packed -> rounds && packed.supports(x)
                ? packed.product(x, true)
                : QuantisedOps.product(x, packed.parts()))
                .or(() -> weight.codes().map(codes -> QuantisedOps.product(x, codes.matrices())))
                .orElseGet(() -> x.matmul(matrix(x.dtype())));
    }

    /** Computes x·Wᵀ + bias in the type of the rows. It records no backward step. */
    public Tensor affine(Tensor x) {
        if (bias.isEmpty()) { return product(x); }
        Tensor shift = as(bias.get().now(), x.dtype());
        Optional<PrepackedMatrix> prepacked = prepacked(x);
        if (prepacked.isPresent()) { return prepacked.get().product(x, Optional.of(shift)); }
        if (weight.codes().isEmpty() && !isPacked()) { return shift.addMatmul(x, matrix(x.dtype())); }
        Tensor y = product(x);
        Kernels.of(y.device()).addBias(y, shift);
        return y;
    }

    /** Computes the gradient of the rows, g·W, from the gradient of the product. */
    public Tensor inputGradient(Tensor gradient) {
        return weight.codes().map(codes -> QuantisedOps.inputGradient(gradient, codes.matrices()))
                .or(() -> withPacked(packed -> QuantisedOps.inputGradient(gradient, packed.parts())))
                .orElseGet(() -> gradient.matmul(matrix(gradient.dtype()).t()));
    }

    /** [I, O]. */
    private Tensor matrix(DType dtype) {
        Tensor stored = as(weight(), dtype);
        return inOut ? stored : stored.t();
    }

    public static Tensor as(Parameter parameter, DType dtype) { return Tensors.as(dtype, parameter.value()); }

    Stream<ModuleWeight> weights() { return Stream.concat(Stream.of(weight), bias.stream()); }

    /** The dense parameters. */
    public Stream<Parameter> parameters() { return weights().flatMap(ModuleWeight::parameters); }

    /**
     * The names and sizes of a projection's matrices. Names have no {@code .weight} or {@code .bias} ending.
     *
     * @param outputs the number of output columns of each matrix
     */
    public record Shape(List<String> names, List<Long> outputs, long inputs, boolean bias, boolean inOut) {
        /** The shape of a single matrix, stored as [O, I]. */
        public static Shape of(String name, long outputs, long inputs, boolean bias) {
            return new Shape(List.of(name), List.of(outputs), inputs, bias, false);
        }

        private List<Part> parts(String ending, LongFunction<long[]> shape) {
            return IntStream.range(0, names.size())
                    .mapToObj(i -> new Part(names.get(i) + ending, shape.apply(outputs.get(i)))).toList();
        }
    }

    public static Linear make(ParameterSource source, Shape shape, Start start) {
        List<Part> weights = shape.parts(".weight",
                outputs -> shape.inOut ? new long[]{shape.inputs, outputs} : new long[]{outputs, shape.inputs});
        WeightStorage weight = source.weight(weights, start, shape.inOut);
        return new Linear(new ModuleWeight(weight), shape.bias
                ? Optional.of(new ModuleWeight(
                        source.make(shape.parts(".bias", outputs -> new long[]{outputs}), Start.constant(0))))
                : Optional.empty(), shape.inOut);
    }
}
