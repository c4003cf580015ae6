package dev.hone.model.layer;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.InputConvolution;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** Computes an {@link InputConvolution} within packed sequences. */
public record ConvolutionBranch(InputConvolution form, Parameter weight, Parameter bias, NormLayer norm,
        double dropout) {
    public static ConvolutionBranch make(InputConvolution form, ModelSpec spec, ParameterSource source) {
        long width = spec.size().hidden();
        return new ConvolutionBranch(form,
                source.make(form.name() + ".weight", Start.normal(spec.initialDeviation()), width, width, form.taps()),
                source.make(form.name() + ".bias", Start.constant(0), width),
                NormLayer.make(source, form.norm(), width, spec.norm()), spec.dropout().residual());
    }

    /** Runs the first layer on x [T, D], and adds the convolution of x. */
    public Tensor around(Tape tape, Tensor x, int[] starts, UnaryOperator<Tensor> layer) {
        Tensor neighbours = TokenBatch.index(neighbours(starts), x.device());
        Tensor convolved = Ops.recomputed(tape, List.of(x), List.of(weight, bias), given -> {
            Tensor rows = given.getFirst();
            Tensor padded = Tensors.cat(List.of(rows, Tensors.zeros(rows.dtype(), rows.device(), 1, rows.size(1))), 0);
            Tensor matrix = given.get(1).transpose(1, 2).reshape(rows.size(1), -1); // [D, taps·D]
            return padded.indexSelect(0, neighbours).view(rows.size(0), -1).matmul(matrix.t()).add(given.get(2));
        });
        Tensor change = form.activation().apply(tape,
                Ops.dropout(tape, convolved, tape.residualDropout().orElse(dropout)));
        return norm.apply(tape, tape.add(layer.apply(x), change));
    }

    /** [T·taps], the rows around each token; T beyond the ends of its sequence. */
    private int[] neighbours(int[] starts) {
        int tokens = starts[starts.length - 1];
        int taps = form.taps();
        int[] rows = new int[tokens * taps];
        for (int n = 0; n + 1 < starts.length; n++) {
            for (int i = starts[n] * taps; i < starts[n + 1] * taps; i++) {
                int row = i / taps + i % taps - taps / 2;
                rows[i] = row >= starts[n] && row < starts[n + 1] ? row : tokens;
            }
        }
        return rows;
    }

    public Stream<Parameter> parameters() { return Stream.concat(Stream.of(weight, bias), norm.parameters()); }
}
