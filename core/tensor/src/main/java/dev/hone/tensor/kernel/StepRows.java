package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.kernel.DecodeCache.Origin;

/**
 * The live rows in a part of a decode step. Samples of one prompt have copies of its keys and values. They all read the
 * copy of one row, their leader, so the prompt comes from memory once and then from the processor's cache.
 *
 * @param lengths number of tokens in each row, including the new one
 * @param leaders the leader of each row, which can be the row itself
 * @param shared number of tokens that each row has in common with its leader
 * @param order all rows, those with the same leader next to each other
 */
record StepRows(int[] lengths, int[] leaders, int[] shared, int[] order) {
    static StepRows of(DecodeCache cache, int first, int count) {
        List<Origin> origins = cache.origins(first, count);
        Map<Object, Integer> firsts = new HashMap<>();
        int[] leaders = new int[origins.size()];
        int[] shared = new int[leaders.length];
        for (int row = 0; row < leaders.length; row++) {
            leaders[row] = Objects.requireNonNullElse(firsts.putIfAbsent(origins.get(row).source(), row), row);
            shared[row] = Math.min(origins.get(row).tokens(), origins.get(leaders[row]).tokens());
        }
        return new StepRows(cache.lengths(first, count), leaders, shared, IntStream.range(0, leaders.length).boxed()
                .sorted(Comparator.comparingInt(row -> leaders[row])).mapToInt(row -> row).toArray());
    }

    /** The row from which another one reads the tokens before {@code end}. */
    int holder(int row, int end) { return end <= shared[row] ? leaders[row] : row; }
}
