package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.Families;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.WeightStorage;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** Copies of a decoder's top layers and last norm, which read its hidden states below them ({@link Decoder#branch}). */
final class CriticBranch extends Decoder {
    private final int layers;

    CriticBranch(Decoder policy, int layers) {
        super(policy.config, Families.decoder(policy.config), copying(policy, layers), policy.dtype, policy.device,
                false);
        this.layers = layers;
        borrow(policy);
    }

    /** Returns dense copies for the top layers and the last norm, and the policy's own weights for the rest. */
    private static ParameterSource copying(Decoder policy, int layers) {
        int all = policy.stack().size();
        boolean decodes = !(policy.spec.architecture() instanceof ModelSpec.Architecture.EncoderDecoder);
        if (!decodes || layers < 1 || layers > all) {
            throw new ModelException("a branch of " + layers + " layers for a model "
                    + (decodes
                            ? "with " + all + ": expected 1 to " + all
                            : "with an encoder: expected a decoder-only model"));
        }
        Set<Object> copied = Stream.concat(policy.finalParameters(), policy.stack().stream().skip(all - layers)
                .flatMap(layer -> Stream.concat(layer.parameters(), layer.quantised()))).collect(Collectors.toSet());
        Map<List<String>, WeightStorage> weights = WeightStorage.byNames(policy.modules().own().stream(),
                policy.quantised().stream());
        return new ParameterSource() {
            @Override public Parameter make(List<Part> parts, Start start) {
                return new ModuleWeight(weight(parts, start, false)).parameter();
            }

            @Override public WeightStorage weight(List<Part> parts, Start start, boolean inOut) {
                WeightStorage known = Objects.requireNonNull(weights.get(parts.stream().map(Part::name).toList()));
                Object held = known instanceof WeightStorage.Dense(Parameter parameter) ? parameter : known;
                return copied.contains(held)
                        ? new WeightStorage.Dense(ParameterSource.assemble(parts,
                                Scope.owned(() -> known.whole(Parameter::value, policy.dtype).copy())))
                        : known;
            }
        };
    }

    @Override public int branchLayers() { return layers; }

    @Override public int tensorRanks() { return 1; }

    @Override public String splitLimit() { return "A branch has only the top layers of its model."; }

    /** Runs a branch on a copy of its input, because the policy may free or offload the original. */
    static Tensor run(Decoder branch, Tape tape, LayerInput entry, ContextParallel context, Tensor input,
            ForwardOptions options) {
        Tensor copy = tape.record(input.copy(), input, gradient -> tape.addGradient(input, gradient.copy()));
        Tensor x = branch.through(tape, copy, branch.pass(tape, entry, context), options,
                branch.stack().size() - branch.branchLayers(), branch.stack().size(), (_, _) -> {});
        return branch.leave(tape, entry, context, x, options);
    }
}
