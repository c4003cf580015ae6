package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.StreamGates;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** The residual connection of one half of a layer, with the norms that {@link TensorNames.Norms} names. */
record ResidualNorms(Optional<NormLayer> ofInput, Optional<NormLayer> ofOutput, Optional<NormLayer> ofSum,
        Optional<StreamGates> gates) {
    static final ResidualNorms NONE = new ResidualNorms(Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty());

    static ResidualNorms make(ParameterSource source, String prefix, TensorNames.Norms names, ModelSpec spec) {
        Function<String, NormLayer> norm = name -> NormLayer.ofStreams(source, prefix + name, spec);
        return new ResidualNorms(names.before().map(norm), names.after().map(norm), names.ofSum().map(norm),
                names.before().flatMap(name -> StreamGates.make(source, prefix + name, spec, true)));
    }

    /** The input of this half of the layer, normalised if there is an input norm. */
    Tensor input(Tape tape, Tensor x) {
        Tensor normed = ofInput.map(norm -> norm.apply(tape, x)).orElse(x);
        return gates.isEmpty() ? normed : gates.get().read(tape, normed);
    }

    /**
     * Adds the output of this half to the residual stream. {@code scaled} is freed early, because backward does not
     * read it.
     */
    Tensor add(Tape tape, Tensor x, Tensor change, ModelSpec spec) {
        Tensor normed = ofOutput.map(norm -> norm.apply(tape, change)).orElse(change);
        if (gates.isPresent()) { normed = gates.get().spread(tape, ofInput.orElseThrow().apply(tape, x), normed); }
        Tensor scaled = Ops.scale(tape, normed, spec.multipliers().residual());
        double dropout = tape.residualDropout().orElse(spec.dropout().residual());
        Tensor sum = tape.add(x, Ops.dropout(tape, scaled, dropout));
        tape.free(scaled);
        return ofSum.map(norm -> norm.apply(tape, sum)).orElse(sum);
    }

    Stream<NormLayer> all() { return Stream.of(ofInput, ofOutput, ofSum).flatMap(Optional::stream); }

    Stream<Parameter> before() { return ofInput.stream().flatMap(NormLayer::parameters); }

    Stream<Parameter> behind() {
        return Stream.concat(ofOutput.stream(), ofSum.stream()).flatMap(NormLayer::parameters);
    }

    Stream<Linear> linears() { return gates.stream().flatMap(StreamGates::linears); }
}
