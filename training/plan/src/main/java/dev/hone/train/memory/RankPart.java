package dev.hone.train.memory;

import module java.base;
import dev.hone.train.optim.GradientSum;
import dev.hone.train.optim.Shards;
import dev.hone.train.settings.ForecastSettings.Sharding;

/**
 * The share of a trained model on the rank with the highest memory use. Ranks differ because parameters are not
 * divided: one rank owns the embedding table, and the others own more matrices.
 *
 * @param owned share of the trainable elements whose optimizer state and gradient sums are on this rank
 * @param matrices share of the layer matrices on this rank
 * @param returns whether the C library returns freed memory to the system, which is enabled for sharded models
 * @param late whether gradients are summed over ranks only after the last micro-batch
 * @param moving peak bytes of gradients in transfer to and from other ranks
 */
record RankPart(double owned, double matrices, boolean returns, boolean late, long moving) {
    private static final RankPart ALONE = new RankPart(1, 1, false, false, 0);

    /**
     * Distributes a trained model over ranks.
     *
     * @param tables elements of each parameter outside the layers; the first is the embedding, whose gradient is
     *         complete last
     * @param matrices elements of each layer matrix
     * @param state optimizer bytes per element
     * @param bytes per weight
     */
    static RankPart of(Sharding sharding, int ranks, List<Long> tables, List<Long> matrices, double state, int bytes) {
        if (ranks == 1) { return ALONE; }
        long[] sizes = Stream.concat(tables.stream(), matrices.stream()).mapToLong(Long::longValue).toArray();
        long all = LongStream.of(sizes).sum();
        boolean split = sharding != Sharding.NONE;
        long sent = GradientSum.underWay(all, largest(matrices), ranks, split);
        if (!split) { return new RankPart(1, 1, false, true, sent); }
        int[] owners = Shards.deal(sizes, ranks);
        double[] owned = new double[ranks];
        double[] kept = new double[ranks];
        for (int i = 0; i < sizes.length; i++) {
            owned[owners[i]] += sizes[i];
            if (i >= tables.size()) { kept[owners[i]] += sizes[i]; }
        }
        boolean spread = sharding == Sharding.ZERO3;
        ToLongFunction<Integer> embedding = rank -> tables.isEmpty() || owners[0] == rank
                ? 0
                : tables.getFirst() * Float.BYTES;
        int most = IntStream.range(0, ranks).boxed().max(Comparator.comparingDouble(rank -> owned[rank]
                * (state + Float.BYTES) + (spread ? kept[rank] * bytes : 0) + embedding.applyAsLong(rank)))
                .orElseThrow();
        return new RankPart(owned[most] / all, spread ? kept[most] / Math.max(1, all - sum(tables)) : 1,
                true, sharding == Sharding.ZERO1, sent + embedding.applyAsLong(most));
    }

    /** The same base model with a small trainable adapter. */
    RankPart adapting(long numbers, Sharding sharding, int ranks) {
        boolean split = sharding != Sharding.NONE;
        return new RankPart(split ? 1.0 / ranks : 1, matrices, returns, late,
                GradientSum.underWay(numbers, 0, ranks, split));
    }

    /**
     * The share of all gradients that this rank stores.
     *
     * @param several whether a step has more than one micro-batch
     */
    double kept(boolean several) { return late && several ? 1 : owned; }

    private static long sum(List<Long> numbers) { return numbers.stream().mapToLong(Long::longValue).sum(); }

    private static long largest(List<Long> numbers) {
        return numbers.stream().mapToLong(Long::longValue).max().orElse(0);
    }
}
