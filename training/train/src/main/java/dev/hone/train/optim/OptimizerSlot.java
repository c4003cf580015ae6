package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.kernel.Kernels;

/** The optimizer state of one parameter: moments, number of steps, and a master copy if needed. */
final class OptimizerSlot implements AutoCloseable {
    private final Parameter parameter;
    private final OptimizerMemory memory;
    private final boolean inner;
    private final double rate;
    private final boolean apart;
    private final Tensor weights;
    private final Tensor step = Scope.owned(() -> Tensors.zeros(DType.INT64, 1));
    private final Map<String, Tensor> state = new LinkedHashMap<>();
    private long steps;

    /** @param apart whether to make a master copy even if the parameter's type is wide enough */
    OptimizerSlot(Parameter parameter, ParameterGroups trainees, boolean apart) {
        this.parameter = parameter;
        this.memory = trainees.memory();
        this.inner = trainees.inner().test(parameter);
        this.rate = trainees.rates().applyAsDouble(parameter);
        Tensor value = parameter.value();
        this.apart = apart || apart(parameter, memory);
        state.put(parameter.name() + ".step", step);
        if (this.apart) {
            weights = memory.zeros(value.dtype().wide(), value.device(), value.shape());
            weights.copyFrom(value);
            state.put(parameter.name() + Optimizer.MASTER, weights);
        } else {
            weights = value;
        }
    }

    /**
     * Whether a parameter needs a master copy: its type is narrower than float32, or its state is on another device.
     */
    static boolean apart(Parameter parameter, OptimizerMemory memory) {
        DType dtype = parameter.value().dtype();
        return dtype != dtype.wide() || memory.away(parameter.value().device());
    }

    Parameter parameter() { return parameter; }

    /** Whether state and weights are on another device than the parameter. */
    boolean away() { return memory.away(parameter.value().device()); }

    /** The parameter's gradient, on the device of the weights. */
    Tensor gradient() {
        Tensor gradient = parameter.gradient().orElseThrow();
        return away() ? memory.near(gradient) : gradient;
    }

    /** The weights in full precision. */
    Tensor weights() { return weights; }

    /** Whether {@link #weights} is a master copy, which must be copied to the parameter after a step. */
    boolean apart() { return apart; }

    /** Whether the parameter is a matrix inside a layer. */
    boolean innerMatrix() { return inner && parameter.value().rank() == 2; }

    /** Factor for the learning rate. */
    double rate() { return rate; }

    /** The weight decay of this parameter: 0 for biases and norms. */
    double decay(double weightDecay) { return parameter.value().rank() >= 2 ? weightDecay : 0; }

    /** Adds a moment with the parameter's shape, initially zero. */
    void addMoment(String stateName) { addMoment(parameter.name(), stateName, weights.shape()); }

    void addMoment(String owner, String stateName, long... shape) {
        add(owner + "." + stateName, weights.dtype(), shape);
    }

    /** Adds state of any shape and type, initially zero. */
    void addState(String stateName, DType dtype, long... shape) {
        add(parameter.name() + "." + stateName, dtype, shape);
    }

    private void add(String name, DType dtype, long... shape) {
        state.put(name, memory.zeros(dtype, weights.device(), shape));
    }

    /** Adds a number, initially zero. It is in host memory because the host reads it at every step. */
    void addNumber(String stateName) {
        state.put(parameter.name() + "." + stateName, Scope.owned(() -> Tensors.zeros(DType.FLOAT64, 1)));
    }

    Tensor moment(String stateName) { return moment(parameter.name(), stateName); }

    Tensor moment(String owner, String stateName) {
        return Objects.requireNonNull(state.get(owner + "." + stateName), () -> "no state " + owner + "." + stateName);
    }

    /** The number of the current step, from 1. */
    long steps() { return steps; }

    void advance() {
        steps++;
        step.fill(steps);
    }

    Map<String, Tensor> state() { return state; }

    /** Reads the number of steps from {@link #state} after the tensors were restored. */
    void reload() { steps = step.toLongs()[0]; }

    void roundWhole() { if (apart) { parameter.value().copyFrom(weights); } }

    /**
     * Calls the update for each matrix of a fused parameter with the whole gradient, then copies the new weights to the
     * parameter.
     */
    void eachSlice(BiConsumer<Parameter.Slice, Tensor> update) {
        try (Scope whole = Scope.open()) {
            Tensor gradient = gradient();
            for (Parameter.Slice slice : parameter.slices()) {
                try (Scope scope = Scope.open()) {
                    update.accept(slice, gradient);
                }
            }
        }
        roundWhole();
    }

    /** Calls the update for each piece of the parameter, in order, and copies the new weights to the parameter. */
    void chunks(double gradientScale, Consumer<Chunk> update) {
        try (Scope scope = Scope.open()) {
            Tensor whole = gradient();
            pieces(piece -> {
                Chunk chunk = new Chunk(piece, whole, gradientScale);
                update.accept(chunk);
                if (apart && !away()) { piece.apply(parameter.value()).copyFrom(chunk.weights); }
            });
        }
        if (away()) { roundWhole(); }
    }

    /**
     * Calls the body once per piece, each time in a new scope. The body receives a function that returns the piece [C]
     * of any tensor with the parameter's shape. Pieces are so short that intermediate results of an elementwise update
     * remain in the processor's cache, so several ops cost little more than one pass over memory.
     */
    void pieces(Consumer<UnaryOperator<Tensor>> body) {
        long longest = Kernels.of(weights.device()).piece();
        for (long start = 0; start < weights.count(); start += longest) {
            long from = start;
            long length = Math.min(longest, weights.count() - start);
            try (Scope scope = Scope.open()) {
                body.accept(whole -> whole.view(-1).narrow(0, from, length));
            }
        }
    }

    /**
     * A piece [C] of a parameter during an update. Weights and moments are views to change in place; the gradient is
     * read-only.
     */
    final class Chunk {
        private final UnaryOperator<Tensor> piece;
        private final Tensor weights;
        private final Tensor gradient;

        private Chunk(UnaryOperator<Tensor> piece, Tensor whole, double gradientScale) {
            this.piece = piece;
            weights = piece.apply(OptimizerSlot.this.weights);
            Tensor wide = piece.apply(whole).to(weights.dtype());
            gradient = gradientScale == 1 ? wide : wide.mul(gradientScale);
        }

        Tensor weights() { return weights; }

        /** The number of the current step, from 1. */
        long steps() { return steps; }

        /** The scaled gradient in the weights' type. */
        Tensor gradient() { return gradient; }

        /** The scaled gradient plus the L2 weight decay. */
        Tensor gradient(double weightDecay) {
            double decay = decay(weightDecay);
            return decay == 0 ? gradient : gradient.add(weights.mul(decay));
        }

        double decay(double weightDecay) { return OptimizerSlot.this.decay(weightDecay); }

        Tensor moment(String stateName) { return piece.apply(OptimizerSlot.this.moment(stateName)); }
    }

    @Override public void close() { state.values().forEach(Tensor::close); }
}
