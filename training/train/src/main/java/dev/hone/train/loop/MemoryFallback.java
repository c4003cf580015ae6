package dev.hone.train.loop;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.OutOfMemory;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.optim.GradientSum;

/**
 * Repeats the forward and backward pass of a step that has run out of memory. First it recomputes all layers, which
 * keeps the dropout masks. Then it halves the micro-batches until they fit. Later steps start with these changes.
 */
public final class MemoryFallback {
    private static final ScopedValue<Integer> LIMIT = ScopedValue.newInstance();

    private final boolean plannedRecomputation;
    private final Notices notices;
    private boolean recomputes;
    private int limit = Integer.MAX_VALUE;

    /** @param plannedRecomputation whether the run recomputes all layers from the start */
    public MemoryFallback(boolean plannedRecomputation, Notices notices) {
        this.plannedRecomputation = plannedRecomputation;
        this.notices = notices;
    }

    /** Applies the limit of the running pass to a further batch of its step. */
    public static Batch limited(Batch batch) { return limited(batch, LIMIT.orElse(Integer.MAX_VALUE)); }

    /** Applies the limit of the running pass to a number of tokens. */
    public static int limited(int tokens) { return Math.min(tokens, LIMIT.orElse(tokens)); }

    private static Batch limited(Batch batch, int limit) {
        return limit == Integer.MAX_VALUE ? batch : batch.limited(limit);
    }

    /**
     * Runs a pass until it fits. All ranks call it together, and make the same changes.
     *
     * @param name of the step, for messages
     * @param parameters lose the gradients of a failed pass
     * @throws StepMemoryException if no change helps
     */
    <T> T run(String name, Batch whole, List<Parameter> parameters, Function<Batch, T> pass) {
        while (true) {
            Batch batch = limited(whole, limit);
            Optional<T> result = attempt(name, batch, () -> ScopedValue.where(LIMIT, limit)
                    .call(() -> recomputes
                            ? ForwardOptions.recomputingAll(() -> pass.apply(batch))
                            : pass.apply(batch)));
            if (result.isPresent()) { return result.get(); }
            batch.gradients().forget(parameters);
            String change = shrink(name, batch);
            notices.notice(Notice.warning("out_of_memory",
                    name + " ran out of memory, and is repeated " + change + ". Later steps keep this change."));
        }
    }

    /** Empty if a rank has run out of memory, and all ranks can repeat the pass. */
    private static <T> Optional<T> attempt(String name, Batch batch, Supplier<T> pass) {
        GradientSum gradients = batch.gradients();
        int ranks = Math.max(batch.ranks().size(), gradients.ranks().size());
        boolean independent = batch.context().size() == 1 && gradients.peers().size() == ranks;
        try {
            return ranks > 1 && independent ? gradients.unlessOutOfMemory(pass) : Optional.of(pass.get());
        } catch (RuntimeException failure) {
            if (!OutOfMemory.caused(failure)) { throw failure; }
            if (ranks == 1) { return Optional.empty(); }
            throw new StepMemoryException(name + " ran out of memory while the ranks were exchanging data ("
                    + OutOfMemory.describe(failure)
                    + "). Set gradient_checkpointing on, or a smaller microbatch_tokens");
        }
    }

    /** Makes the next change, and describes it. */
    private String shrink(String name, Batch batch) {
        if (!recomputes && !plannedRecomputation) {
            recomputes = true;
            return "with all layers recomputed";
        }
        List<Example> largest = Collections.max(batch.microbatches(), Comparator.comparingLong(batch::load));
        long tokens = batch.load(largest);
        if (largest.size() < 2) {
            throw new StepMemoryException(name + " ran out of memory: "
                    + batch.names().stream().findFirst().orElse("a row") + " (" + tokens
                    + " tokens) did not fit alone, even with all layers recomputed. Free the memory that other"
                    + " processes use, or set activation_offloading true. A new run can also set a max_length below "
                    + tokens);
        }
        limit = Math.toIntExact(Math.max(1, Math.min(limit, tokens) / 2));
        return "with micro-batches of at most " + limit + " tokens";
    }
}
