package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.model.ModelSpec.Memory;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.recurrent.MatrixRecurrence;

/** Time mixing of RWKV 5 and 6 (arXiv 2404.05892, section 4). Its projections are receptance, key, value and gate. */
final class MatrixMix extends TimeMix {
    private static final List<String> MIXED = List.of("receptance", "key", "value", "gate");

    private final Parameter decay;
    private final Parameter bonus;
    private final List<Parameter> norm;
    private final List<Parameter> shares;
    private final Optional<ByToken> byToken;

    /**
     * Parameters of RWKV 6 that make the mixing and the decay depend on the token.
     *
     * @param shared the mixing share of the rows that determine the other mixing shares
     * @param inner [D, 5·r]
     * @param outer [5, r, D], for decay, key, value, receptance, gate
     * @param decayShare the mixing share of the rows that determine the decay of the state
     * @param decays [D, s] and [s, D]
     */
    private record ByToken(Parameter shared, Parameter inner, Parameter outer, Parameter decayShare,
            List<Parameter> decays) {
        /** The index of each projection in {@code outer}. */
        private static final int[] PLACES = {3, 1, 2, 4};

        static ByToken make(MixParameters vectors, int mixing, int decaying) {
            long width = vectors.width();
            return new ByToken(vectors.share("time_maa_x", 1, true),
                    vectors.make("time_maa_w1", Start.constant(0), width, 5L * mixing),
                    vectors.make("time_maa_w2", Start.uniform(0.01), 5, mixing, width),
                    vectors.share("time_maa_w", 1, true),
                    List.of(vectors.make("time_decay_w1", Start.constant(0), width, decaying),
                            vectors.make("time_decay_w2", Start.uniform(0.01), decaying, width)));
        }

        /**
         * Computes x + change·(share + inner·outer). {@code given} holds x, change, inner, share and outer in this
         * order.
         */
        static Tensor between(List<Tensor> given, int place) {
            Tensor outer = given.get(4);
            long rank = outer.size(1);
            Tensor inner = given.get(2).narrow(1, place * rank, rank).matmul(outer.select(0, place));
            return given.get(0).add(given.get(1).mul(given.get(3).view(-1).add(inner)));
        }
    }

    MatrixMix(Making making, Recurrent recurrent) {
        super(making, recurrent.headEpsilon(), new MatrixRecurrence(making.spec().attention().headSize(), false),
                recurrent.memory() == Memory.GATED_MATRICES ? 15 : 14);
        int width = vectors.width();
        long size = width / heads;
        boolean gated = recurrent.memory() == Memory.GATED_MATRICES;
        this.decay = vectors.make("time_decay", vectors.decay(-6, -1),
                gated ? new long[]{1, 1, width} : new long[]{heads, size});
        this.bonus = vectors.make("time_faaaa",
                Start.each(i -> vectors.place() * (1 - i / (width - 1.0)) + 0.1 * ((i + 1) % 3 - 1)), heads, size);
        this.norm = List.of(vectors.make("ln_x.weight", Start.constant(1), width),
                vectors.make("ln_x.bias", Start.constant(0), width));
        this.shares = MIXED.stream().map(name -> {
            double power = name.equals("key") || name.equals("value") ? 1 : 0.5;
            return gated
                    ? vectors.share("time_maa_" + name.charAt(0), power, true)
                    : vectors.share("time_mix_" + name, power, false);
        }).toList();
        this.byToken = gated
                ? Optional.of(ByToken.make(vectors, recurrent.ranks().get(1), recurrent.ranks().get(0)))
                : Optional.empty();
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        Shifted shifted = shifted(tape, x, context);
        Optional<Tensor> inner = byToken.map(by -> Ops.recomputed(tape, List.of(x, shifted.change()),
                List.of(by.shared, by.inner), given -> Shifted.between(given.get(0), given.get(1), given.get(2), true)
                        .matmul(given.get(3)).tanh()));
        List<Tensor> projected = IntStream.range(0, 4)
                .mapToObj(n -> project(tape, n, inner.map(rows -> mixed(tape, shifted, rows, n))
                        .orElseGet(() -> shifted.mixed(tape, shares.get(n), false))))
                .toList();
        Tensor rows = Ops.recomputed(tape,
                Stream.concat(projected.subList(0, 3).stream(), inner.stream().map(any -> decay(tape, shifted, any)))
                        .toList(),
                inner.isPresent() ? List.of() : List.of(decay),
                given -> Tensors.stack(List.of(given.get(0), given.get(3).view(-1, x.size(1)).expand(x.shape()),
                        given.get(1), given.get(2)), 0));
        Tensor read = recur(tape, rows, context);
        return Ops.recomputed(tape, List.of(read, rows, projected.get(3)),
                List.of(bonus, norm.getFirst(), norm.getLast()),
                given -> normed(byHead(given.get(0)).add(bonusPart(given.get(1), given.get(3))), given.get(4),
                        given.get(5)).to(x.dtype()).mul(given.get(2).silu()));
    }

    private Tensor mixed(Tape tape, Shifted shifted, Tensor inner, int which) {
        return Ops.recomputed(tape, List.of(shifted.x(), shifted.change(), inner),
                List.of(shares.get(which), byToken.orElseThrow().outer),
                given -> ByToken.between(given, ByToken.PLACES[which]));
    }

    private Tensor decay(Tape tape, Shifted shifted, Tensor inner) {
        ByToken by = byToken.orElseThrow();
        return Ops.recomputed(tape, List.of(shifted.x(), shifted.change(), inner),
                List.of(by.decayShare, by.outer, decay, by.decays.getFirst(), by.decays.getLast()),
                given -> ByToken.between(given, 0).matmul(given.get(6)).tanh().matmul(given.get(7))
                        .add(given.get(5).view(-1)));
    }
}
