package dev.hone.train.offline;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.head.DistinctTargets;
import dev.hone.model.head.PrefixSharing;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.train.data.Batch;
import dev.hone.train.data.Microbatches;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.loop.Signal;

/**
 * Computes the log-probs of completions, token by token.
 *
 * @param moving reference model that is updated during training and read in each step
 * @param temperature of the log-probs
 * @param statistics the optional statistics of the outputs that are read
 */
public record CompletionReader(Decoder policy, ForwardOptions options, Optional<Decoder> moving,
        double temperature, Set<TokenStatistic> statistics) {
    /** Reads completions with a frozen model. */
    public CompletionReader(Decoder reference, double temperature) {
        this(reference, ForwardOptions.PLAIN, Optional.empty(), temperature, Set.of());
    }

    /** A reader of only the statistics that training logs or that the objective needs. */
    public CompletionReader serving(Objective<?> objective) {
        return new CompletionReader(policy, options, moving, temperature,
                objective.needs().contains(Need.COLLISIONS) ? TokenStatistic.ALL : TokenStatistic.LOGGED);
    }

    /** Log-probs of the trained tokens of all sequences. */
    Outputs outputs(Tape tape, List<Example> examples) {
        long read = new ReadTokens(examples).total();
        TokenBatch rows = Batch.input(examples, policy);
        // Dropout masks depend on the number of rows, so with dropout all rows pass.
        ForwardOptions pass = tape.drops() && options.dropout() ? options : options.reading(rows.rowMap().predicting());
        FusedCrossEntropy.Readings readings = policy.head().readings(tape, policy.hidden(tape, rows, pass), rows,
                new TokenHead.Reading(temperature, false).only(statistics));
        Outputs outputs = Outputs.NONE.recorded(Signal.LOG_PROBS, readings.logProbs(), read)
                .observed(Signal.ENTROPY, readings.entropy(), read).observed(Signal.CORRECT, readings.correct(), read)
                .observed(Signal.COLLISIONS, readings.collisions(), read)
                .observed(Signal.MEAN_SCORES, readings.meanScores(), read);
        return moving.map(reference -> outputs.observed(Signal.REFERENCE, Scope.tidy(() -> logProbs(reference, rows)),
                read)).orElse(outputs);
    }

    /** [P] log-probs of the reference. */
    private static Tensor logProbs(Decoder reference, TokenBatch rows) {
        Tape tape = Tape.inference();
        return reference.head().logProbs(tape,
                reference.hidden(tape, rows, ForwardOptions.PLAIN.reading(rows.rowMap().predicting())), rows);
    }

    /** As {@link #logProbs(List, Microbatches)}, for sampled completions. Equal ones are computed once. */
    public List<float[]> sampledLogProbs(List<Example> rows, Microbatches microbatches) {
        return microbatches.read(rows, float[].class, part -> {
            Packed sequences = Packer.join(part.stream().map(Example::packed).toList());
            PrefixSharing sharing = PrefixSharing.ofCompletions(sequences, policy);
            try (Scope scope = Scope.open()) {
                Tape tape = Tape.inference();
                TokenBatch all = sharing.input(sequences, policy);
                DistinctTargets targets = sharing.isOn()
                        ? DistinctTargets.of(sequences, all)
                        : DistinctTargets.all(all);
                Tensor hidden = policy.hidden(tape, all, options.reading(all.rowMap().predicting()));
                Tensor logProbs = policy.head().readings(tape, hidden, targets.rows(),
                        new TokenHead.Reading(temperature, false).only(statistics)).logProbs();
                return new ReadTokens(part).split(targets.expand(tape, logProbs).toFloats());
            }
        });
    }

    /** Adds the log-probs of the trained tokens as the reference column. */
    public List<Example> withReference(List<Example> rows, Microbatches microbatches) {
        return Example.with(rows, Column.REFERENCE, logProbs(rows, microbatches));
    }

    /** The log-probs of the trained tokens, one array per row. */
    public List<float[]> logProbs(List<Example> rows, Microbatches microbatches) {
        return microbatches.read(rows, float[].class, part -> {
            ReadTokens tokens = new ReadTokens(part);
            try (Scope scope = Scope.open()) {
                Tensor logProbs = outputs(Tape.inference(), part).get(Signal.LOG_PROBS);
                return tokens.split(logProbs.narrow(0, 0, tokens.total()).toFloats());
            }
        });
    }

    /** Entropy and accuracy of the policy on the trained tokens. */
    static Metrics metrics(Outputs outputs) {
        return new Metrics().mean("entropy", outputs.get(Signal.ENTROPY)).mean("mean_token_accuracy",
                outputs.get(Signal.CORRECT));
    }
}
