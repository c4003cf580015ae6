package dev.hone.train.offline;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.IlqlModel;
import dev.hone.model.head.QHead;
import dev.hone.model.head.QValueHeads;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Metrics;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.data.RowColumns;
import dev.hone.train.loop.LossInputBuilder;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.loop.Signal;

/** Computes the inputs of the ILQL loss from scored completions: log-probs, Q and V at each token. */
record IlqlInputBuilder(IlqlModel model, ForwardOptions options) implements LossInputBuilder<IlqlInputs> {
    private static final List<Signal> VALUES = List.of(Signal.Q_VALUES, Signal.SECOND_Q_VALUES);
    private static final List<Signal> CROSS_ENTROPIES = List.of(Signal.Q_CROSS_ENTROPIES,
            Signal.SECOND_Q_CROSS_ENTROPIES);

    @Override public Outputs outputs(Tape tape, List<Example> microbatch) {
        TokenBatch rows = Batch.input(microbatch, model.policy());
        long read = new ReadTokens(microbatch).total();
        Tensor hidden = model.policy().hidden(tape, rows, options);
        FusedCrossEntropy.Readings readings = model.policy().head().readings(tape, hidden, rows);
        Outputs outputs = Outputs.NONE.recorded(Signal.LOG_PROBS, readings.logProbs(), read)
                .observed(Signal.ENTROPY, readings.entropy(), read).observed(Signal.CORRECT, readings.correct(), read);
        QValueHeads heads = model.actionValues();
        for (int i = 0; i < heads.heads().size(); i++) {
            QHead.Readings values = heads.heads().get(i).readings(tape, hidden, rows);
            outputs = outputs.recorded(VALUES.get(i), values.values(), read).recorded(CROSS_ENTROPIES.get(i),
                    values.crossEntropies(), read);
        }
        return outputs.observed(Signal.Q_TARGETS, heads.targets(hidden, rows), read).recorded(Signal.VALUES,
                heads.values(tape, hidden), Batch.tokens(microbatch));
    }

    @Override
    public IlqlInputs inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
        Device device = outputs.device();
        List<IlqlInputs.QHead> critics = IntStream.range(0, model.actionValues().heads().size())
                .mapToObj(i -> new IlqlInputs.QHead(outputs.get(VALUES.get(i)), outputs.get(CROSS_ENTROPIES.get(i))))
                .toList();
        Tensor everywhere = outputs.get(Signal.VALUES).reshape(-1);
        int[] states = new ReadTokens(rows).predictors();
        float[] goesOn = goesOn(rows, states.length);
        Tensor next = everywhere.detach().indexSelect(0, Tensors.indices(following(states, goesOn)).to(device))
                .mul(Tensors.of(goesOn).to(device));
        return new IlqlInputs(imitated(outputs.get(Signal.LOG_PROBS), rows), critics, outputs.get(Signal.Q_TARGETS),
                everywhere.indexSelect(0, Tensors.indices(states).to(device)), next,
                ReadTokens.column(rows, Column.REWARD, device),
                Tensors.full(1, DType.FLOAT32, states.length).to(device), totals);
    }

    /** The policy does not learn the completions that are marked as bad. The heads do. */
    private static Tensor imitated(Tensor logProbs, List<Example> rows) {
        if (rows.getFirst().numbers(Label.DESIRABLE).isEmpty()) { return logProbs; }
        float[] good = Example.concat(rows.stream()
                .map(row -> RowColumns.constant(row.packed().trained(), row.is(Label.DESIRABLE, 0) ? 1 : 0)).toList());
        return logProbs.mul(Tensors.of(good).to(logProbs.device()));
    }

    /** 0 for the last token of each completion, 1 for all others. */
    private static float[] goesOn(List<Example> rows, int tokens) {
        float[] goesOn = RowColumns.constant(tokens, 1);
        int end = 0;
        for (Example row : rows) {
            end += row.packed().trained();
            if (row.packed().trained() > 0) { goesOn[end - 1] = 0; }
        }
        return goesOn;
    }

    /** The index of the state after each token; the last token of a completion keeps the index of its own state. */
    private static int[] following(int[] states, float[] goesOn) {
        return IntStream.range(0, states.length).map(i -> goesOn[i] == 0 ? states[i] : states[i + 1]).toArray();
    }

    @Override public LossDivisors counts(Example row) { return new LossDivisors(1, row.packed().trained()); }

    @Override public Metrics metrics(Outputs outputs, List<Example> rows) {
        return CompletionReader.metrics(outputs).mean("q_values/target", outputs.get(Signal.Q_TARGETS));
    }
}
