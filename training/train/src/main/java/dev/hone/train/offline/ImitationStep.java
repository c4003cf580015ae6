package dev.hone.train.offline;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.policy.Sft;
import dev.hone.tensor.Tensor;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.TrainStep;

/**
 * A step on pairs for a model that must first learn to write the chosen completions. The first steps only imitate
 * them. The later steps keep this loss and add the method's, so that the model does not unlearn them again.
 *
 * @param pairs the method's step, which evaluates
 * @param later trains the later steps
 * @param steps the number of steps that only imitate
 */
record ImitationStep(TrainStep imitation, TrainStep pairs, TrainStep later, long steps) implements TrainStep {
    /** The share of the steps that {@code imitation_share auto} gives to a model that needs them. */
    static final double AUTO_SHARE = 0.75;
    /** The learning rates for pairs are too low for imitation. Those for SFT are at least this many times as high. */
    private static final double RATE_FACTOR = 2.5;
    /** With this weight, the gradient keeps about its size when the method's loss is added. */
    private static final double PAIR_WEIGHT = 0.25;

    static ImitationStep of(Decoder policy, ForwardOptions options, PairInputBuilder inputs,
            PreferenceObjective objective, long steps) {
        return new ImitationStep(new TokenStep(policy, new Sft(Sft.LossType.NLL, 0), options),
                new SequenceStep<>(inputs, objective), new SequenceStep<>(inputs, new WithLikelihood(objective)),
                steps);
    }

    @Override public Result train(Batch batch, long seed, long step) {
        if (step >= steps) { return later.train(batch, seed, step); }
        List<List<Example>> chosen = batch.microbatches().stream()
                .map(rows -> rows.stream().map(pair -> new Example(pair.keep(0).packed())).toList()).toList();
        return imitation.train(new Batch(chosen, batch.epoch(), batch.names(), batch.metrics(), batch.ranks(),
                batch.context(), batch.gradients(), batch.sharing()), seed, step);
    }

    @Override public double rateFactor(long step) { return step < steps ? RATE_FACTOR : 1; }

    @Override public Result evaluate(Batch batch) { return pairs.evaluate(batch); }

    /** The cross-entropy of the chosen completions, and a part of a method's loss. */
    private record WithLikelihood(PreferenceObjective method) implements Objective<PairInputs> {
        @Override public Set<Need> needs() { return method.needs(); }

        @Override public Tensor compute(PairInputs inputs) {
            return method.compute(inputs).mul(PAIR_WEIGHT)
                    .sub(inputs.chosen().sums().sum().div(inputs.totals().tokens()));
        }

        @Override public Metrics metrics(PairInputs inputs) { return method.metrics(inputs); }
    }
}
