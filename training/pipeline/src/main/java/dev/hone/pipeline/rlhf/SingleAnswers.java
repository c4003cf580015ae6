package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.train.choice.RlhfChoice;
import dev.hone.config.io.RowList;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.AnswerPrompt;

/**
 * Rated answers without a comparison. An answer above the mean rating is paired with one below it, although their
 * prompts differ. The pairwise loss then makes good answers score higher than bad ones.
 */
final class SingleAnswers {
    static final SingleAnswers NONE = new SingleAnswers(List.of(), new BitSet(), new BitSet());

    private final List<Sample> rated;
    private final BitSet unpaired;
    private final BitSet unused;
    private final List<Entry> entries;

    /** @param side 1 above the mean of its scale, and -1 below it */
    private record Entry(int place, boolean thumb, int side, UUID order) {}

    /** Answers are paired within a pool. Thumbs and scores have different units. */
    private record Pool(boolean thumb, boolean heldOut, String group) {}

    /** @param unused the number of rated answers that no stage learns from */
    record Paired(List<Sample> pairs, int unused) {}

    /** See {@link Feedback.Choice} for the indices. */
    SingleAnswers(List<Sample> rated, BitSet unpaired, BitSet unused) {
        this.rated = rated;
        this.unpaired = unpaired;
        this.unused = unused;
        Map<Boolean, DoubleSummaryStatistics> scales = rated.stream()
                .collect(Collectors.partitioningBy(Feedback::isThumb, Collectors.summarizingDouble(Feedback::value)));
        this.entries = IntStream.range(0, unpaired.isEmpty() ? 0 : rated.size()).mapToObj(place -> {
            Sample row = rated.get(place);
            DoubleSummaryStatistics scale = Objects.requireNonNull(scales.get(Feedback.isThumb(row)));
            double mean = Math.clamp(scale.getAverage(), scale.getMin(), scale.getMax());
            return new Entry(place, Feedback.isThumb(row), (int) Math.signum(Feedback.value(row) - mean),
                    Feedback.digest(row));
        }).sorted(Comparator.comparing(Entry::order)).toList();
    }

    /** The answers whose prompt has no pair. */
    List<Sample> answers() { return RowList.part(rated, unpaired.stream().toArray()); }

    /** The number of pairs that these answers give if each is used once. */
    int independentPairs() {
        return entries.stream().collect(Collectors.partitioningBy(Entry::thumb)).values().stream()
                .mapToInt(scale -> Math.min(side(scale, 1, true).size(), side(scale, -1, true).size())).sum();
    }

    private List<Integer> side(List<Entry> pool, int side, boolean alone) {
        return pool.stream().filter(entry -> entry.side() == side && unpaired.get(entry.place()) == alone)
                .map(Entry::place).toList();
    }

    /**
     * Both answers of a pair are on the same side of the split. A held-out answer is in one pair, within its group, so
     * that the tests count independent pairs.
     */
    Paired pair(Predicate<Sample> heldOut, Function<Sample, String> group) {
        Map<Pool, List<Entry>> pools = entries.stream().collect(Collectors.groupingBy(entry -> {
            Sample row = rated.get(entry.place());
            boolean held = heldOut.test(row);
            return new Pool(entry.thumb(), held, held ? group.apply(row) : "");
        }, LinkedHashMap::new, Collectors.toList()));
        List<Sample> pairs = new RowList<>();
        BitSet left = (BitSet) unused.clone();
        pools.forEach((pool, members) -> {
            List<Integer> better = pool.heldOut() ? side(members, 1, true) : completed(members, 1);
            List<Integer> worse = pool.heldOut() ? side(members, -1, true) : completed(members, -1);
            int uses = pool.heldOut() ? 1 : RlhfChoice.MOST_USES.count();
            int count = Math.min(Math.max(better.size(), worse.size()), uses * Math.min(better.size(), worse.size()));
            for (int i = 0; i < count; i++) {
                int chosen = better.get(i % better.size());
                int rejected = worse.get(i % worse.size());
                pairs.add(AnswerPrompt.pair(rated.get(chosen), rated.get(rejected)));
                left.clear(chosen);
                left.clear(rejected);
            }
        });
        return new Paired(pairs, left.cardinality());
    }

    /** The rarer side also takes answers that are in a pair already, such as corrected replies. */
    private List<Integer> completed(List<Entry> pool, int side) {
        List<Integer> own = side(pool, side, true);
        int missing = Math.max(0, side(pool, -side, true).size() - own.size());
        return Stream.concat(own.stream(), side(pool, side, false).stream().limit(missing)).toList();
    }
}
