package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.RowList;

/**
 * The endless sequence of prompts for a run. Each epoch has all prompts once, or a sample from the mixture, in an order
 * that depends only on the seed.
 */
public final class PromptOrder {
    private final List<PromptRow> prompts;
    private final Optional<Mixture> mixture;
    private final boolean shuffle;
    private final long seed;
    private long orderedEpoch = -1;
    private int[] order = {};

    public PromptOrder(List<PromptRow> prompts, Optional<Mixture> mixture, boolean shuffle, long seed) {
        this.prompts = RowList.copyOf(prompts);
        this.mixture = mixture;
        this.shuffle = shuffle;
        this.seed = seed;
    }

    /** The same order with only the matching prompts. In a mixture they replace the other prompts. */
    public PromptOrder only(Predicate<PromptRow> wanted) {
        return mixture.isPresent()
                ? new PromptOrder(prompts, mixture.map(each -> each.only(row -> wanted.test(prompts.get(row)))),
                        shuffle, seed)
                : new PromptOrder(prompts.stream().filter(wanted).toList(), mixture, shuffle, seed);
    }

    /** Number of prompts in an epoch. */
    public int size() { return mixture.map(Mixture::size).orElse(prompts.size()); }

    public long seed() { return seed; }

    /** The prompt with this {@link PromptRow#index}. */
    public PromptRow prompt(int index) {
        return prompts.stream().filter(row -> row.index() == index).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no prompt " + index));
    }

    /** Returns {@code count} prompts from a position that is counted from the start of the run. Thread-safe. */
    public synchronized List<PromptRow> at(long from, int count) {
        List<PromptRow> chosen = new ArrayList<>();
        for (long place = from; place < from + count; place++) {
            chosen.add(prompts.get(order(place / size())[(int) (place % size())]));
        }
        return chosen;
    }

    private int[] order(long epoch) {
        if (epoch != orderedEpoch) {
            order = mixture.map(each -> each.rows(shuffle, seed, epoch))
                    .orElseGet(() -> SampleOrder.order(prompts.size(), shuffle, seed, epoch));
            orderedEpoch = epoch;
        }
        return order;
    }

    /** The numbers below {@code size} in an order that depends only on seed and epoch. */
    public static int[] shuffled(int size, long seed, long epoch) {
        int[] fresh = IntStream.range(0, size).toArray();
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + epoch);
        for (int i = size - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            int kept = fresh[i];
            fresh[i] = fresh[j];
            fresh[j] = kept;
        }
        return fresh;
    }
}
