package dev.hone.tensor.autograd;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.Types;
import dev.hone.tensor.kernel.Kernels;
import org.bytedeco.pytorch.ScalarTypeOptional;

/**
 * The differentiable ops of language models, each with a hand-written gradient. Inputs are rows [T, …]. Statistics are
 * computed in float32 for every input type.
 */
public final class Ops {
    private Ops() {}

    /** Selects rows [T, D] of a table [V, D] by int64 ids [T]. */
    public static Tensor embedding(Tape tape, Parameter table, Tensor ids) {
        Tensor rows = table.value().indexSelect(0, ids);
        return table.trainable() ? tape.record(rows, gradient -> table.accumulateRows(ids, gradient)) : rows;
    }

    /** x [T, I] × weightᵀ [O, I] + bias → [T, O]. */
    public static Tensor linear(Tape tape, Tensor x, Parameter weight, Optional<Parameter> bias) {
        return affine(tape, x, weight, bias, true);
    }

    /** As {@link #linear} for a weight stored [I, O], as GPT-2's Conv1D stores it. */
    public static Tensor linearInOut(Tape tape, Tensor x, Parameter weight, Optional<Parameter> bias) {
        return affine(tape, x, weight, bias, false);
    }

    private static Tensor affine(Tape tape, Tensor x, Parameter weight, Optional<Parameter> bias, boolean outIn) {
        Tensor matrix = outIn ? weight.value().t() : weight.value(); // [I, O]
        Tensor y = bias.isPresent() ? bias.get().value().addMatmul(x, matrix) : x.matmul(matrix);
        if (!tape.requiresGrad(x) && !weight.trainable() && bias.filter(Parameter::trainable).isEmpty()) { return y; }
        return tape.record(y, gradient -> {
            if (weight.trainable()) { weight.accumulate(outIn ? gradient.t().matmul(x) : x.t().matmul(gradient)); }
            bias.filter(Parameter::trainable).ifPresent(b -> b.accumulate(columnSums(gradient)));
            if (tape.requiresGrad(x)) { tape.addGradient(x, gradient.matmul(matrix.t())); }
        });
    }

    /** Sums in float32 without a float32 copy of the rows. */
    static Tensor columnSums(Tensor rows) {
        try (ScalarTypeOptional type = new ScalarTypeOptional(Types.of(rows.dtype().wide()))) {
            return Tensor.wrap(rows.raw().sum(new long[]{0}, false, type));
        }
    }

    /**
     * Root-mean-square norm (arXiv 1910.07467): x / √(mean x² + ε) · weight, over the last axis.
     *
     * @param x [R, D]
     * @param weight [D]
     */
    public static Tensor rmsNorm(Tape tape, Tensor x, Parameter weight, double epsilon) {
        return rmsNorm(tape, x, weight, 0, epsilon);
    }

    /** As {@link #rmsNorm(Tape, Tensor, Parameter, double)}, for weights that are stored minus a constant. */
    public static Tensor rmsNorm(Tape tape, Tensor x, Parameter weight, double constant, double epsilon) {
        Tensor factors = constant == 0 ? weight.value() : weight.value().to(DType.FLOAT32).add(constant);
        return recordNorm(tape, x, weight, Optional.empty(), Kernels.of(x.device()).rmsNorm(x, factors, epsilon));
    }

    private static Tensor recordNorm(Tape tape, Tensor x, Parameter weight, Optional<Parameter> bias,
            Kernels.Result normed) {
        if (!tape.requiresGrad(x) && !weight.trainable()) { return normed.value(); }
        return tape.record(normed.value(), gradient -> {
            List<Tensor> by = normed.gradient().apply(gradient);
            if (weight.trainable()) {
                weight.accumulate(by.get(1));
                bias.ifPresent(shift -> shift.accumulate(by.get(2)));
            }
            tape.addGradient(x, by.getFirst());
        });
    }

    /** Layer norm (arXiv 1607.06450) over the last axis of x [R, D]. */
    public static Tensor layerNorm(Tape tape, Tensor x, Parameter weight, Optional<Parameter> bias, double epsilon) {
        List<Tensor> inputs = bias.map(shift -> List.of(x, weight.value(), shift.value()))
                .orElseGet(() -> List.of(x, weight.value()));
        return recordNorm(tape, x, weight, bias, Kernels.of(x.device()).layerNorm(inputs, epsilon));
    }

