package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.head.PrefixSharing;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.DataException;
import dev.hone.text.encode.Example;
import dev.hone.train.optim.GradientSum;

/**
 * Batches of rows from files. The order of each epoch depends only on the seed. All steps have the same number of rows,
 * but the last one of an epoch can have fewer, or more if the remaining rows are too few for a separate step. Rows are
 * sorted by length, or by their tokens if they share beginnings, and divided into micro-batches.
 */
public final class EpochBatches implements BatchSource {
    /** Number of steps whose columns are computed together, because a model processes many rows faster. */
    private static final int STRETCH = 16;

    private final List<Example> rows;
    private final int[] tokens;
    /** The rows that have got columns, and the index of each row among them; -1 for other rows. */
    private final List<Example> changed = new RowList<>();
    private final int[] slots;
    private final SampleOrder samples;
    private final Plan plan;
    private final RowColumns columns;
    private final BitSet filled = new BitSet();
    private final long end;
    private int rowsPerPrompt = 1;
    private long orderedEpoch = -1;
    private int[] order = {};

    /**
     * How rows are grouped into batches.
     *
     * @param rowsPerStep rows per optimizer step
     * @param leastRows minimum rows per step
     * @param microbatchTokens maximum tokens per forward pass; a longer row has a separate one
     * @param shuffle whether to shuffle the rows in each epoch
     * @param seed of the order
     * @param start from which the steps have this size
     */
    public record Plan(int rowsPerStep, int leastRows, int microbatchTokens, boolean shuffle, long seed,
            PrefixSharing sharing, DataPosition start) {
        public Plan {
            if (leastRows < 1 || rowsPerStep < leastRows || microbatchTokens < 1) {
                throw new IllegalArgumentException("a step of " + rowsPerStep + " rows in micro-batches of "
                        + microbatchTokens + " tokens: expected at least " + leastRows + " and 1");
            }
        }
    }

    /**
     * @param samples the samples from which the rows were encoded
     * @param columns added to the rows before their first step
     * @param end the step before which the run ends
     */
    public EpochBatches(List<Example> rows, SampleOrder samples, Plan plan, RowColumns columns, long end) {
        if (rows.isEmpty()) { throw new IllegalArgumentException("no rows to train on"); }
        this.rows = RowList.copyOf(rows);
        this.tokens = rows.stream().mapToInt(EpochBatches::tokens).toArray();
        this.slots = new int[rows.size()];
        Arrays.fill(slots, -1);
        this.samples = samples;
        this.plan = plan;
        this.columns = columns;
        this.end = end;
    }

    /** Lets rows with the same prompt follow each other, in groups of up to this size. Call it before the first batch. */
    public EpochBatches grouping(int rows) {
        rowsPerPrompt = rows;
        return this;
    }

    /** The groups are shuffled again. Otherwise the prompts with many rows would come early. */
    private int[] grouped(int[] drawn, long epoch) {
        if (rowsPerPrompt == 1) { return drawn; }
        List<List<Integer>> groups = promptGroups(rows, drawn, rowsPerPrompt);
        return IntStream.of(SampleOrder.order(groups.size(), plan.shuffle(), ~plan.seed(), epoch))
                .flatMap(group -> groups.get(group).stream().mapToInt(Integer::intValue)).toArray();
    }

    /** Divides the indices of rows into groups with the same prompt. A row without a prompt stays alone. */
    public static List<List<Integer>> promptGroups(List<Example> rows, int[] drawn, int rowsPerPrompt) {
        List<List<Integer>> groups = new ArrayList<>();
        Map<Integer, List<Integer>> open = new HashMap<>(); // a collision only joins two groups
        for (int index : drawn) {
            Example row = rows.get(index);
            int prompt = Arrays.hashCode(Arrays.copyOf(row.packed().ids(), row.promptLength()));
            List<Integer> group = open.get(prompt);
            if (group == null || group.size() == rowsPerPrompt || row.promptLength() == 0) {
                group = new ArrayList<>();
                groups.add(group);
                open.put(prompt, group);
            }
            group.add(index);
        }
        return groups;
    }

