package dev.hone.objective.distillation;

import module java.base;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.TeacherInputs;

/** A loss on completions of the student in which the teacher's log-probs act as rewards. */
public interface AnswerObjective extends Objective<TeacherInputs> {
    @Override default Set<Need> needs() { return Set.of(Need.TEACHER_RETURNS); }

    /**
     * The return of each token of a completion.
     *
     * @param gaps log p_T − log p_S of each token, nats
     */
    double[] returns(double[] gaps);

    /** Whether whole distributions are compared too. If not, completions from the data have no effect. */
    default boolean compares() { return true; }
}
