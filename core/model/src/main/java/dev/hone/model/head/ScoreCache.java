package dev.hone.model.head;

import module java.base;
import dev.hone.text.encode.Encoded;

/** Keeps the raw scores of reward models, so that a {@link RewardScorer} need not compute them again. */
public abstract class ScoreCache {
    private static final ScopedValue<ScoreCache> CURRENT = ScopedValue.newInstance();

    /** The cache that is active on this thread. */
    public static Optional<ScoreCache> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /** Runs work with this cache. Threads that the work starts do not inherit it. */
    public final <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }

    public final void during(Runnable work) { ScopedValue.where(CURRENT, this).run(work); }

    /**
     * The scores of rows before the normaliser, one array [labels] for each.
     *
     * @param compute scores the rows that are missing
     */
    public abstract List<double[]> scores(RewardModel model, List<Encoded> rows,
            Function<List<Encoded>, List<double[]>> compute);

    /** Keeps scores that the caller has computed without dropout. */
    public abstract void put(RewardModel model, List<Encoded> rows, List<double[]> scores);
}
