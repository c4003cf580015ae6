package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Experts.Form;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Linear.Shape;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.TensorParallel;
import dev.hone.model.mixer.ChannelMix;
import dev.hone.model.mixer.Mixer;
import dev.hone.model.mixer.State;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** The feed-forward half of a layer. */
sealed interface Mlp permits Mlp.Dense, Mlp.Shifting, MixtureOfExperts, ParallelExperts {
    /**
     * [T, D] → [T, D].
     *
     * @param loss the auxiliary loss of the routers, if there are any
     */
    Tensor apply(Tape tape, Tensor x, Mixer.Context context, Optional<RouterLoss> loss);

    /** What a cache keeps for each sequence. Without a state, each row is processed separately. */
    default Stream<State> states() { return Stream.empty(); }

    /** As {@link Mixer#replays}. */
    default boolean replays(DType dtype, Device device) { return true; }

    /** The part with this rank's inner columns. */
    Mlp part(TensorParallel split);

    Stream<Linear> linears();

    /** The {@link #linears} that only choose and weight experts. */
    default Stream<Linear> routers() { return Stream.empty(); }

    default Stream<NormLayer> norms() { return Stream.empty(); }

    /** Parameters other than projections and norms that receive a gradient. */
    default Stream<Parameter> learned() { return Stream.empty(); }

    /** Parameters that receive no gradient. */
    default Stream<Parameter> others() { return Stream.empty(); }

    /**
     * Creates the feed-forward of a layer.
     *
     * @param start initial values of most projections
     * @param back initial values of projections into the residual stream
     */
    record Making(ParameterSource source, String prefix, ModelSpec spec, boolean inOut, Start start, Start back) {
        Dense dense(TensorNames.Inner names, int width) {
            return dense(names, width, spec.size().hidden(), Optional.empty());
        }

        /** @param rows the width of its input and output */
        Dense dense(TensorNames.Inner names, int width, int rows, Optional<Form.Clamped> clamp) {
            ModelSpec.FeedForward inner = spec.feedForward();
            long columns = (inner.gated() ? 2L : 1L) * width / names.in().size();
            return new Dense(linear(names.in(), columns, rows, inner.bias(), start),
                    linear(List.of(names.out()), rows, width, inner.bias(), back), inner.activation(), inner.gated(),
                    clamp);
        }

        Linear linear(List<String> names, long outputs, long inputs, boolean bias, Start from) {
            return Linear.make(source, new Shape(names.stream().map(prefix::concat).toList(),
                    Collections.nCopies(names.size(), outputs), inputs, bias, inOut), from);
        }

        /** @param width of the dense network */
        Mlp mlp(TensorNames.Inner names, int layer, int width) {
            Optional<ModelSpec.Experts> experts = spec.feedForward().experts().filter(all -> all.layers().get(layer));
            if (experts.isEmpty()) { return dense(names, width); }
            MixtureOfExperts mixture = MixtureOfExperts.make(this, names.experts().orElseThrow(), experts.get(), layer);
            return experts.get().form() instanceof Form.Parallel
                    ? ParallelExperts.make(this, dense(names, width), mixture)
                    : mixture;
        }
    }

    /**
     * One network for all rows.
     *
     * @param in projects to the inner columns (gate and up, or only one of them)
     * @param clamp replaces the activation
     */
    record Dense(Linear in, Linear out, Activation activation, boolean gated,
            Optional<Form.Clamped> clamp) implements Mlp {
        @Override public Tensor apply(Tape tape, Tensor x, Mixer.Context context, Optional<RouterLoss> loss) {
            return apply(tape, x);
        }

        Tensor apply(Tape tape, Tensor x) { return out.apply(tape, activate(tape, in.apply(tape, x))); }

        Tensor activate(Tape tape, Tensor inner) {
            if (clamp.isPresent()) {
                return Ops.recomputed(tape, List.of(inner), List.of(), given -> clamped(given.getFirst(), clamp.get()));
            }
            return gated ? activation.gated(tape, inner) : activation.apply(tape, inner);
        }

        private static Tensor clamped(Tensor gateUp, Form.Clamped form) {
            long width = gateUp.size(1) / 2;
            Tensor gate = gateUp.narrow(1, 0, width).clampMax(form.limit());
            Tensor up = gateUp.narrow(1, width, width).clamp(-form.limit(), form.limit());
            return up.add(1).mul(gate).mul(gate.mul(form.alpha()).sigmoid());
        }

        @Override public Dense part(TensorParallel split) { return part(split, split::rows); }

        /** @param rows splits the second projection */
        Dense part(TensorParallel split, BiFunction<Linear, Integer, Linear> rows) {
            int width = Math.toIntExact(out.inputs());
            return new Dense(gated ? split.columns(in, width, width, width) : split.columns(in, width, width),
                    rows.apply(out, width), activation, gated, clamp);
        }

        @Override public Stream<Linear> linears() { return Stream.of(in, out); }
    }

    /** A network that also reads the row before each row. */
    record Shifting(ChannelMix mix) implements Mlp {
        @Override public Tensor apply(Tape tape, Tensor x, Mixer.Context context, Optional<RouterLoss> loss) {
            return mix.apply(tape, x, context.history());
        }

        @Override public Stream<State> states() { return Stream.of(mix.row()); }

        @Override public Mlp part(TensorParallel split) { return this; }

        @Override public Stream<Linear> linears() { return mix.linears(); }

        @Override public Stream<Parameter> learned() { return mix.parameters().stream(); }
    }
}
