package dev.hone.train.online.step;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.PrefixSharing;
import dev.hone.objective.MetricTotals;
import dev.hone.objective.policy.Sft;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.DataPosition;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.loop.MemoryFallback;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.TrainStep;

/**
 * Adds the gradient of demonstrations to each step.
 *
 * @param method the step of the run's method
 * @param demonstrations batches for {@code imitation}
 * @param imitation trains on demonstrations; its loss includes the weight of the mix
 * @param joinedTokens the most tokens of a pass that has the rows of both steps
 */
public record MixedStep(TrainStep method, BatchSource demonstrations, TrainStep imitation,
        Mix mix, int joinedTokens) implements TrainStep {
    /** The source of the demonstrations. */
    public enum Kind {
        /** The user's demonstrations (PPO-ptx). Their loss is a part of the step's loss. */
        PTX,
        /** The initial model's answers. The step's loss leaves them out, so that it compares with the held-out loss. */
        REHEARSAL
    }

    /** @param rowsPerStep of the demonstrations */
    public record Mix(Kind kind, List<Example> rows, SampleOrder order, int rowsPerStep, double weight,
            PrefixSharing sharing) {}

    public static MixedStep of(TrainStep method, Mix mix, Decoder policy, StepPlan steps, long seed) {
        Sft likelihood = new Sft(Sft.LossType.NLL, 0);
        EpochBatches batches = new EpochBatches(mix.rows(), mix.order(), new EpochBatches.Plan(mix.rowsPerStep(), 1,
                steps.microbatches().tokens(), true, seed, mix.sharing(), DataPosition.START), RowColumns.NONE,
                Long.MAX_VALUE);
        // In a wide type, the products take most of a pass's time.
        int joined = policy.dtype() == policy.dtype().wide() ? 0 : steps.plannedTokens();
        return new MixedStep(method, batches,
                new TokenStep(policy, inputs -> likelihood.compute(inputs).mul(mix.weight()), steps.options()), mix,
                joined);
    }

    @Override public Result train(Batch batch, long seed, long step) {
        Batch demonstrationBatch = MemoryFallback
                .limited(demonstrations.batch(step).among(batch.ranks(), batch.gradients()));
        Optional<List<Result>> joined = method instanceof TokenStep first && imitation instanceof TokenStep second
                ? first.trainWith(batch, second, demonstrationBatch, MemoryFallback.limited(joinedTokens), seed, step)
                : Optional.empty();
        List<Result> results = joined.orElseGet(
                () -> List.of(method.train(batch, seed, step), imitation.train(demonstrationBatch, seed, step)));
        Result result = results.getFirst();
        double loss = results.getLast().loss();
        boolean ptx = mix.kind() == Kind.PTX;
        return new Result(result.loss() + (ptx ? loss : 0), result.metrics())
                .plus(MetricTotals.mean(ptx ? "ptx_loss" : "rehearsal_loss", loss / mix.weight(), 1));
    }

    @Override public void shortenedBy(long steps) { method.shortenedBy(steps); }

    @Override public double rateFactor(long step) { return method.rateFactor(step); }

    @Override public boolean changesWeights() { return method.changesWeights(); }

    @Override public Result evaluate(Batch batch) { return method.evaluate(batch); }

    @Override public Map<String, Double> derived(double loss) { return method.derived(loss); }

    @Override public void stepped(long steps) { method.stepped(steps); }

    @Override public StateDict stateDict() { return method.stateDict(); }

    @Override public void loadStateDict(StateDict state) { method.loadStateDict(state); }
}