    /** silu(gate) · up for [gate | up] = x [T, 2F] → [T, F] (arXiv 2002.05202). */
    public static Tensor swiglu(Tape tape, Tensor gateUp) {
        Kernels.Result active = Kernels.of(gateUp.device()).swiglu(gateUp);
        return tape.record(active.value(), gateUp,
                gradient -> tape.addGradient(gateUp, active.gradient().apply(gradient).getFirst()));
    }

    /** x · factor. */
    public static Tensor scale(Tape tape, Tensor x, double factor) {
        return factor == 1 ? x : tape.record(x.mul(factor), x, gradient -> tape.addGradient(x, gradient.mul(factor)));
    }

    /** Runs tensor ops whose gradient is computed by libtorch's autograd. */
    public static Tensor composed(Tape tape, List<Tensor> inputs, Function<List<Tensor>, Tensor> piece) {
        return composed(tape, true, inputs, List.of(), piece);
    }

    /**
     * Runs tensor ops whose gradient is computed by libtorch's autograd. Backward runs them again, so that no
     * intermediate results are stored.
     *
     * @param piece receives the inputs, then the values of the parameters
     */
    public static Tensor recomputed(Tape tape, List<Tensor> inputs, List<Parameter> parameters,
            Function<List<Tensor>, Tensor> piece) {
        return composed(tape, false, inputs, parameters, piece);
    }

    /** @param keeps whether to store intermediate results for the gradient; otherwise backward runs the ops again */
    public static Tensor composed(Tape tape, boolean keeps, List<Tensor> inputs, List<Parameter> parameters,
            Function<List<Tensor>, Tensor> piece) {
        List<Tensor> all = Stream.concat(inputs.stream(), parameters.stream().map(Parameter::value)).toList();
        if (inputs.stream().noneMatch(tape::requiresGrad)
                && (!tape.isRecording() || parameters.stream().noneMatch(Parameter::trainable))) {
            return Scope.tidy(() -> piece.apply(all));
        }
        Kernels.Result result = Kernels.Result.of(keeps, all, piece);
        return tape.record(result.value(), gradient -> {
            List<Tensor> by = result.gradient().apply(gradient);
            for (int i = 0; i < inputs.size(); i++) { tape.addGradient(inputs.get(i), by.get(i)); }
            for (int i = 0; i < parameters.size(); i++) {
                if (parameters.get(i).trainable()) { parameters.get(i).accumulate(by.get(inputs.size() + i)); }
            }
        });
    }

    /** Selects rows of x [T, D] by distinct int64 indices [R]. */
    public static Tensor rows(Tape tape, Tensor x, Tensor index) {
        long[] shape = x.shape();
        return tape.record(x.indexSelect(0, index), x, gradient -> {
            Tensor whole = Tensors.zeros(gradient.dtype(), gradient.device(), shape);
            whole.indexCopyInPlace(0, index, gradient);
            tape.addGradient(x, whole);
        });
    }

    /** Replaces rows of x [T, D] at distinct int64 indices [R] by other rows [R, D]. */
    public static Tensor replaceRows(Tape tape, Tensor x, Tensor index, Tensor rows) {
        Tensor whole = x.copy();
        whole.indexCopyInPlace(0, index, rows);
        if (!tape.requiresGrad(x) && !tape.requiresGrad(rows)) { return whole; }
        return tape.record(whole, gradient -> {
            tape.addGradient(rows, gradient.indexSelect(0, index));
            Tensor others = gradient.copy();
            others.indexCopyInPlace(0, index, Tensors.zerosLike(rows));
            tape.addGradient(x, others);
        });
    }

    /** x + constant; the constant gets no gradient. */
    public static Tensor addConstant(Tape tape, Tensor x, Tensor constant) {
        return tape.record(x.add(constant), x, gradient -> tape.addGradient(x, gradient.copy()));
    }

    /**
     * Zeroes elements with the given probability and scales the others up. Returns x if the tape does not
     * {@linkplain Tape#drops drop}.
     */
    public static Tensor dropout(Tape tape, Tensor x, double probability) {
        if (!tape.drops() || probability == 0) { return x; }
        Tensor keep = tape.randomness().dropout(probability, x);
        return tape.record(x.mul(keep), x, gradient -> tape.addGradient(x, gradient.mul(keep)));
    }
}
