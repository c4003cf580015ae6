package dev.hone.train.offline;

import module java.base;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Metrics;
import dev.hone.objective.UnpairedInputs;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;
import dev.hone.train.loop.LossInputBuilder;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.loop.Signal;

/** Computes the loss inputs of single completions with labels. Mismatched completions are read without a gradient. */
record UnpairedInputBuilder(CompletionReader reader) implements LossInputBuilder<UnpairedInputs> {
    @Override public Outputs outputs(Tape tape, List<Example> microbatch) {
        Outputs outputs = reader.outputs(tape, microbatch);
        List<Example> others = mismatched(microbatch);
        if (others.isEmpty()) { return outputs; }
        return outputs.observed(Signal.MISMATCHED,
                Scope.tidy(() -> reader.outputs(Tape.inference(), others).get(Signal.LOG_PROBS)),
                new ReadTokens(others).total());
    }

    private static List<Example> mismatched(List<Example> rows) {
        return rows.stream().flatMap(row -> row.mismatched().stream()).toList();
    }

    @Override
    public UnpairedInputs inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
        List<Example> others = mismatched(rows);
        Optional<CompletionInputs> mismatched = others.isEmpty()
                ? Optional.empty()
                : Optional.of(new ReadTokens(others).side(0, outputs, Signal.MISMATCHED));
        boolean weighted = rows.stream().noneMatch(row -> row.numbers(Label.DENSITY_RATIO).isEmpty());
        return new UnpairedInputs(new ReadTokens(rows).side(0, outputs),
                numbers(rows, Label.DESIRABLE, outputs), mismatched,
                weighted ? Optional.of(numbers(rows, Label.DENSITY_RATIO, outputs)) : Optional.empty(), history,
                totals);
    }

    private static Tensor numbers(List<Example> rows, Label label, Outputs outputs) {
        return Tensors.of(rows.stream().map(row -> row.numbers(label).getFirst()).toList())
                .to(outputs.device());
    }

    @Override public LossDivisors counts(Example row) {
        return new LossDivisors(1, row.is(Label.DESIRABLE, 0) ? row.packed().trained() : 0);
    }

    @Override public Metrics metrics(Outputs outputs, List<Example> rows) {
        CompletionInputs scores = new ReadTokens(rows).side(0, outputs, Signal.MEAN_SCORES);
        Tensor good = numbers(rows, Label.DESIRABLE, outputs).indexSelect(0, scores.rows());
        Tensor bad = good.neg().add(1);
        return CompletionReader.metrics(outputs).mean("logits/chosen", scores.logProbs(), scores.completion().mul(good))
                .mean("logits/rejected", scores.logProbs(), scores.completion().mul(bad));
    }
}
