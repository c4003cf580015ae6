package dev.hone.train.loop;

import module java.base;
import dev.hone.tensor.Gpu;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.data.Batch;
import dev.hone.train.optim.NoUpdateException;

/** Finds out whether any step of a run has learned something, and why not. Weight decay alone does not count. */
public final class WeightUpdates implements Stateful {
    /** Name of this state in a checkpoint. It is saved only while no weight has changed. */
    private static final String IDLE = "steps_without_update";
    /** Steps without an update after which the run warns. */
    private static final int PATIENCE = 10;

    private enum Cause {
        NOT_FINITE("the loss or the gradient was not finite. Check the rows that the run has named, or train in"
                + " dtype fp32"),
        MASKED("every completion was truncated at max_completion_length, and mask_truncated_completions leaves"
                + " such completions out. Raise max_completion_length, or set mask_truncated_completions false"),
        EQUAL_AND_TRUNCATED("all completions of a prompt had the same reward, and all were truncated at"
                + " max_completion_length. Raise max_completion_length, and read rollouts.jsonl"),
        EQUAL_REWARDS("all completions of a prompt had the same reward, so none had an advantage. Read"
                + " rollouts.jsonl; then use a graded reward, easier prompts, or a higher num_generations."
                + " If the completions are all right already, use harder prompts"),
        NO_GRADIENT("the gradient was 0. Check the rewards, or use hone data to see which tokens have a loss"),
        NO_RATE("the learning rate was 0, as it is in the first step of a warmup. Set a learning_rate above 0, and"
                + " more steps than the warmup has");

        private final String text;

        Cause(String text) { this.text = text; }
    }

    private final Set<Cause> causes = EnumSet.noneOf(Cause.class);
    private boolean changed;
    private long idle;

    /** Records the metrics and rows of a step. Returns a warning once, if the first steps have all changed nothing. */
    public Optional<String> add(Map<String, Double> metrics, Batch batch) {
        if (changed) { return Optional.empty(); }
        Optional<Cause> cause = cause(metrics, batch);
        changed = cause.isEmpty();
        cause.ifPresent(causes::add);
        return !changed && ++idle == PATIENCE
                ? Optional.of("no weight has changed in the first " + PATIENCE + " steps: " + reasons() + ".")
                : Optional.empty();
    }

    private static Optional<Cause> cause(Map<String, Double> metrics, Batch batch) {
        double norm = metrics.getOrDefault("grad_norm", 0.0);
        double rate = metrics.getOrDefault("learning_rate", 0.0);
        if (!Double.isFinite(metrics.getOrDefault("loss", 0.0) + norm)) { return Optional.of(Cause.NOT_FINITE); }
        if (metrics.getOrDefault("policy/step_taken", 0.0) > 0) { return Optional.empty(); } // a trust region
        if (rate == 0) { return Optional.of(Cause.NO_RATE); }
        if (norm > 0) { return Optional.empty(); }
        boolean truncated = metrics.getOrDefault("completions/clipped_ratio", 0.0) == 1;
        if (truncated && batch.microbatches().stream().flatMap(List::stream).allMatch(WeightUpdates::isMasked)) {
            return Optional.of(Cause.MASKED);
        }
        if (metrics.getOrDefault("frac_reward_zero_std", 0.0) == 1
                || metrics.getOrDefault("reward_std", 1.0) == 0) {
            return Optional.of(truncated ? Cause.EQUAL_AND_TRUNCATED : Cause.EQUAL_REWARDS);
        }
        return Optional.of(Cause.NO_GRADIENT);
    }

    private static boolean isMasked(Example row) {
        if (!row.has(Column.WEIGHT)) { return false; }
        for (float weight : row.column(Column.WEIGHT)) { if (weight != 0) { return false; } }
        return true;
    }

    private String reasons() {
        return causes.stream().map(cause -> cause.text).collect(Collectors.joining(". In other steps "));
    }

    /**
     * Checks that a step has changed a weight.
     *
     * @return a warning if the learning rate was always 0, as in a trial of one step with a warmup
     * @throws NoUpdateException if no weight has changed for another reason
     */
    public Optional<String> require() {
        if (changed || !Gpu.compares()) { return Optional.empty(); } // a simulated GPU returns 0 for every gradient
        String unchanged = "no weight has changed in " + idle + (idle == 1 ? " step" : " steps");
        if (causes.equals(Set.of(Cause.NO_RATE))) { return Optional.of(unchanged + ": " + reasons() + "."); }
        throw new NoUpdateException(
                unchanged + ", so no model was saved: " + reasons() + ". Then start again with --overwrite true.");
    }

    @Override public StateDict stateDict() {
        if (changed) { return StateDict.NONE; }
        Map<String, Object> state = new TreeMap<>(Map.of("steps", idle));
        causes.forEach(cause -> state.put(cause.name(), 1));
        return StateDict.NONE.with(IDLE, StateDict.ofValues(state));
    }

    /** A checkpoint without this state has had an update. */
    @Override public void loadStateDict(StateDict given) {
        StateDict state = given.part(IDLE);
        changed = !state.has("steps");
        if (changed) { return; }
        idle = state.whole("steps");
        Arrays.stream(Cause.values()).filter(cause -> state.has(cause.name())).forEach(causes::add);
    }
}
