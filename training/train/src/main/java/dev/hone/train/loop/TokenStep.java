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
    private static final int SUMS = 3;

    public TokenStep(Decoder policy, Objective<TokenInputs> objective, ForwardOptions options) {
        this(policy, TokenLoss.of(objective), options);
    }

    @Override public Result train(Batch batch, long seed, long step) {
        return run(batch, true, microbatch -> Tape.training(batch.randomness(seed, step, microbatch)));
    }

    @Override public Result evaluate(Batch batch) { return run(batch, false, microbatch -> Tape.inference()); }

    @Override public Map<String, Double> derived(double loss) { return this.loss.derived(loss); }

    /**
     * Trains on the rows of two steps in one pass, which saves the fixed cost of the second one. Only rounding changes.
     *
     * @param most the largest {@link Batch#load} of that pass
     * @return the results of this step and the other one; empty if they need separate passes
     */
    public Optional<List<Result>> trainWith(Batch batch, TokenStep other, Batch others, int most, long seed,
            long step) {
        List<Example> rows = Stream.concat(batch.rows().stream(), others.rows().stream()).toList();
        // Noise, dropout and the loss of a router depend on the other rows of a pass.
        boolean independent = batch.sharing().isOn() && policy.sharesPrefixes(options.dropout())
                && options.routerLoss().isEmpty() && loss.isPerToken() && other.loss.isPerToken();
        if (!independent || batch.ranks().size() > 1 || batch.microbatches().size() > 1 || batch.load(rows) > most) {
            return Optional.empty();
        }
        List<Part> parts = List.of(new Part(loss, loss.divisors(batch.rows())),
                new Part(other.loss, other.loss.divisors(others.rows())));
        double[] sums = new double[2 * SUMS];
        batch.learn(_ -> {
            add(sums, run(Tape.training(batch.randomness(seed, step, 0)), rows, batch.sharing(), parts));
            Activity.count(rows.size(), "rows");
        });
        return Optional.of(List.of(parts.getFirst().result(sums, 0), parts.getLast().result(sums, SUMS)));
    }

    /** The loss of a micro-batch's first tokens, or of the remaining ones. */
    private record Part(TokenLoss loss, LossDivisors step) {
        Result result(double[] sums, int first) {
            return new Result(sums[first], MetricTotals.mean("entropy", sums[first + 1], step.tokens())
                    .plus(MetricTotals.mean("mean_token_accuracy", sums[first + 2], step.tokens())));
        }
    }

    private Result run(Batch batch, boolean learns, IntFunction<Tape> tapes) {
        Part part = new Part(loss, loss.divisors(batch.rows()));
        double[] sums = new double[SUMS];
        IntConsumer pass = i -> {
            add(sums, run(tapes.apply(i).across(batch.context()), batch.microbatches().get(i), batch.sharing(),
                    List.of(part)));
            Activity.count(batch.microbatches().get(i).size(), "rows");
        };
        if (learns) {
            batch.learn(pass);
        } else {
            batch.local().forEach(pass::accept);
        }
        return part.result(batch.ranks().sum(sums), 0);
    }

    private static void add(double[] sums, double[] more) { Arrays.setAll(sums, n -> sums[n] + more[n]); }

    /**
     * Returns three sums for each part: the loss divided by the tokens of the step, the entropies in nats, and the
     * number of tokens that were the most probable ones.
     *
     * @param parts one, or two if the micro-batch begins with all rows of the first one's step
     */
    private double[] run(Tape tape, List<Example> microbatch, PrefixSharing sharing, List<Part> parts) {
        try (Scope scope = Scope.open()) {
            TokenBatch rows = Batch.input(microbatch, policy, sharing);
            List<TokenLoss.Chunks> chunks = parts.stream().map(part -> part.loss.over(microbatch, rows, part.step))
                    .toList();
            long second = parts.size() == 1 ? Long.MAX_VALUE : (long) parts.getFirst().step.tokens();
            // Runs of versions without sharing drew the last layer's dropout masks for all rows.
            boolean readsAll = !sharing.isOn() && tape.drops() && options.dropout();
            Tensor hidden = policy.hidden(tape, rows, readsAll ? options : options.reading(rows.rowMap().predicting()));
            Tensor sums = Tensors.zeros(DType.FLOAT64, policy.device(), (long) SUMS * parts.size());
            policy.head().sweep(tape, hidden, rows, (first, most) -> first < second
                    ? chunks.getFirst().together(first, Math.min(most, second - first))
                    : most, (scores, first) -> {
                        int part = first < second ? 0 : 1;
                        FusedCrossEntropy.Readings readings = scores.readings();
                        Tensor counted = rows.weights().narrow(0, first, readings.logProbs().count()).eq(0).not()
                                .to(DType.FLOAT32);
                        TokenLoss.Value value = chunks.get(part).of(scores, first, tape.isRecording());
                        sums.narrow(0, (long) SUMS * part, SUMS).addInPlace(Tensors.stack(List.of(value.loss(),
                                readings.entropy().mul(counted).sum(), readings.correct().mul(counted).sum()), 0));
                        return value.byScores();
                    });
            tape.run();
            return sums.toDoubles(); // the only transfer from the device for this micro-batch
        }
    }
}
