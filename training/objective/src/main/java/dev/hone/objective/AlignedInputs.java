package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * Probabilities of a student and a teacher with different vocabularies, for the same pieces of text. Several tokens in
 * a piece are merged as the objective requires.
 *
 * @param student [G, V]
 * @param teacher [G, W], without gradient
 * @param common tokens that both vocabularies have
 * @param weights [G] share of each piece in the loss of the step
 * @param logLikelihood [] nats, this part's share of the student's mean log-prob of the text
 */
public record AlignedInputs(Tensor student, Tensor teacher, Common common, Tensor weights,
        Tensor logLikelihood) implements LossInputs {
    public AlignedInputs {
        LossInputs.requireLength(student.size(0), "weights", weights);
        if (teacher.size(0) != student.size(0)) {
            throw new IllegalArgumentException("student " + student.describe() + " and teacher " + teacher.describe()
                    + ": expected the same number of pieces");
        }
    }

    /**
     * Token ids of two vocabularies, int64.
     *
     * @param student [C] ids of the common tokens in the student's vocabulary
     * @param teacher [C] ids of the same tokens in the teacher's vocabulary
     * @param studentRest [V − C]
     * @param teacherRest [W − C]
     */
    public record Common(Tensor student, Tensor teacher, Tensor studentRest, Tensor teacherRest) {}
}
