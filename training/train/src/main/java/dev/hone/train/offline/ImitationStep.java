package dev.hone.train.offline;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.UnpairedInputs;
import dev.hone.objective.UnpairedObjective;
import dev.hone.objective.policy.Sft;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.LossInputBuilder;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.TrainStep;

/**
 * A step for a model that must first learn to write the chosen or good completions. The first steps only imitate
 * them. The later steps keep this loss and add the method's, so that the model does not unlearn them again.
 *
 * @param method the method's step, which evaluates
 * @param later trains the later steps
 * @param steps the number of steps that only imitate
 * @param state saved in checkpoints
 * @param skipped planned steps that a time budget has left out
 */
record ImitationStep(TrainStep imitation, TrainStep method, TrainStep later, long steps,
        Stateful state, AtomicLong skipped) implements TrainStep {
    /** The share of the steps that {@code imitation_share auto} gives to a model that needs them. */
    static final double AUTO_SHARE = 0.75;
    /** The learning rates for pairs are too low for imitation. Those for SFT are at least this many times as high. */
    private static final double RATE_FACTOR = 2.5;
    /** With this weight, the gradient keeps about its size when the method's loss is added. */
    private static final double PAIR_WEIGHT = 0.25;

    /** The steps that only imitate, for a share of the run. */
    static long steps(double share, Run run, StepPlan plan, String answers) {
        long steps = Math.round(share * plan.to());
        run.listener().message("the first " + steps + " steps only imitate the " + answers + " answers");
        return steps;
    }

    static ImitationStep of(Decoder policy, ForwardOptions options, PairInputBuilder inputs,
            PreferenceObjective objective, long steps) {
        WithLikelihood later = new WithLikelihood(inputs, objective);
        return new ImitationStep(imitation(policy, options), new SequenceStep<>(inputs, objective),
                new SequenceStep<>(later, later), steps, new Stateful() {
                }, new AtomicLong());
    }

    static ImitationStep of(Decoder policy, ForwardOptions options, UnpairedInputBuilder inputs,
            UnpairedObjective objective, long steps) {
        return of(policy, options, new SequenceStep<>(inputs, objective),
                new SequenceStep<>(inputs, new WithGoodLikelihood(objective)), steps);
    }

    /** For single completions, which have {@link Label#DESIRABLE}. */
    static ImitationStep of(Decoder policy, ForwardOptions options, TrainStep method, TrainStep later, long steps) {
        return new ImitationStep(imitation(policy, options), method, later, steps, later, new AtomicLong());
    }

    private static TrainStep imitation(Decoder policy, ForwardOptions options) {
        return new TokenStep(policy, new Sft(Sft.LossType.NLL, 0), options);
    }

    private static boolean isImitated(Example row) {
        return row.numbers(Label.DESIRABLE).isEmpty() || row.is(Label.DESIRABLE, 0);
    }

    @Override public Result train(Batch batch, long seed, long step) {
        if (!imitates(step) || batch.rows().stream().noneMatch(ImitationStep::isImitated)) {
            return later.train(batch, seed, step);
        }
        List<List<Example>> chosen = batch.microbatches().stream().map(rows -> rows.stream()
                .filter(ImitationStep::isImitated).map(row -> new Example(row.keep(0).packed())).toList()).toList();
        return imitation.train(new Batch(chosen, batch.epoch(), batch.names(), batch.metrics(), batch.ranks(),
                batch.context(), batch.gradients(), batch.sharing()), seed, step);
    }

    private boolean imitates(long step) { return step + skipped.get() < steps; }

    @Override public void shortenedBy(long count) { skipped.set(count); }

    @Override public double rateFactor(long step) { return imitates(step) ? RATE_FACTOR : 1; }

    @Override public Result evaluate(Batch batch) {
        method.loadStateDict(later.stateDict()); // a loss can depend on the rewards of earlier steps
        return method.evaluate(batch);
    }

    @Override public void stepped(long done) { later.stepped(done); }

    @Override public StateDict stateDict() { return state.stateDict(); }

    @Override public void loadStateDict(StateDict saved) { state.loadStateDict(saved); }

    /** The cross-entropy of the chosen completions that are not bad, and a part of a method's loss. */
    private static final class WithLikelihood implements Objective<PairInputs>, LossInputBuilder<PairInputs> {
        private final PairInputBuilder builder;
        private final PreferenceObjective method;
        /** For the rows of the last inputs, 1 if the chosen completion is imitated. The inputs have no place for this. */
        private List<Double> imitated = List.of();

        WithLikelihood(PairInputBuilder builder, PreferenceObjective method) {
            this.builder = builder;
            this.method = method;
        }

        @Override
        public Outputs outputs(Tape tape, List<Example> microbatch) { return builder.outputs(tape, microbatch); }

        @Override
        public PairInputs inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
            imitated = rows.stream().map(row -> isImitated(row) ? 1.0 : 0.0).toList();
            return builder.inputs(outputs, rows, totals, history);
        }

        @Override public LossDivisors counts(Example row) { return builder.counts(row); }

        @Override
        public Metrics metrics(Outputs outputs, List<Example> rows) { return builder.metrics(outputs, rows); }

        @Override public Set<Need> needs() { return method.needs(); }

        @Override public Tensor compute(PairInputs inputs) {
            Tensor loss = method.compute(inputs).mul(PAIR_WEIGHT);
            Tensor chosen = inputs.chosen().sums();
            Tensor kept = chosen.mul(Tensors.of(imitated).to(chosen.dtype()).to(chosen.device()));
            return loss.sub(kept.sum().div(inputs.totals().tokens()));
        }

        @Override public Metrics metrics(PairInputs inputs) { return method.metrics(inputs); }
    }

    /** The same for the good ones among single completions. */
    private record WithGoodLikelihood(UnpairedObjective method) implements UnpairedObjective {
        @Override public Set<Need> needs() { return method.needs(); }

        @Override public Tensor compute(UnpairedInputs inputs) {
            return method.compute(inputs).mul(PAIR_WEIGHT).sub(inputs.completions().sums().mul(inputs.desirable()).sum()
                    .div(Math.max(1, inputs.totals().tokens())));
        }

        @Override public Tensor rewards(CompletionInputs completions) { return method.rewards(completions); }

        @Override public RunningMeanStd remember(UnpairedInputs inputs) { return method.remember(inputs); }

        @Override public Metrics metrics(UnpairedInputs inputs) { return method.metrics(inputs); }
    }
}
