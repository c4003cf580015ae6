package dev.hone.model.recurrent;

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
        super(making, 0);
        int width = own.width();
        this.decay = own.make("time_decay", own.decay(-5, 3), width);
        this.bonus = own.make("time_first", Start.each(i -> Math.log(0.3) + 0.5 * ((i + 1) % 3 - 1)), width);
        this.shares = List.of(own.share("time_mix_receptance", 0.5, false), own.share("time_mix_key", 1, false),
                own.share("time_mix_value", 1, false));
    }

    @Override public Mixed apply(Tape tape, Tensor x, Past past, Optional<Tensor> first) {
        Shifted shifted = Shifted.of(tape, x, past, index, 0);
        List<Tensor> projected = IntStream.range(0, 3)
                .mapToObj(n -> project(tape, n, shifted.mixed(tape, shares.get(n), false))).toList();
        Tensor rows = Ops.recomputed(tape, projected.subList(1, 3), List.of(bonus, decay), given -> {
            long[] shape = given.getFirst().shape();
            return Tensors.stack(List.of(given.get(2).expand(shape), given.get(3).expand(shape), given.get(0),
                    given.get(1)), 0);
        });
        Tensor average = past.recur(tape, new AverageRecurrence(), rows, index);
        Tensor gated = Ops.recomputed(tape, List.of(projected.getFirst(), average), List.of(),
                given -> given.get(0).sigmoid().mul(given.get(1)));
        return new Mixed(output(tape, gated), Optional.empty());
    }
}
