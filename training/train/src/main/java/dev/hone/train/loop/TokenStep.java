package dev.hone.train.loop;

import module java.base;
import dev.hone.config.io.Activity;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.PrefixSharing;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.MetricTotals;
import dev.hone.objective.Objective;
import dev.hone.objective.TokenInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;

/**
 * A training step for an objective that is a sum over tokens. The head computes the gradient of each chunk of logits
 * while it is in memory, so logits are never computed twice.
 */
public record TokenStep(Decoder policy, TokenLoss loss, ForwardOptions options) implements TrainStep {
    public TokenStep(Decoder policy, Objective<TokenInputs> objective, ForwardOptions options) {
        this(policy, TokenLoss.of(objective), options);
    }

    @Override public Result train(Batch batch, long seed, long step) {
        return run(batch, true, microbatch -> Tape.training(batch.randomness(seed, step, microbatch)));
    }

    @Override public Result evaluate(Batch batch) { return run(batch, false, microbatch -> Tape.inference()); }

    @Override public Map<String, Double> derived(double loss) { return this.loss.derived(loss); }

    private Result run(Batch batch, boolean learns, IntFunction<Tape> tapes) {
        LossDivisors step = loss.divisors(batch.rows());
        double[] sums = new double[3];
        IntConsumer pass = i -> {
            double[] more = run(tapes.apply(i).across(batch.context()), batch.microbatches().get(i), batch.sharing(),
                    step);
            Arrays.setAll(sums, n -> sums[n] + more[n]);
            Activity.count(batch.microbatches().get(i).size(), "rows");
        };
        if (learns) {
            batch.learn(pass);
        } else {
            batch.local().forEach(pass::accept);
        }
        double[] all = batch.ranks().sum(sums);
        return new Result(all[0], MetricTotals.mean("entropy", all[1], step.tokens())
                .plus(MetricTotals.mean("mean_token_accuracy", all[2], step.tokens())));
    }

    /**
     * Returns the loss divided by the tokens of the step, the sum of entropies in nats, and the number of tokens that
     * were the most probable ones.
     */
    private double[] run(Tape tape, List<Example> microbatch, PrefixSharing sharing, LossDivisors step) {
        try (Scope scope = Scope.open()) {
            TokenBatch rows = Batch.input(microbatch, policy, sharing);
            TokenLoss.Chunks chunks = loss.over(microbatch, rows, step);
            // Runs of versions without sharing drew the last layer's dropout masks for all rows.
            boolean readsAll = !sharing.isOn() && tape.drops() && options.dropout();
            Tensor hidden = policy.hidden(tape, rows, readsAll ? options : options.reading(rows.rowMap().predicting()));
            Tensor sums = Tensors.zeros(DType.FLOAT64, policy.device(), 3);
            policy.head().sweep(tape, hidden, rows, chunks::together, (scores, first) -> {
                FusedCrossEntropy.Readings readings = scores.readings();
                Tensor counted = rows.weights().narrow(0, first, readings.logProbs().count()).eq(0).not()
                        .to(DType.FLOAT32);
                TokenLoss.Value value = chunks.of(scores, first, tape.isRecording());
                sums.addInPlace(Tensors.stack(List.of(value.loss(), readings.entropy().mul(counted).sum(),
                        readings.correct().mul(counted).sum()), 0));
                return value.byScores();
            });
            tape.run();
            return sums.toDoubles(); // the only transfer from the device for this micro-batch
        }
    }
}
