package dev.hone.objective;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;

/** Scores of a reward model, with the labels of the completions. */
public sealed interface ScoreInputs extends LossInputs {
    /**
     * Scores of pairs of completions.
     *
     * @param chosen [n] float, scores of the better completions
     * @param rejected [n], scores of the worse completions
     * @param margins [n], required difference of the scores, if the data has margins
     * @param totals counts of the step; rows are pairs
     */
    record ScorePairInputs(Tensor chosen, Tensor rejected, Optional<Tensor> margins,
            LossDivisors totals) implements ScoreInputs {
        public ScorePairInputs {
            LossInputs.requireLength(chosen.count(), "scores of pairs", chosen, rejected);
            margins.ifPresent(given -> LossInputs.requireLength(chosen.count(), "margins", given));
        }
    }

    /**
     * Scores of pairs of completions at each position, from the first different token to the end of the longer
     * completion. The shorter completion keeps its last score.
     *
     * @param chosen [P] float, scores of the better completions, pair after pair
     * @param rejected [P], scores of the worse completions at the same positions
     * @param rows [P] int64, index of the pair; every pair has at least one position
     * @param count number of pairs
     * @param totals counts of the step; rows are pairs
     */
    record TokenScoreInputs(Tensor chosen, Tensor rejected, Tensor rows, int count,
            LossDivisors totals) implements ScoreInputs {
        public TokenScoreInputs {
            LossInputs.requireLength(chosen.count(), "scores of places and their pairs", chosen, rejected, rows);
        }
    }

    /**
     * Scores of ranked lists of completions, concatenated, each from best to worst.
     *
     * @param scores [m] float
     * @param sizes number of completions in each list, at least 2; their sum is m
     * @param totals counts of the step; rows are lists
     */
    record RankedInputs(Tensor scores, List<Integer> sizes, LossDivisors totals) implements ScoreInputs {
        public RankedInputs {
            sizes = List.copyOf(sizes);
            LossInputs.requireLength(sizes.stream().mapToLong(size -> size).sum(), "scores of lists", scores);
            if (sizes.stream().anyMatch(size -> size < 2)) {
                throw new IllegalArgumentException("lists of " + sizes + " answers: expected at least 2 in each");
            }
        }
    }

    /**
     * Scores of completions and their targets.
     *
     * @param scores [n] float
     * @param targets [n]
     * @param totals counts of the step; rows are completions
     */
    record TargetInputs(Tensor scores, Tensor targets, LossDivisors totals) implements ScoreInputs {
        public TargetInputs { LossInputs.requireLength(scores.count(), "scores and targets", scores, targets); }
    }

    /**
     * Costs of pairs of completions with safety labels.
     *
     * @param safer [n] float, costs of the safer completions
     * @param unsafer [n], costs of the less safe completions
     * @param saferSign [n], +1 if the safer completion is safe, −1 if it is unsafe
     * @param unsaferSign [n], the same for the less safe completion
     * @param totals counts of the step; rows are pairs
     */
    record CostInputs(Tensor safer, Tensor unsafer, Tensor saferSign, Tensor unsaferSign,
            LossDivisors totals) implements ScoreInputs {
        public CostInputs {
            LossInputs.requireLength(safer.count(), "costs and signs", safer, unsafer, saferSign, unsaferSign);
        }
    }

    /**
     * Logits over k classes for completions or their steps, and the correct classes.
     *
     * @param logits [n, k] float
     * @param targets [n] int64, 0 … k−1; or [n, k] float with 1 for each label, if a row can have several
     * @param totals counts of the step; rows are completions or steps
     */
    record ClassInputs(Tensor logits, Tensor targets, LossDivisors totals) implements ScoreInputs {
        public ClassInputs {
            boolean marks = targets.dtype().floating() && Arrays.equals(targets.shape(), logits.shape());
            if (logits.rank() != 2 || !marks
                    && (targets.rank() != 1 || targets.dtype() != DType.INT64 || targets.count() != logits.size(0))) {
                throw new IllegalArgumentException("logits " + logits.describe() + " with targets "
                        + targets.describe() + ": expected [n, k] and int64 [n]");
            }
        }

        /** [n] −(1−ε)·log p(target) − ε·mean over classes of log p. Several labels each add this loss for yes and no. */
        public Tensor crossEntropy(double epsilon) {
            if (targets.rank() == 2) {
                Tensor soft = targets.mul(1 - epsilon).add(epsilon / 2);
                return logits.neg().logSigmoid().add(logits.mul(soft)).sum(1, false).neg();
            }
            Tensor logProbs = logits.logSoftmax(1);
            Tensor hard = logProbs.gather(1, targets.unsqueeze(1)).squeeze(1).neg();
            return epsilon == 0 ? hard : hard.mul(1 - epsilon).sub(logProbs.mean(1, false).mul(epsilon));
        }

        /** [n] whether the most probable class is correct, or whether all of several labels are */
        public Tensor hits() {
            return targets.rank() == 2
                    ? logits.gt(0).to(targets.dtype()).sub(targets).abs().sum(1, false).eq(0)
                    : logits.argmax(1).eq(targets);
        }
    }
}
