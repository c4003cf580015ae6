package dev.hone.train.loop;

import module java.base;

import dev.hone.config.io.Activity;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.LossInputs;
import dev.hone.objective.MetricTotals;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.UnpairedInputs;
import dev.hone.objective.UnpairedObjective;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.LossScale;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;

/**
 * A training step for an objective on complete sequences: forward pass, loss, and backward pass from the gradient of
 * the loss by the outputs. If the objective compares all rows of a step and there are several micro-batches, each
 * micro-batch runs forward twice: first to compute the loss of the step, then to compute its gradients.
 */
public final class SequenceStep<S extends LossInputs> implements TrainStep {
    private static final String HISTORY = "reward_moments";
    private static final String LOSS = "loss of a rank";

    private final LossInputBuilder<S> builder;
    private final Objective<S> objective;
    private final boolean skipsFlatGroups;
    private RunningMeanStd history = RunningMeanStd.NONE;
    private RunningMeanStd next = RunningMeanStd.NONE;

    public SequenceStep(LossInputBuilder<S> builder, Objective<S> objective) { this(builder, objective, false); }

    /** @param skipsFlatGroups whether a group with equal rewards is left out even if it has a KL term */
    public SequenceStep(LossInputBuilder<S> builder, Objective<S> objective, boolean skipsFlatGroups) {
        this.skipsFlatGroups = skipsFlatGroups || objective.ignoresZeroAdvantages();
        this.builder = builder;
        this.objective = objective;
    }

    @Override public Result train(Batch batch, long seed, long step) {
        IntFunction<RandomKey> randomness = microbatch -> batch.randomness(seed, step, microbatch);
        boolean apart = objective.needs().contains(Need.WHOLE_STEP) && batch.microbatches().size() > 1;
        return apart ? trainWhole(batch, randomness) : trainParts(batch, randomness);
    }

    private LossDivisors totals(Batch batch) {
        List<LossDivisors> counts = batch.rows().stream().map(builder::counts).toList();
        return new LossDivisors(counts.stream().mapToDouble(LossDivisors::rows).sum(),
                counts.stream().mapToDouble(LossDivisors::tokens).sum());
    }

    private Result trainParts(Batch whole, IntFunction<RandomKey> randomness) {
        List<Result> results = new ArrayList<>();
        LossDivisors totals = totals(whole);
        Batch batch = skipsFlatGroups ? whole.withoutFlatGroups() : whole;
        batch.learn(i -> {
            try (Scope scope = Scope.open()) {
                Tape tape = Tape.training(randomness.apply(i)).across(batch.context());
                List<Example> rows = batch.microbatches().get(i);
                Outputs outputs = builder.outputs(tape, rows);
                Differentiated loss = differentiate(outputs, rows, totals);
                if (i == batch.local().getFirst() || loss.leaf().hasGradient()) {
                    outputs.give(tape, loss.leaf(), Outputs.Place.START);
                } // otherwise backward is skipped; the first leaves zero gradients, so the optimizer can step
                tape.run();
                if (batch.context().isFirst()) { results.add(loss.result()); }
                Activity.count(rows.size(), "rows");
            }
        });
        return together(results.stream().reduce(Result.NONE, SequenceStep::plus), batch);
    }

    private Result trainWhole(Batch batch, IntFunction<RandomKey> randomness) {
        try (Scope whole = Scope.open()) {
            Outputs local = localOutputs(batch, i -> Tape.rehearsal(randomness.apply(i)));
            Differentiated loss = differentiate(local.over(batch), batch.rows(), totals(batch));
            Outputs.Place[] place = {local.place(batch)};
            batch.learn(i -> {
                try (Scope scope = Scope.open()) {
                    Tape tape = Tape.training(randomness.apply(i)).across(batch.context());
                    Outputs outputs = builder.outputs(tape, batch.microbatches().get(i));
                    place[0] = outputs.give(tape, loss.leaf(), place[0]);
                    tape.run();
                }
            });
            return loss.result();
        }
    }

    /**
     * Computes the outputs of this rank. A rank without rows runs another rank's micro-batch and discards the result.
     */
    private Outputs localOutputs(Batch batch, IntFunction<Tape> tapes) {
        List<Integer> local = batch.local();
        return local.isEmpty()
                ? kept(Tape.inference(), batch.microbatches().getFirst()).none()
                : Outputs.joined(local.stream()
                        .map(i -> kept(tapes.apply(i).across(batch.context()), batch.microbatches().get(i))).toList());
    }

    private Outputs kept(Tape tape, List<Example> rows) {
        try (Scope scope = Scope.open()) {
            Outputs outputs = builder.outputs(tape, rows);
            outputs.parts().values().forEach(part -> scope.keep(part.tensor()));
            return outputs;
        }
    }

    /** @param leaf outputs with the gradients of the loss */
    private record Differentiated(Result result, Outputs leaf) {}

    private Differentiated differentiate(Outputs outputs, List<Example> rows, LossDivisors totals) {
        Outputs leaf = outputs.leaf();
        S inputs = builder.inputs(leaf, rows, totals, history);
        Tensor value = objective.compute(inputs);
        LossScale.backward(value);
        Result result = new Result(value.detach().item(), read(inputs, leaf, rows));
        if (objective instanceof UnpairedObjective unpaired && inputs instanceof UnpairedInputs seen) {
            next = unpaired.remember(seen);
        }
        return new Differentiated(result, leaf);
    }

    private MetricTotals read(S inputs, Outputs outputs, List<Example> rows) {
        return builder.complete(objective.metrics(inputs), inputs, rows).read()
                .plus(builder.metrics(outputs, rows).read());
    }

    @Override public Result evaluate(Batch batch) {
        if (!objective.needs().contains(Need.WHOLE_STEP)) {
            Result sum = Result.NONE;
            LossDivisors totals = totals(batch);
            for (int i : batch.local()) {
                List<Example> rows = batch.microbatches().get(i);
                try (Scope scope = Scope.open()) {
                    Result result = evaluate(builder.outputs(Tape.inference().across(batch.context()), rows), rows,
                            totals);
                    if (batch.context().isFirst()) { sum = plus(sum, result); }
                    Activity.count(rows.size(), "rows");
                }
            }
            return together(sum, batch);
        }
        try (Scope whole = Scope.open()) {
            return evaluate(localOutputs(batch, i -> Tape.inference()).over(batch), batch.rows(), totals(batch));
        }
    }

    private Result evaluate(Outputs outputs, List<Example> rows, LossDivisors totals) {
        Outputs real = outputs.real();
        S inputs = builder.inputs(real, rows, totals, history);
        return new Result(objective.compute(inputs).item(), read(inputs, real, rows));
    }

    private static Result plus(Result left, Result right) {
        return new Result(left.loss() + right.loss(), left.metrics().plus(right.metrics()));
    }

    /** Sums the results of all ranks with a single message. */
    private static Result together(Result local, Batch batch) {
        MetricTotals all = local.metrics().plus(MetricTotals.mean(LOSS, local.loss(), 1)).over(batch.ranks());
        return new Result(Objects.requireNonNull(all.totals().get(LOSS)).value(), all.without(LOSS));
    }

    @Override public void stepped(long steps) {
        history = next; // not updated by a skipped step, which could make it NaN permanently
    }

    @Override public StateDict stateDict() { return StateDict.NONE.with(HISTORY, StateDict.of(history)); }

    @Override public void loadStateDict(StateDict state) {
        history = state.part(HISTORY).runningMeanStd();
        next = history;
    }
}
