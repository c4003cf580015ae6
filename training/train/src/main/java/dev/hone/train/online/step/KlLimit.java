package dev.hone.train.online.step;

import module java.base;
import dev.hone.objective.MetricTotals;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.KlDiscount;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.loop.TrainStep;

/**
 * Limits how far the policy moves. If it is too far from the reference, the run ends with the last good checkpoint. If
 * it is too far from the policy that generated the completions, their remaining steps are skipped.
 */
public final class KlLimit implements StepCallback {
    /** Metric for the KL divergence from the reference, in nats per completion. */
    public static final String DISTANCE = KlDiscount.DISTANCE;
    static final String LEFT_OUT = "policy/left_out";

    private static final String KEY = "kl_limit";
    private static final String GOOD = "good_step";
    private static final String ENDED = "ended_generation";
    private static final double SLACK = 1.5;

    private final List<Parameter> parameters;
    private final Limits limits;
    private long good;
    private long ended = -1;

    /**
     * @param reference maximum distance from the reference in nats per completion; 0 = no limit
     * @param generation distance from the policy that generated the completions, in nats per token; the limit is 1.5
     *         times this value; 0 = no limit
     * @param steps number of steps per generation
     */
    public record Limits(double reference, double generation, long steps) {}

    /** @param parameters their gradients are cleared in skipped steps */
    public KlLimit(List<Parameter> parameters, Limits limits) {
        this.parameters = List.copyOf(parameters);
        this.limits = limits;
    }

    @Override public boolean canRollBack() { return limits.reference() > 0; }

    @Override public Optional<RollBack> before(Batch batch, long step) {
        double distance = batch.metrics().getOrDefault(DISTANCE, 0.0);
        if (limits.reference() == 0 || distance <= limits.reference()) {
            good = step / limits.steps() * limits.steps();
            return Optional.empty();
        }
        return Optional.of(new RollBack(String.format(Locale.ROOT,
                "after step %d the KL divergence from the reference model is %.3g nats per completion, expected at"
                        + " most kl_limit (%.3g). Lower learning_rate, raise the KL penalty if there is one, or check"
                        + " rollouts.jsonl: a large divergence often means that the policy exploits the reward",
                step, distance, limits.reference()), good));
    }

    @Override public boolean learns(long step) { return step / limits.steps() != ended; }

    @Override public TrainStep.Result after(Batch batch, long step, TrainStep.Result result) {
        if (learns(step)) {
            double moved = result.metrics().reported().getOrDefault(RolloutInputs.APPROXIMATE_KL, 0.0);
            if (limits.generation() == 0 || moved <= SLACK * limits.generation()) { return result; }
            ended = step / limits.steps();
            batch.gradients().forget(parameters);
        }
        return result.plus(MetricTotals.mean(LEFT_OUT, 1, 1));
    }

    @Override public StateDict stateDict() {
        return StateDict.NONE.with(KEY, StateDict.ofValues(Map.of(GOOD, good, ENDED, ended)));
    }

    @Override public void loadStateDict(StateDict state) {
        StateDict stored = state.part(KEY);
        if (stored.has(GOOD)) { // missing if the limit is new to this run
            good = stored.whole(GOOD);
            ended = stored.whole(ENDED);
        }
    }
}
