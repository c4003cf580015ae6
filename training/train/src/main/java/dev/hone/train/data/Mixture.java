package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.DataException;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.settings.DataPart;

/**
 * Samples the rows of an epoch from several data sets. The result depends only on the seed and the epoch. The frequency
 * of a row is proportional to its priority and is rounded up or down at random (systematic sampling). With equal
 * priorities, no row occurs twice before every other row has occurred once.
 */
public final class Mixture {
    private static final int STARTS = 1 << 20;

    private final List<Part> parts;

    private Mixture(List<Part> parts) { this.parts = List.copyOf(parts); }

    /**
     * A data set.
     *
     * @param rows indices among the rows of all data sets, ascending
     * @param priorities of the rows; the maximum is 1
     * @param count rows per epoch
     */
    private record Part(String name, int[] rows, double[] priorities, int count) {
        Part only(IntPredicate wanted) {
            int[] places = IntStream.range(0, rows.length).filter(i -> wanted.test(rows[i])).toArray();
            return new Part(name, IntStream.of(places).map(i -> rows[i]).toArray(),
                    IntStream.of(places).mapToDouble(i -> priorities[i]).toArray(), count);
        }

        IntStream drawn(long seed, long epoch) {
            int[] order = PromptOrder.shuffled(rows.length, seed, epoch);
            double whole = 0;
            for (int row : order) { whole += priorities[row]; }
            double start = new SplittableRandom(~seed * 0x9E3779B97F4A7C15L + epoch).nextInt(STARTS) / (double) STARTS;
            IntStream.Builder drawn = IntStream.builder();
            double reach = 0;
            for (int row : order) {
                long before = (long) (reach * count / whole + start);
                reach += priorities[row];
                for (long i = (long) (reach * count / whole + start); i > before; i--) { drawn.add(rows[row]); }
            }
            return drawn.build();
        }

        @Override
        public String toString() { return String.format(Locale.ROOT, "%s %,d of %,d rows", name, count, rows.length); }
    }

    /**
     * Creates the mixture; empty if an epoch has each row once.
     *
     * @throws DataException if a data set has no rows or a priority is not a number
     */
    static Optional<Mixture> of(List<DataPart> settings, List<Sample> rows) {
        if (settings.stream().noneMatch(DataPart::draws)) { return Optional.empty(); }
        Map<Path, Integer> sets = new HashMap<>();
        for (int set = 0; set < settings.size(); set++) {
            for (Path file : files(settings.get(set))) { sets.putIfAbsent(file, set); }
        }
        int[] setOf = rows.stream().mapToInt(row -> Objects.requireNonNull(sets.get(row.origin().file()))).toArray();
        List<int[]> members = IntStream.range(0, settings.size()).mapToObj(
                set -> IntStream.range(0, setOf.length).filter(row -> setOf[row] == set).toArray()).toList();
        int[] counts = counts(settings, members.stream().mapToInt(each -> each.length).toArray());
        return Optional.of(new Mixture(IntStream.range(0, counts.length).mapToObj(set -> new Part(
                settings.get(set).path(), members.get(set), priorities(settings.get(set), members.get(set), rows),
                counts[set])).toList()));
    }

    /** Samples the held-out rows. The result is always the same. */
    public static int[] heldOut(List<DataPart> settings, List<Sample> rows) {
        return of(settings, rows).map(mixture -> mixture.rows(false, 0, 0))
                .orElseGet(() -> IntStream.range(0, rows.size()).toArray());
    }

    private static List<Path> files(DataPart part) { return DataFiles.find(List.of(part.path())); }

    private static int[] counts(List<DataPart> settings, int[] rows) {
        double[] most = new double[rows.length];
        double epoch = Double.POSITIVE_INFINITY;
        for (int set = 0; set < rows.length; set++) {
            DataPart part = settings.get(set);
            if (rows[set] == 0) {
                throw new DataException("data " + part.path() + " has no rows to train on, expected at least one: all"
                        + " rows were skipped or held out, or an earlier entry names the same files");
            }
            most[set] = Math.max(1, Math.round(part.share() * rows[set]));
            if (part.size() > 0) { most[set] = Math.min(most[set], part.size()); }
            epoch = Math.min(epoch, most[set] / part.weight().orElse(1.0));
        }
        double whole = epoch;
        return IntStream.range(0, rows.length).map(set -> (int) settings.get(set).weight()
                .map(weight -> Math.max(1, Math.floor(weight * whole + 1e-6))).orElse(most[set]).doubleValue())
                .toArray();
    }

    private static double[] priorities(DataPart part, int[] members, List<Sample> rows) {
        double[] priorities = new double[members.length];
        Arrays.fill(priorities, 1);
        if (part.priority().isEmpty()) { return priorities; }
        for (int i = 0; i < members.length; i++) {
            Sample row = rows.get(members[i]);
            String text = row.fields().getOrDefault(part.priority(), "nothing");
            priorities[i] = TryParse.number(text).orElse(Double.NaN);
            if (!(priorities[i] >= 0 && priorities[i] < Double.POSITIVE_INFINITY)) {
                throw new DataException(row.origin() + ": found " + text + " in the column " + part.priority()
                        + ", expected the row's priority, a number of at least 0");
            }
        }
        double largest = Arrays.stream(priorities).max().orElse(0);
        if (largest == 0) {
            throw new DataException("every row of " + part.path() + " has the priority 0 in the column "
                    + part.priority() + ": expected at least one priority above 0, because rows with 0 are never"
                    + " sampled");
        }
        return Arrays.stream(priorities).map(each -> Math.pow(each / largest, part.priorityScale())).toArray();
    }

    /** The same mixture with only the matching rows. Data sets without any row to sample are removed. */
    Mixture only(IntPredicate wanted) {
        return new Mixture(parts.stream().map(part -> part.only(wanted))
                .filter(part -> DoubleStream.of(part.priorities()).sum() > 0).toList());
    }

    /** Number of rows in an epoch. */
    public int size() { return parts.stream().mapToInt(Part::count).sum(); }

    /** The rows of an epoch, shuffled or in the order of the files. */
    int[] rows(boolean shuffle, long seed, long epoch) {
        int[] drawn = IntStream.range(0, parts.size()).boxed()
                .flatMapToInt(set -> parts.get(set).drawn(seed + 7919L * (set + 1), epoch)).sorted().toArray();
        return IntStream.of(SampleOrder.order(drawn.length, shuffle, seed, epoch)).map(i -> drawn[i]).toArray();
    }

    /** A text that identifies the mixture: equal mixtures with the same seed sample the same rows. */
    public String identity() {
        return parts.stream().map(part -> part.count() + "/" + part.rows().length + "/"
                + Integer.toHexString(Arrays.hashCode(part.priorities()))).collect(Collectors.joining(" "));
    }

    @Override public String toString() {
        return parts.stream().map(Part::toString).collect(Collectors.joining(", ", "an epoch has ", ""));
    }
}
