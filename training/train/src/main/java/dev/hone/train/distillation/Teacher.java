package dev.hone.train.distillation;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.LossInputs;
import dev.hone.tensor.Tensor;
import dev.hone.text.encode.Example;

/**
 * Provides the probabilities of a teacher at the trained tokens of a student.
 *
 * @param <S> loss inputs with the probabilities of both models
 */
interface Teacher<S extends LossInputs> {
    /**
     * The number of compared parts, which replaces the number of rows in the divisor of the loss; empty to use the
     * rows.
     */
    default OptionalLong compared(List<Example> rows) { return OptionalLong.empty(); }

    /**
     * Runs the teacher on a micro-batch before the student. Tensors belong to the open scope.
     *
     * @param rows the micro-batch as the student reads it
     * @param step divisors of the whole step: {@link #compared} parts or rows, and tokens
     */
    Opinion<S> read(List<Example> microbatch, TokenBatch rows, LossDivisors step);

    /** The probabilities for a micro-batch, computed for a few tokens at a time to save memory. */
    @FunctionalInterface
    interface Opinion<S extends LossInputs> {
        /** The number of tokens to compare together, starting at {@code first}; at most {@code most}. */
        default long together(long first, long most) { return most; }

        /**
         * @param scores [R, V] scores of the student in float32, with a gradient
         * @param first index of the first row among the trained tokens
         */
        S inputs(Tensor scores, long first);
    }
}