    public EpochSteps steps() { return new EpochSteps(samples.size(), plan.rowsPerStep(), plan.leastRows()); }

    @Override public long stepsPerEpoch() { return steps().perEpoch(); }

    @Override public boolean readsAhead() { return true; }

    @Override public Batch batch(long step) {
        if (!chosen(step).allMatch(filled::get)) {
            fill(read(step, Math.max(step + 1, Math.min(end, (step / STRETCH + 1) * STRETCH))));
        }
        return unprepared(step);
    }

    @Override public Batch unprepared(long step) {
        int[] chosen = chosen(step).toArray();
        DataPosition at = steps().position(plan.start(), step);
        double seen = at.epoch() + steps().end(at.row()) / (double) samples.size();
        List<Example> examples = IntStream.of(chosen).mapToObj(this::row).toList();
        return new Batch(plan.sharing().cut(examples, Example::packed, plan.microbatchTokens()), seen,
                IntStream.of(chosen).mapToObj(row -> "row " + (samples.places()[row] + 1)).toList(), Map.of(),
                Collective.ALONE, Collective.ALONE, GradientSum.NONE, plan.sharing());
    }

    /** The rows of a step, the longest first. */
    private IntStream chosen(long step) {
        DataPosition at = steps().position(plan.start(), step);
        long epoch = at.epoch();
        if (epoch != orderedEpoch) {
            order = grouped(samples.rows(plan.shuffle(), plan.seed(), epoch), epoch);
            orderedEpoch = epoch;
        }
        int last = steps().end(at.row());
        if (last > order.length) {
            throw new DataException("step " + (step + 1) + " needs more rows than were read for max_steps, because"
                    + " earlier steps were larger: add --resume_anyway true, which reads all rows");
        }
        return IntStream.range(at.row(), last).map(place -> order[place]).boxed()
                .sorted(Comparator.comparingInt((Integer row) -> -tokens[row]).thenComparing(row -> row))
                .mapToInt(row -> row);
    }

    /** Adds the columns to all rows that the run reads from the given step on. */
    public void fillFrom(long step) {
        fill(samples.mixture().isPresent() ? IntStream.range(0, rows.size()) : read(step, end));
    }

    private IntStream read(long from, long to) {
        return LongStream.range(from, to).limit(2 * stepsPerEpoch()).boxed().flatMapToInt(this::chosen);
    }

    private void fill(IntStream read) {
        List<Integer> missing = read.filter(row -> !filled.get(row)).distinct().boxed()
                .sorted(Comparator.comparingInt(row -> -tokens[row])).toList();
        List<Example> plain = missing.stream().map(this::row).toList();
        List<Example> made = columns.fill(plain);
        for (int i = 0; i < made.size(); i++) {
            if (made.get(i) != plain.get(i)) {
                slots[missing.get(i)] = changed.size();
                changed.add(made.get(i));
            }
            filled.set(missing.get(i));
        }
    }

    /** The first rows of a run, at most {@code count}. */
    public List<Example> first(int count) {
        return IntStream.of(samples.rows(plan.shuffle(), plan.seed(), 0)).limit(count).mapToObj(this::row)
                .toList();
    }

    /** Divides rows into micro-batches without changing their order. */
    public static List<List<Example>> inOrder(List<Example> rows, int microbatchTokens) {
        return PrefixSharing.NONE.cut(rows, Example::packed, microbatchTokens);
    }

    /** One batch of all rows for an evaluation. */
    public static EpochBatches whole(List<Example> rows, int microbatchTokens, PrefixSharing sharing,
            RowColumns columns) {
        return new EpochBatches(rows, SampleOrder.of(rows.size()),
                new Plan(rows.size(), 1, microbatchTokens, false, 0, sharing, DataPosition.START), columns, 1);
    }

    private Example row(int index) { return slots[index] < 0 ? rows.get(index) : changed.get(slots[index]); }

    private static int tokens(Example row) { return row.packed().tokens(); }
}
