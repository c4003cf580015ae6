package dev.hone.train.loop;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.report.TimeAccount;

/**
 * Keeps a run within its {@code time_budget} if its steps are slower than planned. The steps that still fit share the
 * rest of the learning rate's schedule. A run that is on time follows its schedule exactly.
 */
public final class BudgetClock implements Stateful {
    /** The steps keep this share of a budget, however long the other parts take. */
    public static final double LEAST_STEP_SHARE = 0.25;
    /** The first step of a warm-up changes no weight. */
    public static final int LEAST_STEPS = 2;
    static final String KEY = "budget";
    /** Saving is expected to take as long as loading, up to this share of the budget. */
    private static final double SAVING_SHARE = 0.05;

    private final double budget;
    private final Supplier<Map<String, Double>> spent;
    private final Collective ranks;
    /** Seconds for saving and for the verdict. */
    private double closing;
    private double evaluation;
    /** Steps of the schedule that are left out so far. */
    private double skipped;
    private boolean expired;
    /** The steps of this process, and the run's seconds from which their pace is measured. */
    private long measured;
    private double since;

    /**
     * Create it after the initial model is measured.
     *
     * @param spent the seconds of the run so far, as in {@link TimeAccount#seconds}
     * @param measurements the number of models that the verdict measures after the last step
     */
    public BudgetClock(Duration budget, Supplier<Map<String, Double>> spent, int measurements, Collective ranks) {
        this.budget = budget.toMillis() / 1e3;
        this.spent = spent;
        this.ranks = ranks;
        this.closing = measurements * seconds(TimeAccount.Part.CHECKS)
                + Math.min(seconds(TimeAccount.Part.LOADING), SAVING_SHARE * this.budget);
    }

    private double seconds(TimeAccount.Part part) { return spent.get().getOrDefault(part.key(), 0.0); }

    /** Whether the run has done its last step before the planned end. */
    public boolean hasExpired() { return expired; }

    /** The step of the schedule whose rate applies after this many steps. */
    long scheduled(long done) { return done + (long) skipped; }

    /** Keeps this time for the last evaluation. */
    void evaluated(double seconds) { evaluation = seconds; }

    void beforeSteps() { since = TimeAccount.total(spent.get()); }

    /** All ranks call this together. The first one decides, because only it knows the time of the verdict. */
    void afterStep(long done, long total) {
        long fitting = (long) ranks.sum(ranks.isFirst() ? fittingSteps() : 0)[0];
        long left = Math.min(total - done, Math.max(fitting, LEAST_STEPS - done));
        expired = left == 0 && done < total;
        skipped += (total - done - left - skipped) / (left + 1);
    }

    private double fittingSteps() {
        double now = TimeAccount.total(spent.get());
        double pace = Math.max(1e-3, now - since) / Math.max(1, measured);
        if (measured++ == 0) { since = now; } // the JVM compiles during the first step
        double left = Math.max(budget - now - closing - evaluation,
                LEAST_STEP_SHARE * budget - seconds(TimeAccount.Part.STEPS));
        return Math.max(0, Math.rint(left / pace));
    }

    @Override public StateDict stateDict() {
        return StateDict.ofValues(Map.of("seconds", budget, "closing", closing, "evaluation", evaluation, "skipped",
                skipped, "expired", expired ? 1 : 0));
    }

    /** A run with another budget continues, even if the earlier one has expired. */
    @Override public void loadStateDict(StateDict state) {
        if (!state.has("seconds")) { return; }
        closing = Math.max(closing, state.number("closing")); // a resumed run has its measurements in a cache
        evaluation = state.number("evaluation");
        if (state.number("seconds") != budget) { return; }
        skipped = state.number("skipped");
        expired = state.whole("expired") == 1;
    }
}
