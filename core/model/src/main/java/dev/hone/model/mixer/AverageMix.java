package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.recurrent.AverageRecurrence;

/** Time mixing of RWKV 4 (arXiv 2305.13048, equations 11 to 17). */
final class AverageMix extends TimeMix {
    private final Parameter decay;
    private final Parameter bonus;
    private final List<Parameter> shares;

    AverageMix(Making making) {
        super(making, 0, new AverageRecurrence(), 12);
        int width = vectors.width();
        this.decay = vectors.make("time_decay", vectors.decay(-5, 3), width);
        this.bonus = vectors.make("time_first", Start.each(i -> Math.log(0.3) + 0.5 * ((i + 1) % 3 - 1)), width);
        this.shares = List.of(vectors.share("time_mix_receptance", 0.5, false), vectors.share("time_mix_key", 1, false),
                vectors.share("time_mix_value", 1, false));
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        Shifted shifted = shifted(tape, x, context);
        List<Tensor> projected = IntStream.range(0, 3)
                .mapToObj(n -> project(tape, n, shifted.mixed(tape, shares.get(n), false))).toList();
        Tensor rows = Ops.recomputed(tape, projected.subList(1, 3), List.of(bonus, decay), given -> {
            long[] shape = given.getFirst().shape();
            return Tensors.stack(List.of(given.get(2).expand(shape), given.get(3).expand(shape), given.get(0),
                    given.get(1)), 0);
        });
        Tensor average = recur(tape, rows, context);
        return Ops.recomputed(tape, List.of(projected.getFirst(), average), List.of(),
                given -> given.get(0).sigmoid().mul(given.get(1)));
    }
}
