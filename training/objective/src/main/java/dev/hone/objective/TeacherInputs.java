package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * Log-probs of a student and its teacher at each trained token, over the vocabulary or its most probable tokens. The
 * losses are sums over tokens and can be computed in chunks.
 *
 * @param student [R, K] nats, log-probs that add up to 1 in each row
 * @param teacher [R, K] nats, log-probs of the same tokens, without gradient
 * @param weights [R] weight of each token
 * @param tokensInStep number of trained tokens in the step
 * @param written log-probs of the tokens in the text, if the whole vocabulary is compared
 */
public record TeacherInputs(Tensor student, Tensor teacher, Tensor weights, double tokensInStep,
        Optional<Written> written) implements LossInputs {
    /**
     * Log-probs of the tokens in the text.
     *
     * @param logProbs [R] the student's log-probs
     * @param teacher [R] the teacher's log-probs, without gradient
     * @param shares [R] share of each token in the mean over rows of the means over tokens
     * @param returns [R] returns of the tokens in the student's completions, without gradient
     * @param behaviour [R] the student's log-probs at sampling time, for reused completions
     */
    public record Written(Tensor logProbs, Tensor teacher, Tensor shares, Optional<Tensor> returns,
            Optional<Tensor> behaviour) {
        public Written {
            LossInputs.requireLength(logProbs.count(), "log-probs, teacher and shares", logProbs, teacher, shares);
            Stream.of(returns, behaviour).flatMap(Optional::stream)
                    .forEach(each -> LossInputs.requireLength(shares.count(), "returns and behaviour", each));
        }
    }

    public TeacherInputs {
        if (student.rank() != 2 || !Arrays.equals(student.shape(), teacher.shape())) {
            throw new IllegalArgumentException("student " + student.describe() + " and teacher " + teacher.describe()
                    + ": expected the same tokens, [R, K]");
        }
        LossInputs.requireLength(student.size(0), "weights", weights);
        written.ifPresent(sampled -> LossInputs.requireLength(weights.count(), "log-probs", sampled.logProbs()));
    }
}
