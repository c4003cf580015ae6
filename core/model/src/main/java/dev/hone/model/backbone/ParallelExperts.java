package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.TensorParallel;
import dev.hone.model.mixer.Mixer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * Experts beside a dense network (Gemma 4). The network, the router and the experts each normalise the residual stream,
 * so the input is not normalised.
 *
 * @param routerScale [D], the weights of the router's norm
 * @param expertScale [E], multiplies the weight of each expert
 */
record ParallelExperts(Dense dense, ResidualNorms denseNorms, MixtureOfExperts experts, ResidualNorms expertNorms,
        Parameter routerScale, Parameter expertScale, double epsilon) implements Mlp {
    static ParallelExperts make(Making making, Dense dense, MixtureOfExperts experts) {
        ParameterSource source = making.source();
        ModelSpec spec = making.spec();
        String prefix = making.prefix();
        return new ParallelExperts(dense, ResidualNorms.make(source, prefix,
                TensorNames.Norms.around("pre_feedforward_layernorm", "post_feedforward_layernorm_1"), spec), experts,
                ResidualNorms.make(source, prefix,
                        TensorNames.Norms.around("pre_feedforward_layernorm_2", "post_feedforward_layernorm_2"), spec),
                source.make(prefix + "router.scale", Start.constant(1), spec.size().hidden()),
                source.make(prefix + "router.per_expert_scale", Start.constant(1), experts.spec().count()),
                spec.norm().epsilon());
    }

    @Override public Tensor apply(Tape tape, Tensor x, Mixer.Context context, Optional<RouterLoss> loss) {
        MixtureOfExperts.Route route = experts.route(tape,
                Ops.scale(tape, Ops.rmsNorm(tape, x, routerScale, epsilon), 1 / Math.sqrt(x.size(1))), loss);
        Tensor chosen = route.chosen();
        Tensor weights = Ops.composed(tape, true, List.of(route.weights()), List.of(expertScale), given -> given
                .getFirst().mul(given.getLast().indexSelect(0, chosen.reshape(-1)).view(chosen.shape())));
        Tensor routed = experts.mix(tape, expertNorms.input(tape, x), new MixtureOfExperts.Route(chosen, weights),
                experts.groups(x));
        return tape.add(denseNorms.ofOutput().orElseThrow().apply(tape, dense.apply(tape, denseNorms.input(tape, x))),
                expertNorms.ofOutput().orElseThrow().apply(tape, routed));
    }

    @Override public Mlp part(TensorParallel split) {
        return new ParallelExperts(dense.part(split), denseNorms, experts.part(split), expertNorms, routerScale,
                expertScale, epsilon);
    }

    @Override public boolean replays(DType dtype, Device device) { return experts.replays(dtype, device); }

    @Override public Stream<Linear> linears() { return Stream.concat(dense.linears(), experts.linears()); }

    @Override public Stream<Linear> routers() { return experts.routers(); }

    @Override public Stream<NormLayer> norms() { return Stream.concat(denseNorms.all(), expertNorms.all()); }

    @Override public Stream<Parameter> learned() { return Stream.of(routerScale, expertScale); }
}
