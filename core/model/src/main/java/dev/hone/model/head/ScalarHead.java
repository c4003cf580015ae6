package dev.hone.model.head;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.family.HeadPlan;
import dev.hone.model.family.MeanLayer;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * A head that computes one score per label. It always computes in float32 or wider, because bf16 has only 8 significant
 * bits and would round different scores to the same value.
 *
 * @param norm the weight and the bias of the plan's norm, as far as it has them
 */
public record ScalarHead(HeadPlan plan, Optional<Linear> dense, Linear output, List<Parameter> norm) {
    /** Scales inputs of size 1 into the range in which an activation is almost linear. */
    private static final double PASSED = 0.25;

    static ScalarHead make(HeadPlan plan, long width, int labels, ParameterSource source, double deviation) {
        ParameterSource.Start start = ParameterSource.Start.normal(deviation);
        long inner = plan.inner(width);
        return new ScalarHead(plan,
                plan.dense().map(before -> Linear.make(source,
                        Linear.Shape.of(before.name(), inner, width, before.bias()), start)),
                Linear.make(source, Linear.Shape.of(plan.output(), labels, inner, plan.bias()), start),
                plan.dense().flatMap(HeadPlan.Dense::norm).stream()
                        .flatMap(headNorm -> NormLayer.make(source, headNorm.name(), inner, headNorm.form())
                                .parameters())
                        .toList());
    }

    public int labels() { return (int) output.outputs(); }

    /**
     * Computes the scores of hidden states.
     *
     * @param rows [R, D] hidden states: one pooled row per sequence, or every token
     * @return [R, labels] float32 (float64 for float64 rows)
     */
    public Tensor scores(Tape tape, Tensor rows) {
        return shared(tape, output.widened(tape, Ops.dropout(tape, features(tape, rows), plan.dropout())));
    }

    /** The input of the output layer. */
    Tensor features(Tape tape, Tensor rows) {
        Tensor x = widened(tape, rows);
        if (dense.isPresent()) {
            HeadPlan.Dense before = plan.dense().orElseThrow();
            Tensor input = before.dropoutBefore() ? Ops.dropout(tape, x, plan.dropout()) : x;
            x = before.activation().apply(tape, dense.get().widened(tape, input));
            if (before.norm().isPresent()) {
                x = Ops.layerNorm(tape, x, norm.getFirst(), norm.stream().skip(1).findFirst(),
                        before.norm().get().form().epsilon());
            }
        }
        return x;
    }

    /**
     * Makes the layers before the output pass their input on almost linearly, as far as they train. Their weights are
     * random or come from another task, so they would only lose the encoder's knowledge.
     */
    @Internal
    public void passThrough() {
        if (dense.isEmpty() || !dense.get().weight().trainable() || dense.get().inputs() != dense.get().outputs()) {
            return;
        }
        try (Scope scope = Scope.open()) {
            dense.get().weight().value().copyFrom(MeanLayer.identity(dense.get().inputs()).mul(PASSED));
        }
        boolean clips = plan.dense().orElseThrow().activation() == Activation.RELU;
        dense.get().bias().filter(Parameter::trainable).ifPresent(bias -> bias.value().fill(clips ? 1 : 0));
        for (int i = 0; i < norm.size(); i++) {
            if (norm.get(i).trainable()) { norm.get(i).value().fill(i == 0 ? 1 : 0); }
        }
    }

    /**
     * Divides the gradient by the number of ranks, because all ranks that share the same rows compute the same scores.
     */
    private static Tensor shared(Tape tape, Tensor scores) {
        int ranks = tape.context().size();
        return ranks == 1
                ? scores
                : tape.record(scores.copy(), gradient -> tape.addGradient(scores, gradient.mul(1.0 / ranks)));
    }

    private static Tensor widened(Tape tape, Tensor x) {
        DType narrow = x.dtype();
        return narrow == narrow.wide()
                ? x
                : tape.record(x.to(narrow.wide()), gradient -> tape.addGradient(x, gradient.to(narrow)));
    }

    Stream<Linear> linears() { return Stream.concat(dense.stream(), Stream.of(output)); }

    public Stream<Parameter> parameters() {
        return Stream.concat(linears().flatMap(Linear::parameters), norm.stream());
    }
}
