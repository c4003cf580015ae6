package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;

/**
 * Splits projections across ranks, as in Megatron-LM (arXiv 1909.08053, section 3). The first projection computes some
 * columns on each rank. The second one reads these columns, and the results of all ranks are summed. The parts are
 * dense copies that include an adapter's change at the time of the copy.
 *
 * @param ranks the ranks that compute together
 * @param dtype of the copies
 */
public record TensorParallel(Collective ranks, DType dtype) {
    /**
     * The part of a projection that computes this rank's columns.
     *
     * @param units the number of indivisible units, such as heads, in each block. Each rank gets some units of every
     *     block
     * @param blocks the widths of the blocks that are joined in a row
     */
    public Linear columns(Linear whole, int units, long... blocks) {
        return new Linear(part(whole.held(), whole.inOut() ? 1 : 0, () -> whole.merged(dtype), units, blocks),
                whole.heldBias().map(bias -> part(bias, 0, () -> bias.now().value(), units, blocks)), whole.inOut());
    }

    /** The part of a projection that reads this rank's columns. Its result is the sum over all ranks. */
    public Linear rows(Linear whole, int units) {
        Linear part = new Linear(
                part(whole.held(), whole.inOut() ? 0 : 1, () -> whole.merged(dtype), units, whole.inputs()),
                whole.heldBias(), whole.inOut());
        part.adapter(Optional.of(new Sum(part, ranks)));
        return part;
    }

    /** As {@link #rows}, for a caller that sums the results of the ranks itself. The first rank adds the bias. */
    public Linear summand(Linear whole, int units) {
        return new Linear(part(whole.held(), whole.inOut() ? 0 : 1, () -> whole.merged(dtype), units, whole.inputs()),
                whole.heldBias().filter(bias -> ranks.isFirst()), whole.inOut());
    }

    /** A copy of a small projection that every rank computes. */
    public Linear whole(Linear whole) {
        return new TensorParallel(Collective.ALONE, dtype).columns(whole, 1, whole.outputs());
    }

    /** The first of this rank's units. */
    public int first(int units) { return units * ranks.rank() / ranks.size(); }

    /** The number of this rank's units. */
    public int count(int units) { return units * (ranks.rank() + 1) / ranks.size() - first(units); }

    /** Applies an RMSNorm over the columns of all ranks to this rank's columns. */
    public Tensor normalise(NormLayer norm, Tensor x, int units) {
        Tensor weight = norm.weight().now().value();
        Tensor wide = x.to(x.dtype().wide());
        Tensor squares = wide.square().sum(1, true);
        ranks.allReduce(squares);
        return wide.mul(squares.div((double) weight.count()).add(norm.epsilon()).rsqrt())
                .mul(weight.narrow(0, weight.count() / units * first(units), x.size(1)).add(norm.constant()))
                .to(x.dtype());
    }

    /** Copies this rank's part of a weight. If the weight is sharded and has no adapter, only this part is fetched. */
    private ModuleWeight part(ModuleWeight whole, int axis, Supplier<Tensor> numbers, int units, long... blocks) {
        int first = first(units);
        int count = count(units);
        Parameter slice = new Parameter(whole.names().getFirst(), Scope.owned(() -> {
            Tensor all = numbers.get();
            List<Tensor> parts = new ArrayList<>();
            long from = 0;
            for (long block : blocks) {
                parts.add(all.part(axis, from + block / units * first, block / units * count));
                from += block;
            }
            return Tensors.cat(parts, axis).to(dtype);
        }));
        slice.trainable(false);
        return new ModuleWeight(slice);
    }

    /** Sums the results of all ranks, and adds the bias once. */
    private record Sum(Linear part, Collective ranks) implements Linear.Adapter {
        @Override public Linear.Pass pass(Tensor x, Optional<RandomKey> dropout) {
            Tensor y = part.product(x);
            ranks.allReduce(y);
            part.bias().ifPresent(bias -> y.addInPlace(Linear.as(bias, y.dtype())));
            return new Linear.Plain(part, x, y);
        }

        @Override public Tensor merged() { return part.weight().value(); }

        @Override public double dropout() { return 0; }

        @Override public Stream<Parameter> parameters() { return Stream.empty(); }
    }
}
