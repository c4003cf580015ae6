package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.ModelSpec.Memory;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * The feed-forward half of a recurrent layer: max(key, 0)² between two projections (arXiv 2305.13048, equations 18 to
 * 20).
 *
 * @param gate scales the output; RWKV 7 does not use it
 */
public record ChannelMix(State row, List<Parameter> parameters, Linear key, Linear value, Optional<Linear> gate,
        boolean other) {
    public static ChannelMix make(Mixer.Making making, Memory memory) {
        int width = making.spec().size().hidden();
        int inner = making.spec().feedForward().width();
        List<String> in = making.names().layer().inner().in();
        MixParameters vectors = making.vectors(in.getFirst());
        boolean other = memory == Memory.GATED_MATRICES || memory == Memory.DELTA_MATRICES;
        switch (memory) {
            case AVERAGES, MATRICES -> {
                vectors.share("time_mix_key", 1, false);
                vectors.share("time_mix_receptance", 1, false);
            }
            case GATED_MATRICES -> {
                vectors.share("time_maa_k", 1, true);
                vectors.share("time_maa_r", 1, true);
            }
            case DELTA_MATRICES -> vectors.make("x_k", vectors.shares(4, true), width);
        }
        return new ChannelMix(new State(State.Kind.ROW, width), vectors.all(),
                making.linear(in.getFirst(), inner, width),
                making.linear(making.names().layer().inner().out(), width, inner),
                in.stream().skip(1).findFirst().map(name -> making.linear(name, width, width)), other);
    }

    /** @param x normalised rows [T, D] */
    public Tensor apply(Tape tape, Tensor x, History history) {
        Shifted shifted = Shifted.of(tape, x, history, row);
        Tensor inner = key.apply(tape, shifted.mixed(tape, parameters.get(0), other));
        Tensor active = Ops.recomputed(tape, List.of(inner), List.of(), given -> given.getFirst().clampMin(0).square());
        Tensor given = value.apply(tape, active);
        return gate.map(projection -> Ops.recomputed(tape,
                List.of(projection.apply(tape, shifted.mixed(tape, parameters.get(1), other)), given), List.of(),
                both -> both.get(0).sigmoid().mul(both.get(1)))).orElse(given);
    }

    public Stream<Linear> linears() { return Stream.concat(Stream.of(key, value), gate.stream()); }
}
