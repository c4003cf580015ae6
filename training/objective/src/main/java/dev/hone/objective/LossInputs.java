package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;

/** The inputs of an objective: tensors for a batch, independent of the model. */
public sealed interface LossInputs
        permits TokenInputs, TeacherInputs, AlignedInputs, PairInputs, UnpairedInputs, ScoreInputs, RolloutInputs,
        XpoInputs,
        IlqlInputs {
    /** Checks that tensors have the shape [length]. */
    static void requireLength(long length, String name, Tensor... given) {
        if (Arrays.stream(given).anyMatch(each -> each.rank() != 1 || each.count() != length)) {
            throw new IllegalArgumentException(
                    name + " " + Arrays.stream(given).map(Tensor::describe).collect(Collectors.joining(" and "))
                            + ": expected [" + length + "]");
        }
    }
}
