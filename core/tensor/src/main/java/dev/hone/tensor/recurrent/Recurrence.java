package dev.hone.tensor.recurrent;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Kernels;

/**
 * A recurrent layer: each token reads and updates a state of constant size. Tokens are processed one by one, in float32
 * or wider for every input type. Backward keeps one state per {@value #PIECE} tokens and recomputes the states in
 * between.
 *
 * <p>The decay w of a token is given as log(−log w), so that narrow types can represent slow decays.
 */
public sealed interface Recurrence permits MatrixRecurrence, AverageRecurrence {
    /** Number of tokens between two states that backward keeps. */
    int PIECE = 32;

    /** Number of quantities per token, n in rows [n, T, D]. */
    int quantities();

    /** The shape of one sequence's state, float32. */
    long[] state(int width);

    /** Processes one token of every sequence with tensor ops, from rows [n, N, D] and the previous states. */
    Step step(Tensor rows, Tensor states);

    /**
     * The result of one token.
     *
     * @param output [N, D]
     * @param states [N, …]
     */
    record Step(Tensor output, Tensor states) {}

    /** The initial state of each sequence. */
    Tensor fresh(Tensor rows, int sequences);

    /** Processes a block of columns of a sequence with the Vector API. */
    VectorColumns columns(VectorColumns.Rows rows, int part);

    /** Number of columns that must be processed together. */
    int block(int width);

    /**
     * Processes packed sequences.
     *
     * @param rows [n, T, D], contiguous
     * @param starts [N+1] offsets of the sequences
     * @param before [N, …] states after earlier tokens; empty for new sequences
     * @param after [N, …] receives the final states; may be {@code before}
     * @return [T, D] in the type of the rows, with the gradient of the rows, then that of {@code before} if it is
     *     given. Only a {@link MatrixRecurrence} computes gradients after given states
     */
    default Kernels.Result apply(Tensor rows, int[] starts, Optional<Tensor> before, Optional<Tensor> after) {
        return Kernels.of(rows.device()).vectorised(rows)
                ? VectorColumns.apply(this, rows, starts, before, after)
                : new PlainRecurrence(this, starts).apply(rows, before, after);
    }
}
