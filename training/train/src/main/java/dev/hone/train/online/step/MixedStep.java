package dev.hone.train.online.step;

import module java.base;
import dev.hone.objective.MetricTotals;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.loop.MemoryFallback;
import dev.hone.train.loop.TrainStep;

/**
 * Adds the gradient of demonstrations to each step (PPO-ptx).
 *
 * @param policy trains on rewards
 * @param demonstrations batches for {@code imitation}
 * @param imitation trains on demonstrations; its loss includes the factor {@code weight}
 */
public record MixedStep(TrainStep policy, BatchSource demonstrations, TrainStep imitation,
        double weight) implements TrainStep {
    @Override public Result train(Batch batch, long seed, long step) {
        Result result = policy.train(batch, seed, step);
        Batch demonstrationBatch = MemoryFallback
                .limited(demonstrations.batch(step).among(batch.ranks(), batch.gradients()));
        Result imitated = imitation.train(demonstrationBatch, seed, step);
        return new Result(result.loss() + imitated.loss(), result.metrics())
                .plus(MetricTotals.mean("ptx_loss", imitated.loss() / weight, 1));
    }

    @Override public boolean changesWeights() { return policy.changesWeights(); }

    @Override public Result evaluate(Batch batch) { return policy.evaluate(batch); }

    @Override public Map<String, Double> derived(double loss) { return policy.derived(loss); }

    @Override public void stepped(long steps) { policy.stepped(steps); }

    @Override public StateDict stateDict() { return policy.stateDict(); }

    @Override public void loadStateDict(StateDict state) { policy.loadStateDict(state); }
}
