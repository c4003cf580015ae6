package dev.hone.train.data;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.head.PrefixSharing;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.train.optim.GradientSum;

/**
 * The rows of one optimizer step. The division into micro-batches and ranks affects memory and time, not the result.
 *
 * @param microbatches rows that pass through the model together. Each rank has the same number of micro-batches, in the
 *         order of ranks; some can be empty.
 * @param epoch passes over the data after this batch
 * @param names of the rows, for messages; the longest row comes first
 * @param metrics recorded while the batch was created
 * @param ranks that train on this batch
 * @param context ranks that process the same rows as this one, each a part of the tokens
 * @param gradients sums the gradients of the ranks
 * @param sharing of common beginnings, for which the micro-batches were cut
 */
public record Batch(List<List<Example>> microbatches, double epoch, List<String> names, Map<String, Double> metrics,
        Collective ranks, Collective context, GradientSum gradients, PrefixSharing sharing) {
    /** A batch for one rank. */
    public Batch(List<List<Example>> microbatches, double epoch, List<String> names, Map<String, Double> metrics) {
        this(microbatches, epoch, names, metrics, Collective.ALONE, Collective.ALONE, GradientSum.NONE,
                PrefixSharing.NONE);
    }

    public Batch {
        microbatches = List.copyOf(microbatches);
        names = List.copyOf(names);
        metrics = Collections.unmodifiableMap(new LinkedHashMap<>(metrics));
    }

    /** All rows, in the order of the micro-batches. */
    public List<Example> rows() { return microbatches.stream().flatMap(List::stream).toList(); }

    /** Number of tokens in all rows. */
    public long tokens() { return tokens(rows()); }

    public static long tokens(List<Example> rows) {
        return rows.stream().mapToLong(row -> row.packed().tokens()).sum();
    }

    /** The input of a model for a micro-batch, with a row for each stored token. The open scope owns it. */
    public static TokenBatch input(List<Example> microbatch, Backbone model) {
        return input(microbatch, model, PrefixSharing.NONE);
    }

    /** The input of a model for a micro-batch. The open scope owns it. */
    public static TokenBatch input(List<Example> microbatch, Backbone model, PrefixSharing sharing) {
        return sharing.input(Packer.join(microbatch.stream().map(Example::packed).toList()), model);
    }

    /** The memory of a micro-batch, counted in computed tokens. */
    public long load(List<Example> microbatch) {
        return sharing.load(microbatch.stream().map(Example::packed).toList());
    }

    /** The indexes of the micro-batches of this rank; empty if there are fewer rows than ranks. */
    public List<Integer> local() {
        int share = ranks.rank() / context.size();
        return IntStream.range(share * rounds(), (share + 1) * rounds())
                .filter(i -> !microbatches.get(i).isEmpty()).boxed().toList();
    }

    /** Number of micro-batches per rank. */
    private int rounds() { return microbatches.size() / shares(ranks, context); }

    private static int shares(Collective ranks, Collective context) { return ranks.size() / context.size(); }

    /** The random source of dropout and noise in a micro-batch. */
    public RandomKey randomness(long seed, long step, int microbatch) {
        return RandomKey.of(seed, step, (long) microbatch * context.size() + context.rank());
    }

    /**
     * Runs the forward and backward pass for the micro-batches of this rank.
     *
     * @param pass processes the micro-batch with the given index
     */
    public void learn(IntConsumer pass) {
        List<Integer> local = local();
        int rounds = rounds();
        for (int i = 0; i < rounds; i++) {
            int round = i;
            gradients.round(round == rounds - 1,
                    () -> { if (round < local.size()) { pass.accept(local.get(round)); } });
        }
    }

    /**
     * The batch without groups whose advantages are all 0. If all groups are such, the shortest one stays, so that the
     * optimizer gets gradients of 0.
     */
    public Batch withoutFlatGroups() {
        if (rows().stream().noneMatch(RowColumns::isFlat)) { return this; }
        List<List<Example>> kept = microbatches.stream()
                .map(rows -> rows.stream().filter(row -> !RowColumns.isFlat(row)).toList())
                .filter(rows -> !rows.isEmpty()).toList();
        Example shortest = Collections.min(rows(), Comparator.comparingInt(row -> row.packed().tokens()));
        return new Batch(kept.isEmpty() ? List.of(List.of(shortest)) : kept, epoch, names, metrics, ranks, context,
                gradients, sharing).among(ranks, context, gradients);
    }

    /** As {@link #among(Collective, GradientSum)}, for batches without gradients. */
    public Batch among(Collective others) { return among(others, GradientSum.NONE); }

    /**
     * Distributes the rows over several ranks, each with about the same number of tokens. The new micro-batches are not
     * longer than the longest one of this batch.
     */
    public Batch among(Collective others, GradientSum together) { return among(others, others.context(), together); }

    /** @param context ranks that process the same rows as this one */
    public Batch among(Collective others, Collective context, GradientSum together) {
        if (others.size() == 1) { return this; }
        int longest = Math.toIntExact(microbatches.stream().mapToLong(this::load).max().orElse(1));
        List<List<Example>> shares = new ArrayList<>();
        for (int share = 0; share < shares(others, context); share++) { shares.add(new ArrayList<>()); }
        long[] loads = new long[shares.size()];
        for (Example row : rows()) {
            int least = IntStream.range(0, loads.length).boxed().min(Comparator.comparingLong(share -> loads[share]))
                    .orElseThrow();
            shares.get(least).add(row);
            loads[least] += row.packed().tokens();
        }
        return new Batch(cut(shares, longest), epoch, names, metrics, others, context, together, sharing);
    }

    /** The same rows on the same ranks, in micro-batches of at most this load. A longer row has a separate one. */
    public Batch limited(int tokens) {
        if (microbatches.stream().allMatch(rows -> rows.size() < 2 || load(rows) <= tokens)) { return this; }
        List<List<Example>> shares = IntStream.range(0, shares(ranks, context))
                .mapToObj(share -> microbatches.subList(share * rounds(), (share + 1) * rounds()))
                .map(parts -> parts.stream().flatMap(List::stream).toList()).toList();
        return new Batch(cut(shares, tokens), epoch, names, metrics, ranks, context, gradients, sharing);
    }

    /** Cuts the rows of each rank into the same number of micro-batches. */
    private List<List<Example>> cut(List<List<Example>> shares, int longest) {
        List<List<List<Example>>> cut = shares.stream().map(rows -> sharing.cut(rows, Example::packed, longest))
                .toList();
        int most = cut.stream().mapToInt(List::size).max().orElseThrow();
        List<List<Example>> whole = new ArrayList<>();
        for (List<List<Example>> share : cut) {
            whole.addAll(share);
            whole.addAll(Collections.nCopies(most - share.size(), List.of()));
        }
        return whole;
    }
}
