package dev.hone.train.loop;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.head.PrefixSharing;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.data.DataPosition;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.RowsDigest;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ScoreSettings;

/**
 * Training and evaluation rows in the format of an objective.
 *
 * @param order order of the training rows in each epoch
 * @param sharing of common beginnings in a micro-batch
 */
public record TrainingRows(JobSettings settings, List<Example> training, SampleOrder order, List<Example> heldOut,
        PrefixSharing sharing) {
    /** Name of the digest of all rows in {@link StepSize#content}; names for partial digests begin with it. */
    public static final String ROWS = "training rows";
    private static final String FIRST_ROWS = "first training rows";
    /** Number of rows that identify the data if a run reads only a part of it. */
    private static final int DIGESTED = 64;

    public TrainingRows {
        training = RowList.copyOf(training);
        heldOut = List.copyOf(heldOut);
    }

    /** The same rows for a step that shares their common beginnings. */
    public TrainingRows with(PrefixSharing other) {
        return new TrainingRows(settings, training, order, heldOut, other);
    }

    /** Applies a change to the training rows and to the held-out rows. */
    public TrainingRows map(UnaryOperator<List<Example>> change) {
        return new TrainingRows(settings, change.apply(training), order,
                heldOut.isEmpty() ? heldOut : change.apply(heldOut), sharing);
    }

    public StepSize size() {
        EpochBatches batches = batches(1, RowColumns.NONE, DataPosition.START, 0);
        Map<String, Object> content = new LinkedHashMap<>();
        content.put(FIRST_ROWS, RowsDigest.of(batches.first(DIGESTED)));
        content.put(order.whole() ? ROWS : ROWS + " of " + settings.training().maxSteps() + " steps",
                RowsDigest.of(training));
        order.mixture().ifPresent(mixture -> content.put("mixture", mixture.identity()));
        content.put("evaluation rows", heldOut.isEmpty() ? "none" : RowsDigest.of(heldOut));
        return new StepSize(tokens().max().orElse(1), training.stream().map(Example::packed)
                .flatMapToInt(packed -> IntStream.range(0, packed.sequences()).map(packed::length)).max().orElse(1),
                largestStep(), batches.stepsPerEpoch(), content, Optional.of(batches.steps()));
    }

    private IntStream tokens() { return training.stream().mapToInt(row -> row.packed().tokens()); }

    private long largestStep() {
        long most = settings.training().rowsPerStep() + settings.leastRows() - 1; // remaining rows join a step
        return tokens().map(tokens -> -tokens).sorted().limit(most).mapToLong(tokens -> -tokens).sum();
    }

    private EpochBatches batches(int microbatchTokens, RowColumns columns, DataPosition start, long end) {
        return new EpochBatches(training, order, new EpochBatches.Plan(settings.training().rowsPerStep(),
                settings.leastRows(), microbatchTokens, settings.data().shuffleDataset(), settings.training().seed(),
                sharing, start),
                columns, end).grouping(ScoreSettings.rowsPerPrompt(settings));
    }

    /** Creates a training on these rows, with an evaluation on the held-out rows. */
    public Training trainedBy(TrainStep step, StepPlan plan, RowColumns columns, Subject subject) {
        return new Training(batches(plan, columns), step, evaluation(step, plan, columns), subject);
    }

    /** Creates the batches of a run. Columns that cannot be computed later are added now. */
    public EpochBatches batches(StepPlan plan, RowColumns columns) {
        EpochBatches batches = batches(plan.microbatches().tokens(), columns, plan.start(), plan.to());
        if (!columns.canWait()) { batches.fillFrom(plan.from()); }
        return batches;
    }

    /**
     * Creates the evaluation on held-out rows, without gradients, dropout or noise; empty if there are no such rows.
     */
    public Optional<ModelEvaluation> evaluation(TrainStep step, StepPlan plan, RowColumns columns) {
        if (heldOut.isEmpty()) { return Optional.empty(); }
        EpochBatches rows = EpochBatches.whole(heldOut, plan.microbatches().tokens(), sharing, columns);
        if (!columns.canWait()) { rows.fillFrom(0); }
        return Optional.of(new ModelEvaluation() {
            @Override
            public Result evaluate() { return evaluated(step, rows.batch(0).among(plan.microbatches().ranks())); }

            @Override public String data() { return RowsDigest.of(RowList.map(heldOut, row -> row.shared(false))); }
        });
    }

    private static ModelEvaluation.Result evaluated(TrainStep step, Batch rows) {
        long begun = System.nanoTime();
        TrainStep.Result result = step.evaluate(rows);
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("eval_loss", result.loss());
        step.derived(result.loss()).forEach((name, value) -> metrics.put("eval_" + name, value));
        result.metrics().reported().forEach((name, value) -> metrics.put("eval_" + name, value));
        metrics.put("eval_runtime", (System.nanoTime() - begun) / 1e9);
        return new ModelEvaluation.Result(result.loss(), metrics);
    }
}
