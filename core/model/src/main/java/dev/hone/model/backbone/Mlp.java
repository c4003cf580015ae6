package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Linear.Shape;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** The feed-forward half of a layer, which processes each row separately. */
sealed interface Mlp permits Mlp.Dense, MixtureOfExperts {
    /**
     * [T, D] → [T, D].
     *
     * @param loss the auxiliary loss of the routers, if there are any
     */
    Tensor apply(Tape tape, Tensor x, Optional<RouterLoss> loss);

    Stream<Linear> linears();

    /** The {@link #linears} that only choose and weight experts. */
    default Stream<Linear> routers() { return Stream.empty(); }

    /** Parameters other than projections. They receive no gradient. */
    default Stream<Parameter> others() { return Stream.empty(); }

    /**
     * Creates the feed-forward of a layer.
     *
     * @param start initial values of most projections
     * @param back initial values of projections into the residual stream
     */
    record Making(ParameterSource source, String prefix, ModelSpec spec, boolean inOut, Start start, Start back) {
        Dense dense(TensorNames.Inner names, int width) {
            ModelSpec.FeedForward inner = spec.feedForward();
            long columns = (inner.gated() ? 2L : 1L) * width / names.in().size();
            return new Dense(linear(names.in(), columns, spec.size().hidden(), inner.bias(), start),
                    linear(List.of(names.out()), spec.size().hidden(), width, inner.bias(), back), inner.activation(),
                    inner.gated());
        }

        Linear linear(List<String> names, long outputs, long inputs, boolean bias, Start from) {
            return Linear.make(source, new Shape(names.stream().map(prefix::concat).toList(),
                    Collections.nCopies(names.size(), outputs), inputs, bias, inOut), from);
        }

        Mlp mlp(TensorNames.Inner names, int layer) {
            ModelSpec.FeedForward inner = spec.feedForward();
            return inner.experts().filter(experts -> experts.layers().get(layer))
                    .<Mlp>map(experts -> MixtureOfExperts.make(this, names.experts().orElseThrow(), experts, layer))
                    .orElseGet(() -> dense(names, inner.width()));
        }
    }

    /**
     * One network for all rows.
     *
     * @param in projects to the inner columns (gate and up, or only one of them)
     */
    record Dense(Linear in, Linear out, Activation activation, boolean gated) implements Mlp {
        @Override public Tensor apply(Tape tape, Tensor x, Optional<RouterLoss> loss) { return apply(tape, x); }

        Tensor apply(Tape tape, Tensor x) {
            Tensor inner = in.apply(tape, x);
            return out.apply(tape, gated ? activation.gated(tape, inner) : activation.apply(tape, inner));
        }

        /** Returns the part with this rank's inner columns. */
        Dense part(TensorParallel split) {
            int width = Math.toIntExact(out.inputs());
            return new Dense(gated ? split.columns(in, width, width, width) : split.columns(in, width, width),
                    split.rows(out, width), activation, gated);
        }

        @Override public Stream<Linear> linears() { return Stream.of(in, out); }
    }
}
