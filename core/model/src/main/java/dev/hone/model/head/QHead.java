package dev.hone.model.head;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.FusedCrossEntropy;

/**
 * A Q head: predicts the value of every possible next token from a hidden state. Like trlX, it has two projections with
 * a ReLU between them, D → 2D → V. It always computes in float32 or wider. Like {@link TokenHead}, it works in chunks
 * and never creates the whole [T, V] tensor.
 */
public record QHead(Linear dense, Linear output) {
    private static final int WIDENING = 2;

    static QHead make(String name, long width, long vocabulary, ParameterSource source) {
        return new QHead(linear(name + ".0", WIDENING * width, width, source),
                linear(name + ".2", vocabulary, WIDENING * width, source));
    }

    private static Linear linear(String name, long outputs, long inputs, ParameterSource source) {
        return Linear.make(source, Linear.Shape.of(name, outputs, inputs, true),
                ParameterSource.Start.uniform(1 / Math.sqrt(inputs)));
    }

    /**
     * The results for the target tokens, all [P] float32 (float64 for float64 hidden states).
     *
     * @param values Q of the target token
     * @param crossEntropies −log softmax of Q over the vocabulary, at the target token
     */
    public record Readings(Tensor values, Tensor crossEntropies) {}

    /**
     * Computes Q and the cross-entropy of every token that carries loss. Both are differentiable, and the caller must
     * set the tape's gradient for both. If all scores fit into one chunk, they are kept and overwritten by their
     * gradient; otherwise the backward pass recomputes them.
     */
    public Readings readings(Tape tape, Tensor hidden, TokenBatch rows) {
        boolean keeps = tape.isRecording() && rows.predicted() <= chunkRows();
        List<Chunk> kept = new ArrayList<>();
        List<Tensor> values = new ArrayList<>();
        List<Tensor> logProbs = new ArrayList<>();
        for (long first = 0; first < rows.predicted(); first += chunkRows()) {
            try (Scope scope = Scope.open()) {
                Chunk chunk = chunk(hidden, rows, first);
                if (keeps) {
                    kept.add(chunk);
                    chunk.owned().forEach(scope::keep);
                }
                values.add(scope.keep(chunk.values()));
                logProbs.add(scope.keep(chunk.scores().readings().logProbs()));
            }
        }
        if (values.isEmpty()) {
            Tensor none = Tensors.zeros(hidden.dtype().wide(), hidden.device(), 0);
            return new Readings(none, none);
        }
        Tensor all = joined(values);
        Tensor crossEntropies = tape.track(joined(logProbs).neg());
        double share = 1.0 / tape.context().size(); // ranks that share the same rows all compute the same gradient
        tape.record(all, byAllValues -> {
            Tensor byValues = byAllValues.mul(share);
            Tensor byCrossEntropies = tape.gradient(crossEntropies).mul(share);
            Tensor byHidden = Tensors.zerosLike(hidden);
            for (long first = 0; first < rows.predicted(); first += chunkRows()) {
                try (Scope scope = Scope.open()) {
                    Chunk chunk = kept.isEmpty() ? chunk(hidden, rows, first) : kept.getFirst();
                    Tensor byLogProbs = byCrossEntropies.narrow(0, first, count(rows, first)).neg();
                    Tensor byScores = chunk.scores().gradient(byLogProbs, Tensors.zerosLike(byLogProbs));
                    byScores.scatterAddInPlace(1, targets(rows, first).unsqueeze(1),
                            byValues.narrow(0, first, count(rows, first)).unsqueeze(1));
                    output.accumulate(chunk.inner(), byScores);
                    Tensor byInner = output.inputGradient(byScores);
                    byInner.mulInPlace(chunk.inner().gt(0).to(byInner.dtype()));
                    dense.accumulate(chunk.rows(), byInner);
                    TokenHead.give(byHidden, rows, predictors(rows, first),
                            dense.inputGradient(byInner).to(hidden.dtype()));
                    chunk.owned().forEach(Tensor::close);
                }
            }
            tape.addGradient(hidden, byHidden);
        });
        return new Readings(all, crossEntropies);
    }

    /** Q of every token in the vocabulary, [R, V], for a few hidden states [R, D]. Not differentiable. */
    Tensor scores(Tensor rows) { return output.affine(inner(rows.to(rows.dtype().wide()))); }

    private static Tensor joined(List<Tensor> parts) {
        return parts.size() == 1 ? parts.getFirst() : Tensors.cat(parts, 0);
    }

    /**
     * A chunk of rows: their hidden states, the activations between the projections, all scores, and the targets'
     * scores.
     */
    private record Chunk(Tensor rows, Tensor inner, FusedCrossEntropy scores, Tensor values) {
        List<Tensor> owned() { return Stream.concat(scores.owned().stream(), Stream.of(rows, inner)).toList(); }
    }

    private Chunk chunk(Tensor hidden, TokenBatch rows, long first) {
        Tensor narrow = hidden.indexSelect(0, predictors(rows, first));
        Tensor x = narrow.to(narrow.dtype().wide());
        Tensor inner = inner(x);
        Tensor scores = output.affine(inner);
        Tensor targets = targets(rows, first);
        return new Chunk(x, inner, new FusedCrossEntropy(scores, targets, Set.of()), at(scores, targets));
    }

    private Tensor inner(Tensor x) { return dense.affine(x).clampMin(0); }

    private static Tensor at(Tensor scores, Tensor targets) {
        return scores.gather(1, targets.unsqueeze(1)).squeeze(1);
    }

    private Tensor predictors(TokenBatch rows, long first) {
        return rows.predictors().narrow(0, first, count(rows, first));
    }

    private Tensor targets(TokenBatch rows, long first) { return rows.targets().narrow(0, first, count(rows, first)); }

    private long count(TokenBatch rows, long first) { return Math.min(chunkRows(), rows.predicted() - first); }

    private long chunkRows() {
        Tensor table = output.weight().value();
        return TokenHead.chunkRows(output.outputs(), table.dtype().bytes(), TokenHead.chunkBytes(table.device()));
    }

    Stream<Parameter> parameters() { return Stream.of(dense, output).flatMap(Linear::parameters); }
}
