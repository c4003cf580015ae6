package dev.hone.train.online.step;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.objective.policy.TaughtObjective;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.offline.ReferenceModel;

/**
 * Compares the policy with a teacher over the whole vocabulary at each token. The teacher's prompt contains a correct
 * solution.
 *
 * @param objective computes the distance of two distributions
 * @param temperature of sampling
 */
public record HintedTeacher(ReferenceModel model, TaughtObjective objective, double temperature) {
    /**
     * [P] distance from the teacher at each trained token, differentiable; undefined for rows without a solution.
     *
     * @param hidden the policy's hidden states of these rows
     * @param microbatch each row has its {@linkplain Example#mismatched completions with the teacher's prompts}
     */
    Tensor distances(Tape tape, Decoder policy, Tensor hidden, TokenBatch rows, List<Example> microbatch) {
        List<Example> read = microbatch.stream().flatMap(row -> row.mismatched().stream()).toList();
        if (read.isEmpty()) { return Tensors.zeros(DType.FLOAT32, hidden.device(), rows.predicted()); }
        Decoder decoder = model.decoder();
        TokenBatch hinted = Batch.input(read, decoder);
        Tensor states = model.reading(() -> decoder.hidden(Tape.inference(), hinted, ForwardOptions.PLAIN));
        Tensor places = TokenBatch.index(places(microbatch, read, Math.toIntExact(rows.predicted())), states.device());
        return policy.head().compared(tape, hidden, rows, temperature, (scores, first) -> {
            Tensor there = states.indexSelect(0, places.narrow(0, first, scores.size(0)));
            Tensor others = model.reading(() -> decoder.head().logits(there)).to(DType.FLOAT32).div(temperature);
            return objective.distance(scores.logSoftmax(-1), others.logSoftmax(-1));
        });
    }

    /** The index of the teacher's hidden state for each token; 0 for rows without a solution. */
    private static int[] places(List<Example> microbatch, List<Example> read, int count) {
        int[] predictors = new ReadTokens(read).predictors();
        int[] places = new int[count];
        int next = 0;
        int token = 0;
        for (Example row : microbatch) {
            for (float known : row.column(Column.TAUGHT)) {
                places[token++] = known == Float.NEGATIVE_INFINITY ? 0 : predictors[next++];
            }
        }
        return places;
    }
}
