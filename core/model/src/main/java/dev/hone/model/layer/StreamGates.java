package dev.hone.model.layer;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;

/**
 * Connects a module to C {@linkplain ModelSpec.Streams residual streams}. Its small matrices are never quantised.
 *
 * @param inject computes the share of the module's result that each stream gets; empty after the last layer
 */
public record StreamGates(int count, Linear down, Linear up, Optional<Linear> inject) {
    /**
     * Creates the gates if the model has several streams.
     *
     * @param norm the name of the streams' norm, which is in the same module
     */
    public static Optional<StreamGates> make(ParameterSource source, String norm, ModelSpec spec, boolean writes) {
        return spec.streams().map(streams -> {
            String prefix = ModuleWeight.module(norm) + ".";
            long width = (long) streams.count() * spec.size().hidden();
            Function<Linear.Shape, Linear> linear = shape -> Linear.make(source::make, shape,
                    Start.normal(spec.initialDeviation()));
            return new StreamGates(streams.count(),
                    linear.apply(Linear.Shape.of(prefix + "input_mix_weight_down", streams.rank(), width, false)),
                    linear.apply(Linear.Shape.of(prefix + "input_mix_weight_up", width, streams.rank(), false)),
                    writes
                            ? Optional.of(linear.apply(
                                    Linear.Shape.of(prefix + "block_inject_weight", streams.count(), width, false)))
                            : Optional.empty());
        });
    }

    /** The gated mean of the normalised streams, [T, C·D] → [T, D]. */
    public Tensor read(Tape tape, Tensor normed) {
        Tensor gates = up.apply(tape,
                Activation.SILU.apply(tape, Ops.scale(tape, down.apply(tape, normed), 1.0 / count)));
        long rows = normed.size(0);
        return Ops.recomputed(tape, List.of(gates, normed), List.of(),
                given -> given.getFirst().sigmoid().mul(given.getLast()).view(rows, count, -1).mean(1, false));
    }

    /** What a result [T, D] adds to the streams, [T, C·D]. */
    public Tensor spread(Tape tape, Tensor normed, Tensor result) {
        long rows = normed.size(0);
        return Ops.recomputed(tape, List.of(inject.orElseThrow().apply(tape, normed), result), List.of(),
                given -> given.getFirst().div(count).sigmoid().mul(2).unsqueeze(2).mul(given.getLast().unsqueeze(1))
                        .view(rows, -1));
    }

    public Stream<Linear> linears() { return Stream.concat(Stream.of(down, up), inject.stream()); }
}
