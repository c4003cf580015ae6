package dev.hone.train.data;

import module java.base;
import dev.hone.text.data.Label;
import dev.hone.text.data.Sample;

/**
 * Orders groups of rows so that each beginning of the order is a fair sample: it has about the same share of every
 * file and of every label. The order depends on the texts, and not on their places in a file or on the run's seed.
 */
public final class SplitDraw {
    private SplitDraw() {}

    /** Groups with the same file and label. */
    private record Stratum(Path file, int label) {}

    /**
     * The groups that can be held out, each by its first row. Every label keeps a group for the training.
     *
     * @param groups for each sample, the first sample of its group
     */
    static int[] order(List<Sample> samples, int[] groups) {
        int[] firsts = IntStream.range(0, groups.length).filter(row -> groups[row] == row).toArray();
        long[] draws = new long[firsts.length];
        int[] labels = new int[firsts.length];
        Path[] files = new Path[firsts.length];
        boolean classes = true;
        for (int i = 0; i < firsts.length; i++) {
            Sample sample = samples.get(firsts[i]);
            draws[i] = draw(sample);
            labels[i] = label(sample).hashCode();
            files[i] = sample.origin().file();
            classes &= sample.numbers(Label.SCORE).size() == 1 && sample.numbers(Label.SCORE).getFirst() % 1 == 0;
        }
        long distinct = Arrays.stream(labels).distinct().count();
        if (2 * distinct > firsts.length && !(classes && distinct < firsts.length)) { Arrays.fill(labels, 0); }

        Map<Stratum, List<Integer>> strata = new LinkedHashMap<>();
        IntStream.range(0, firsts.length).boxed().sorted(Comparator.comparingLong(i -> draws[i]))
                .forEach(i -> strata.computeIfAbsent(new Stratum(files[i], labels[i]), _ -> new ArrayList<>()).add(i));
        double[] places = new double[firsts.length];
        for (List<Integer> stratum : strata.values()) {
            double offset = new SplittableRandom(draws[stratum.getFirst()]).nextDouble();
            for (int rank = 0; rank < stratum.size(); rank++) {
                places[stratum.get(rank)] = (rank + offset) / stratum.size();
            }
        }
        List<Integer> order = IntStream.range(0, firsts.length).boxed()
                .sorted(Comparator.comparingDouble(i -> places[i])).toList();
        Map<Integer, Integer> lastOfLabel = new HashMap<>();
        order.forEach(i -> lastOfLabel.put(labels[i], i));
        Set<Integer> kept = Set.copyOf(lastOfLabel.values());
        return order.stream().filter(i -> !kept.contains(i)).mapToInt(i -> firsts[i]).toArray();
    }

    /** Deals the rows of each label to the folds of a cross-validation in turn. A group stays in one fold. */
    public static int[] folds(List<Sample> samples, int count) {
        int[] groups = PromptGroups.of(samples);
        record Drawn(int row, String label, long draw) {}
        List<Drawn> order = IntStream.range(0, groups.length).filter(row -> groups[row] == row)
                .mapToObj(row -> new Drawn(row, label(samples.get(row)), draw(samples.get(row))))
                .sorted(Comparator.comparing(Drawn::label).thenComparingLong(Drawn::draw)).toList();
        int[] folds = new int[groups.length];
        for (int i = 0; i < order.size(); i++) { folds[order.get(i).row] = i % count; }
        return IntStream.of(groups).map(first -> folds[first]).toArray();
    }

    private static long draw(Sample sample) {
        String text = PromptGroups.key(sample).or(() -> sample.answers().stream().findFirst())
                .map(PromptGroups::normalised).orElse("");
        return new SplittableRandom(text.hashCode()).nextLong();
    }

    /** The class, the score or the answer of a row. It counts as a label only if many rows share theirs. */
    private static String label(Sample row) {
        if (row.answers().size() > 1) { return ""; }
        if (!row.numbers().isEmpty()) { return row.numbers(Label.SCORE) + " " + row.numbers(Label.DESIRABLE); }
        if (row.answers().isEmpty()) { return row.expected(); }
        return row.prompt().isBlank() ? "" : PromptGroups.normalised(row.answers().getFirst());
    }
}
