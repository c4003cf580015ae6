package dev.hone.stored;

import module java.base;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.SplitRule;

/** The splits of earlier versions, which held out the last rows. Checkpoints store the names. */
enum LastRows implements SplitRule {
    /** Only judged answers to one prompt stay together. */
    ROW,
    /** Demonstrations and prompts also stay together. */
    PROMPT;

    @Override public int[] groups(List<Sample> samples, Rows kind) {
        return kind == Rows.JUDGED || kind == Rows.PROMPTS && this == PROMPT
                ? PromptGroups.of(samples, row -> PromptGroups.key(samples.get(row))
                        .map(prompt -> List.of(UUID.nameUUIDFromBytes(prompt.text().getBytes(StandardCharsets.UTF_8)),
                                prompt.hashCode())))
                : IntStream.range(0, samples.size()).toArray();
    }

    @Override public int[] order(List<Sample> samples, int[] groups) {
        return IntStream.range(0, groups.length).map(group -> groups.length - 1 - group).toArray();
    }

    /** Spreads each class evenly over the rows. */
    @Override public Dataset ordered(Dataset texts, ToIntFunction<Sample> classOf) {
        List<Sample> samples = texts.samples();
        Map<Integer, List<Integer>> byClass = IntStream.range(0, samples.size()).boxed()
                .collect(Collectors.groupingBy(row -> classOf.applyAsInt(samples.get(row))));
        double[] places = new double[samples.size()];
        for (List<Integer> members : byClass.values()) {
            Map<Long, List<Integer>> shuffled = new TreeMap<>();
            for (int row : members) {
                long key = new SplittableRandom(ClassColumns.text(samples.get(row)).hashCode()).nextLong();
                shuffled.computeIfAbsent(key, _ -> new ArrayList<>()).add(row);
            }
            double rank = 0.5;
            for (List<Integer> equal : shuffled.values()) {
                for (int row : equal) { places[row] = rank / shuffled.size(); }
                rank++;
            }
        }
        return texts.part(byClass.values().stream().flatMap(List::stream)
                .sorted(Comparator.comparingDouble(row -> places[row])).mapToInt(row -> row).toArray());
    }
}
