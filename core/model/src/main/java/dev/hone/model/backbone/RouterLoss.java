package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.LossScale;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;

/**
 * The auxiliary loss that balances the load of experts (Switch Transformer, arXiv 2101.03961, equation 4, computed over
 * all layers as in transformers). It is E · Σ f·p over the experts: f is the average number of times that a token uses
 * the expert, and p is the router's mean probability for it. The gradient is added when backward passes the routers.
 * As in transformers, f and p are those of a micro-batch: the loads of a whole step would need a second forward pass.
 *
 * <p>One object serves a whole run, and each pass replaces the data of the previous one. Recomputed layers record the
 * same values again.
 */
public final class RouterLoss {
    private final double coefficient;
    private final Predicate<Tensor> onHost;
    private final Map<Integer, Load> layers = new ConcurrentSkipListMap<>();
    /** The loads of layers on other devices than the CPU, [2, E]; the host reads only their sum, once per step. */
    private final SortedMap<Integer, Tensor> there = new TreeMap<>();
    private Optional<Tensor> sumThere = Optional.empty();
    private double tokensOfStep = 1;
    private int tokens;
    /** The row of each token. A row counts once for each token that shares it. */
    private int[] rowsOfTokens = {};
    /** The same on the device, if any tokens share a row. The scope of the pass owns it. */
    private Optional<Tensor> repeated = Optional.empty();
    private ContextParallel context = new ContextParallel(Collective.ALONE, 0);
    private double share;
    private double sum;

    /**
     * The load of one layer: for each expert, its average number of uses per token and the router's mean probability.
     */
    private record Load(double[] taken, double[] probabilities) {}

    /** @param coefficient the weight of this loss relative to the objective's loss */
    public RouterLoss(double coefficient) { this(coefficient, logits -> logits.device().isCpu()); }

    /** @param onHost whether the host adds up the load of a layer, by its logits */
    RouterLoss(double coefficient, Predicate<Tensor> onHost) {
        this.coefficient = coefficient;
        this.onHost = onHost;
    }

    /** Begins a step. Its micro-batches are weighted by their number of tokens. */
    public void begin(double tokensInStep) {
        value();
        tokensOfStep = tokensInStep;
        sum = 0;
    }

    /** The loss of the current step so far, without the coefficient. */
    public double value() {
        settle();
        sumThere.ifPresent(found -> {
            sum += found.item();
            found.close();
        });
        sumThere = Optional.empty();
        return sum;
    }

    /** Discards what was recorded, without reading it. */
    void forget() {
        layers.clear();
        there.values().forEach(Tensor::close);
        there.clear();
        sumThere.ifPresent(Tensor::close);
        sumThere = Optional.empty();
    }

    /** Adds the loss of the last pass to the sum. */
    private void settle() {
        if (!there.isEmpty()) {
            Tensor loss = Scope.owned(() -> {
                Tensor mean = meanThere();
                return mean.select(0, 0).mul(mean.select(0, 1)).sum().mul(share * mean.size(1));
            });
            if (sumThere.isPresent()) {
                sumThere.get().addInPlace(loss);
                loss.close();
            } else {
                sumThere = Optional.of(loss);
            }
            there.values().forEach(Tensor::close);
            there.clear();
        }
        if (!layers.isEmpty()) {
            double[] taken = mean(Load::taken);
            double[] probabilities = mean(Load::probabilities);
            double products = IntStream.range(0, taken.length).mapToDouble(e -> taken[e] * probabilities[e]).sum();
            sum += share * taken.length * products;
            layers.clear();
        }
    }

    /** The ranks that share the rows of the current pass. */
    ContextParallel context() { return context; }

