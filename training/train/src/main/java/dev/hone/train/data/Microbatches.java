package dev.hone.train.data;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.RecordBytes;

/**
 * Runs a model on rows in micro-batches.
 *
 * @param tokens maximum per forward pass; a longer row has a separate one
 * @param ranks that share the rows
 */
public record Microbatches(int tokens, Collective ranks) {
    /**
     * Computes a result for each row, in their order. Every rank gets all results.
     *
     * @param type of the results; {@link RecordBytes} must be able to write it
     * @param read computes the results of a micro-batch
     */
    public <R> List<R> read(List<Example> rows, Class<R> type, Function<List<Example>, List<R>> read) {
        List<List<Example>> parts = EpochBatches.inOrder(rows, share(rows));
        if (ranks.size() == 1) { return parts.stream().flatMap(part -> read.apply(part).stream()).toList(); }
        List<R> local = new ArrayList<>();
        for (int i = ranks.rank(); i < parts.size(); i += ranks.size()) { local.addAll(read.apply(parts.get(i))); }
        List<Iterator<R>> results = gather(ranks, local, type).stream().map(List::iterator).toList();
        List<R> all = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            for (int row = 0; row < parts.get(i).size(); row++) { all.add(results.get(i % ranks.size()).next()); }
        }
        return all;
    }

    /** Maximum tokens per forward pass, reduced if necessary so that each rank has rows. */
    private int share(List<Example> rows) {
        return ranks.size() == 1 ? tokens : Math.clamp(Batch.tokens(rows) / ranks.size(), 1, tokens);
    }

    /** The records of all ranks in one list, in the order of ranks. */
    public static <R> List<R> joined(Collective ranks, List<R> local, Class<R> type) {
        return gather(ranks, local, type).stream().flatMap(List::stream).toList();
    }

    /** The records of each rank, in the order of ranks. */
    public static <R> List<List<R>> gather(Collective ranks, List<R> local, Class<R> type) {
        return ranks.size() == 1
                ? List.of(local)
                : ranks.gather(RecordBytes.of(local)).stream().map(bytes -> RecordBytes.read(bytes, type)).toList();
    }
}
