package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.recurrent.MatrixRecurrence;

/** Time mixing of RWKV 7 (arXiv 2503.14456, section 4). Its projections are receptance, key and value. */
final class DeltaMix extends TimeMix {
    /** The mixing shares of receptance, key, value, decay, forgetting and gate. */
    private final List<Parameter> shares;
    private final List<Parameter> decay;
    private final List<Parameter> forgetting;
    /** Low-rank parameters for the share of the first layer's values in each token; empty in the first layer. */
    private final List<Parameter> values;
    private final List<Parameter> gate;
    private final List<Parameter> keys;
    private final Parameter bonus;
    private final List<Parameter> norm;

    DeltaMix(Making making, Recurrent recurrent) {
        super(making, recurrent.headEpsilon(), new MatrixRecurrence(making.spec().attention().headSize(), true), 22);
        int width = vectors.width();
        int size = width / heads;
        this.shares = List.of(vectors.share("x_r", 0.2, true), vectors.share("x_k", 0.7, true),
                vectors.share("x_v", 0.7, true),
                vectors.share("x_w", 0.9, true), vectors.share("x_a", 0.9, true), vectors.share("x_g", 0.2, true));
        IntToDoubleFunction inHead = i -> {
            double place = size == 1 ? 0 : 2.0 * (i % size) / (size - 1) - 1;
            return place * Math.abs(place);
        };
        IntToDoubleFunction along = i -> i / Math.max(1, width - 1.0) - 0.5;
        this.decay = thin("w_lora", recurrent.ranks().get(0), i -> -5.5
                + 6 * Math.pow(along.applyAsDouble(i) + 0.5, 1 + Math.pow(vectors.place(), 0.3))
                + 2.5 * inHead.applyAsDouble(i));
        this.forgetting = thin("a_lora", recurrent.ranks().get(1),
                i -> -0.19 + 0.3 * inHead.applyAsDouble(i) + 0.4 * along.applyAsDouble(i));
        this.values = index == 0
                ? List.of()
                : thin("v_lora", recurrent.ranks().get(2), i -> 0.73 - 0.4 * along.applyAsDouble(i));
        this.gate = thin("g_lora", recurrent.ranks().get(3));
        this.keys = List.of(vectors.make("k_k", Start.each(i -> 0.71 - 0.1 * along.applyAsDouble(i)), width),
                vectors.make("k_a", Start.constant(1.02), width));
        this.bonus = vectors.make("r_k", Start.constant(-0.04), heads, size);
        this.norm = List.of(vectors.make("g_norm.weight", Start.constant(1), width),
                vectors.make("g_norm.bias", Start.constant(0), width));
    }

    private List<Parameter> thin(String name, int rank) {
        return List.of(vectors.make(name + ".lora.0.weight", Start.normal(0.02), rank, vectors.width()),
                vectors.make(name + ".lora.2.weight", Start.normal(0.02), vectors.width(), rank));
    }

    private List<Parameter> thin(String name, int rank, IntToDoubleFunction bias) {
        return Stream.concat(thin(name, rank).stream(),
                Stream.of(vectors.make(name + ".lora.2.bias", Start.each(bias), vectors.width()))).toList();
    }

    /** Joins a mixing share with the low-rank parameters that read the mixed rows. */
    private List<Parameter> with(int share, List<Parameter> thin) {
        return Stream.concat(Stream.of(shares.get(share)), thin.stream()).toList();
    }

    /**
     * Computes f(mixed·Aᵀ)·Bᵀ. {@code given} holds the rows, their change and, from index {@code at}, the result of
     * {@link #with}.
     */
    private static Tensor thin(List<Tensor> given, int at, UnaryOperator<Tensor> inner) {
        Tensor mixed = Shifted.between(given.get(0), given.get(1), given.get(at), true);
        return inner.apply(mixed.matmul(given.get(at + 1).t())).matmul(given.get(at + 2).t());
    }

    /** Later layers also read the values of the first one. */
    @Override public Optional<Source> source() {
        return index == 0 ? Optional.empty() : Optional.of(new Source(0, List.of((long) vectors.width())));
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        Shifted shifted = shifted(tape, x, context);
        List<Tensor> both = List.of(x, shifted.change());
        List<Tensor> projected = IntStream.range(0, 3)
                .mapToObj(n -> project(tape, n, shifted.mixed(tape, shares.get(n), true))).toList();
        Tensor speed = Ops.recomputed(tape, both, with(3, decay),
                given -> thin(given, 2, Tensor::tanh).add(given.get(5)).logSigmoid().sub(0.5));
        Tensor forgotten = Ops.recomputed(tape, both, with(4, forgetting),
                given -> thin(given, 2, inner -> inner).add(given.get(5)).sigmoid());
        Tensor open = Ops.recomputed(tape, both, with(5, gate), given -> thin(given, 2, Tensor::sigmoid));
        context.share(List.of(projected.get(2)));
        Tensor value = context.shared().stream().findFirst().map(earlier -> Ops.recomputed(tape,
                List.of(x, shifted.change(), projected.get(2), earlier), with(2, values),
                given -> given.get(2).add(given.get(3).sub(given.get(2))
                        .mul(thin(given, 4, inner -> inner).add(given.get(7)).sigmoid()))))
                .orElse(projected.get(2));
        Tensor rows = Ops.recomputed(tape, List.of(projected.get(0), speed, projected.get(1), value, forgotten), keys,
                given -> rows(given, given.get(2), given.get(4)));
        Tensor read = recur(tape, rows, context);
        return Ops.recomputed(tape, List.of(read, rows, open),
                List.of(bonus, norm.getFirst(), norm.getLast()),
                given -> normed(byHead(given.get(0)), given.get(4), given.get(5))
                        .add(bonusPart(given.get(1), given.get(3)).view(x.shape())).to(x.dtype()).mul(given.get(2)));
    }

    /**
     * The input of the state update. The state forgets along the key's direction, with a separate share for each
     * column.
     */
    private Tensor rows(List<Tensor> given, Tensor key, Tensor share) {
        Tensor scaled = byHead(key.mul(given.get(5)));
        Tensor direction = scaled.div(scaled.square().sum(-1, true).sqrt().clampMin(1e-12)).view(key.shape())
                .to(key.dtype());
        return Tensors.stack(List.of(given.get(0), given.get(1), key.add(key.mul(share.sub(1)).mul(given.get(6))),
                given.get(3), direction.neg(), direction.mul(share)), 0);
    }
}