    /**
     * Begins a pass. A pass without gradients does not count. Each rank sees the logits of all rows, and adds an equal
     * part of the loss.
     */
    void pass(TokenBatch rows, boolean learns, ContextParallel ranks) {
        settle();
        context = ranks;
        rowsOfTokens = rows.rowMap().ofTokens();
        tokens = rowsOfTokens.length;
        repeated = tokens == rows.starts()[rows.given()]
                ? Optional.empty()
                : Optional.of(TokenBatch.index(rowsOfTokens, rows.ids().device()));
        share = learns ? tokens / tokensOfStep / ranks.ranks().size() : 0;
    }

    /**
     * Records the experts that the tokens of a layer use.
     *
     * @param logits [T, E] of the router
     * @param chosen [T, k] the experts of each token
     */
    void see(int layer, Tensor logits, Tensor chosen) {
        if (onHost.test(logits)) {
            see(layer, logits, chosen.toLongs());
        } else if (share > 0) {
            Tensor load = Scope.owned(() -> load(logits, chosen));
            Optional.ofNullable(there.put(layer, load)).ifPresent(Tensor::close);
        }
    }

    private Tensor load(Tensor logits, Tensor chosen) {
        Tensor ids = byToken(chosen).reshape(-1);
        Tensor taken = Tensors.zeros(DType.FLOAT32, logits.device(), logits.size(1));
        taken.scatterAddInPlace(0, ids, Tensors.zeros(DType.FLOAT32, logits.device(), ids.count()).add(1));
        return Tensors.stack(List.of(taken.div(tokens), probabilities(logits).mean(0, false)), 0);
    }

    private Tensor meanThere() { return Tensors.stack(List.copyOf(there.values()), 0).mean(0, false); }

    private void see(int layer, Tensor logits, long[] chosen) {
        int experts = Math.toIntExact(logits.size(1));
        int each = chosen.length / Math.toIntExact(logits.size(0));
        double[] taken = new double[experts];
        for (int row : rowsOfTokens) {
            for (int i = 0; i < each; i++) { taken[(int) chosen[row * each + i]] += 1.0 / tokens; }
        }
        try (Scope scope = Scope.open()) {
            layers.put(layer, new Load(taken, probabilities(logits).mean(0, false).toDoubles()));
        }
    }

    private Tensor byToken(Tensor rows) {
        return repeated.map(index -> rows.indexSelect(0, index)).orElseGet(() -> rows.narrow(0, 0, tokens));
    }

    private Tensor probabilities(Tensor logits) { return byToken(logits).to(DType.FLOAT32).softmax(-1); }

    /** Returns the logits. In backward, it adds the gradient of this loss to theirs. */
    Tensor passing(Tape tape, Tensor logits) {
        return tape.record(logits.view(logits.shape()), logits, gradient -> {
            tape.addGradient(logits, gradient.copy());
            tape.addGradient(logits, gradient(logits));
        });
    }

    /** The gradient of this loss for a layer's logits, [T, E]. */
    private Tensor gradient(Tensor logits) {
        boolean here = onHost.test(logits);
        double factor = coefficient * share * logits.size(1) / (here ? layers : there).size() / tokens;
        Tensor taken = here ? Tensors.of(mean(Load::taken)).to(DType.FLOAT32) : meanThere().select(0, 0);
        Tensor weights = taken.mul(factor * LossScale.factor());
        Tensor probabilities = probabilities(logits);
        Tensor along = probabilities.mul(weights).sum(-1, true);
        Tensor whole = Tensors.zerosLike(logits);
        Tensor byTokens = probabilities.mul(weights.sub(along)).to(logits.dtype());
        repeated.ifPresentOrElse(index -> whole.indexAddInPlace(0, index, byTokens),
                () -> whole.narrow(0, 0, tokens).copyFrom(byTokens));
        return whole;
    }

    private double[] mean(Function<Load, double[]> of) {
        double[] mean = new double[layers.values().iterator().next().taken.length];
        layers.values().forEach(load -> Arrays.setAll(mean, e -> mean[e] + of.apply(load)[e] / layers.size()));
        return mean;
    }
}
