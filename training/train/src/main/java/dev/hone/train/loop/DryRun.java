package dev.hone.train.loop;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.optim.GradientSum;

/**
 * Runs forward and backward on the longest micro-batch of the first epoch before training starts, so that a run with
 * too little memory fails in its first minute. This does not change the result: the weights are not updated, and random
 * numbers depend only on the step.
 *
 * @param tokens number of tokens of the longest micro-batch
 */
public record DryRun(Batch batch, long tokens) {
    /** Minimum number of tokens for a dry run; shorter micro-batches need little memory. */
    private static final long LEAST = 512;

    /**
     * Creates a dry run. Empty if the first step has an equally long micro-batch, or if all micro-batches are short.
     *
     * @param from first step of the run
     * @param whole whether the rows of a step must stay together
     * @param ample whether there is so much memory that only twice the length of the first step needs a trial
     */
    public static Optional<DryRun> of(BatchSource source, long from, long total, boolean whole,
            GradientSum gradients, boolean ample) {
        if (from >= total || !source.readsAhead()) { return Optional.empty(); }
        Collective ranks = gradients.peers();
        long first = longest(source.unprepared(from).among(ranks));
        long last = Math.min(total, from + source.stepsPerEpoch());
        return LongStream.range(from + 1, last).boxed()
                .map(step -> new Candidate(step, longest(source.unprepared(step).among(ranks))))
                .max(Comparator.comparingLong(Candidate::tokens).thenComparing(Candidate::step,
                        Comparator.reverseOrder()))
                .filter(candidate -> candidate.tokens() > (ample ? 2 : 1) * first && candidate.tokens() >= LEAST)
                .map(candidate -> new DryRun(cut(source.batch(candidate.step()).among(ranks, gradients), whole),
                        candidate.tokens()));
    }

    private record Candidate(long step, long tokens) {}

    /**
     * Reduces the batch to its longest micro-batch on every rank. Each rank also exchanges gradients, because this
     * needs memory too.
     */
    private static Batch cut(Batch batch, boolean whole) {
        if (whole) { return batch; }
        List<Example> longest = batch.microbatches().stream().max(Comparator.comparingLong(batch::load))
                .orElseThrow();
        return new Batch(Collections.nCopies(batch.ranks().size() / batch.context().size(), longest), batch.epoch(),
                batch.names(), Map.of(), batch.ranks(), batch.context(), batch.gradients(), batch.sharing());
    }

    private static long longest(Batch batch) {
        return batch.microbatches().stream().mapToLong(batch::load).max().orElse(0);
    }
}
