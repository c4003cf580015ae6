package dev.hone.model.recurrent;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.recurrent.GatedRecurrence;

/** The half of a layer that reads earlier tokens through a short convolution and a state of constant size. */
public sealed interface StateMixer permits DeltaRuleMixer, MambaMixer, ConvolutionMixer {
    /** @param prefix of the names of its tensors */
    static StateMixer make(ParameterSource source, String prefix, ModelSpec spec, LayerSpec.StateMixer kind) {
        return switch (kind) {
            case LayerSpec.DeltaRule rule -> DeltaRuleMixer.make(source, prefix, spec, rule);
            case LayerSpec.Mamba mamba -> MambaMixer.make(source, prefix, spec, mamba);
            case LayerSpec.GatedConvolution gated -> ConvolutionMixer.make(source, prefix, spec, gated);
        };
    }

    /**
     * [T, D] → [T, D].
     *
     * @param layer the index among the layers with such a mixer
     */
    Tensor apply(Tape tape, Tensor x, History history, int layer);

    /** C, the columns that pass through the convolution. */
    long channels();

    /** Empty if the convolution's last rows are the only state. */
    Optional<GatedRecurrence> recurrence();

    Stream<Linear> linears();

    default Stream<NormLayer> norms() { return Stream.empty(); }

    /** The parameters other than projections and norms. */
    Stream<Parameter> others();
}
