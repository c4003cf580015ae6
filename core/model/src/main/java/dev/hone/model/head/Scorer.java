package dev.hone.model.head;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;

/**
 * Computes a language model's log-probabilities for the tokens of given texts. Only tokens with a weight are scored.
 *
 * @param microbatchTokens maximum tokens in a forward pass; a longer row gets a separate pass
 */
public record Scorer(Decoder model, int microbatchTokens) {
    /**
     * The scores of one row.
     *
     * @param positions indices of the scored tokens: all tokens with a weight except the first token of the row
     * @param logProbs log π(token | all tokens before it) in nats
     */
    public record Score(int[] positions, float[] logProbs) {
        public int tokens() { return positions.length; }

        /** The sum of the log-probabilities, in nats. */
        public double total() {
            double total = 0;
            for (float logProb : logProbs) { total += logProb; }
            return total;
        }

        /** exp of the mean negative log-probability; empty if no token was scored. */
        public Optional<Double> perplexity() {
            return positions.length == 0 ? Optional.empty() : Optional.of(Math.exp(-total() / positions.length));
        }
    }

    /**
     * Scores rows.
     *
     * @return one score per row, in the same order
     * @throws ModelException if a row contains a token outside the vocabulary or is longer than the learned positions
     */
    public List<Score> score(List<Encoded> rows) {
        return PrefixSharing.inference(model).read(rows, microbatchTokens, batch -> {
            float[] logProbs = logProbs(batch);
            int[] from = {0};
            return batch.stream().map(row -> {
                int[] positions = scored(row);
                from[0] += positions.length;
                return new Score(positions, Arrays.copyOfRange(logProbs, from[0] - positions.length, from[0]));
            }).toList();
        });
    }

    private float[] logProbs(List<Encoded> batch) {
        if (batch.stream().allMatch(row -> scored(row).length == 0)) { return new float[0]; }
        try (Scope scope = Scope.open()) {
            TokenBatch rows = PrefixSharing.inference(model).input(Packer.batch(batch), model);
            Tape tape = Tape.inference();
            ForwardOptions options = ForwardOptions.PLAIN.reading(rows.rowMap().predicting());
            return model.head().logProbs(tape, model.hidden(tape, rows, options), rows).toFloats();
        }
    }

    private static int[] scored(Encoded row) {
        return IntStream.range(1, row.length()).filter(i -> row.weight()[i] != 0).toArray();
    }
}
