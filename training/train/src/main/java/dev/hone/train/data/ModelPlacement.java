package dev.hone.train.data;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.settings.ModelRole;

/**
 * The placement of models on ranks. Neighbouring ranks process the same rows with different models and exchange the
 * results, so the placement does not affect training results.
 *
 * @param models of each neighbour; empty if every rank has all models
 * @param neighbours ranks that process the same rows
 * @param peers ranks that have the same models as this one and process other rows
 * @param device of this rank's models, where it receives results
 */
public record ModelPlacement(List<Set<ModelRole>> models, Collective neighbours, Collective peers, Device device) {
    /** Every rank has all models. */
    public static ModelPlacement everywhere(Collective ranks) {
        return new ModelPlacement(List.of(), Collective.ALONE, ranks, Device.CPU);
    }

    /** All ranks must call this together. Their number must be 1 or a multiple of the number of neighbours. */
    public static ModelPlacement of(List<Set<ModelRole>> models, Collective ranks, Device device) {
        int size = models.size();
        return size < 2 || ranks.size() == 1
                ? everywhere(ranks)
                : new ModelPlacement(models, ranks.split(ranks.rank() / size), ranks.split(ranks.rank() % size),
                        device);
    }

    /** Whether ranks have different models. */
    public boolean isApart() { return neighbours.size() > 1; }

    /** The index of the neighbour that has a model. */
    public int at(ModelRole role) {
        return IntStream.range(0, models.size()).filter(rank -> models.get(rank).contains(role)).findFirst().orElse(0);
    }

    /** Whether this rank has a model. */
    public boolean has(ModelRole role) { return at(role) == neighbours.rank(); }

    /**
     * Computes results on the ranks that have a model. To let the ranks work in parallel, start several computations
     * before you read a result, in the same order on all ranks.
     *
     * @param local computes the results of all rows on this rank and its {@link #peers}
     * @return the results, on every rank
     */
    public <R> Supplier<List<R>> reads(ModelRole role, Class<R> type, Supplier<List<R>> local) {
        List<R> read = has(role) ? local.get() : List.of();
        return isApart() ? () -> Microbatches.gather(neighbours, read, type).get(at(role)) : () -> read;
    }

    /**
     * Sends tensors from the neighbour that has a model to the other neighbours.
     *
     * @param local [n, …] on the rank that has the model, which receives them back unchanged; ignored on other ranks
     * @param count number of tensors
     * @param dtype of all tensors
     * @param rest their shape after the first axis
     */
    public List<Tensor> broadcast(ModelRole role, List<Tensor> local, int count, DType dtype, long... rest) {
        if (!isApart()) { return local; }
        long[] none = LongStream.concat(LongStream.of(0), LongStream.of(rest)).toArray();
        return IntStream.range(0, count).mapToObj(i -> {
            Tensor gathered = neighbours.gather(has(role) ? local.get(i).detach() : Tensors.zeros(dtype, device, none));
            return has(role) ? local.get(i) : gathered;
        }).toList();
    }
}
