package dev.hone.train.offline;

import module java.base;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Metrics;
import dev.hone.objective.PairInputs;
import dev.hone.tensor.Device;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.train.loop.LossInputBuilder;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.loop.Signal;

/** Computes the loss inputs of preference pairs: chosen, rejected and, if the objective needs it, gold completions. */
public record PairInputBuilder(CompletionReader reader) implements LossInputBuilder<PairInputs> {
    @Override
    public Outputs outputs(Tape tape, List<Example> microbatch) { return reader.outputs(tape, microbatch); }

    @Override
    public PairInputs inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
        ReadTokens tokens = new ReadTokens(rows);
        Optional<CompletionInputs> gold = rows.getFirst().packed().sequences() > 2
                ? Optional.of(tokens.side(2, outputs))
                : Optional.empty();
        return new PairInputs(tokens.side(0, outputs), tokens.side(1, outputs), gold, margins(rows, outputs.device()),
                totals);
    }

    /** The margin of each pair; 0 if it has none. Empty if no pair has a margin. */
    static Optional<Tensor> margins(List<Example> pairs, Device device) {
        if (pairs.stream().allMatch(pair -> pair.numbers(Label.MARGIN).isEmpty())) { return Optional.empty(); }
        return Optional.of(Tensors
                .of(pairs.stream().map(pair -> pair.numbers(Label.MARGIN).stream().findFirst().orElse(0.0)).toList())
                .to(device));
    }

    /** Counts the tokens of the completion whose likelihood is raised: the gold one, else the chosen one. */
    @Override public LossDivisors counts(Example pair) {
        Packed packed = pair.packed();
        return new LossDivisors(1, packed.trained(packed.sequences() > 2 ? 2 : 0));
    }

    @Override public Metrics metrics(Outputs outputs, List<Example> rows) {
        ReadTokens tokens = new ReadTokens(rows);
        CompletionInputs chosen = tokens.side(0, outputs, Signal.MEAN_SCORES);
        CompletionInputs rejected = tokens.side(1, outputs, Signal.MEAN_SCORES);
        return CompletionReader.metrics(outputs).mean("logits/chosen", chosen.logProbs(), chosen.completion())
                .mean("logits/rejected", rejected.logProbs(), rejected.completion());
    }
}
