package dev.hone.objective.distillation;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * The distributions of student and teacher over a subset of the vocabulary.
 *
 * @param student [R, K] log-probs
 * @param teacher [R, K] log-probs of the same tokens
 */
public record Support(Tensor student, Tensor teacher) {
    /** Log-prob of an absent token: finite, because 0 · −∞ has no gradient. */
    private static final double ABSENT = -1e4;
    /** Upper limit for the log-prob of the selected tokens together, which can round to 0. */
    private static final double NEARLY_ALL = -1e-7;

    /** The model whose most probable tokens are compared. */
    enum Choice {
        STUDENT, TEACHER, EITHER;

        /** As in TRL: the model whose probabilities weight the divergence. */
        static Choice of(double beta) { return beta == 0 ? TEACHER : beta == 1 ? STUDENT : EITHER; }
    }

    /** The most probable tokens of one model, or of both without duplicates. */
    Support best(int count, Choice choice) {
        Tensor ids = choice == Choice.STUDENT ? student.topK(count).indices() : teacher.topK(count).indices();
        if (choice != Choice.EITHER) { return at(ids); }
        Tensor more = student.topK(count).indices();
        Tensor known = more.unsqueeze(2).eq(ids.unsqueeze(1)).to(student.dtype()).sum(2, false).gt(0);
        return at(Tensors.cat(List.of(ids, more), 1)).without(Tensors.cat(List.of(ids.lt(0), known), 1));
    }

    private Support at(Tensor ids) { return new Support(student.gather(1, ids), teacher.gather(1, ids)); }

    /** @param absent [R, K] bool, columns to ignore */
    public Support without(Tensor absent) {
        return new Support(student.maskedFill(absent, ABSENT), teacher.maskedFill(absent, ABSENT));
    }

    /** Adds all other tokens as one class. */
    public Support withRest() { return new Support(withRest(student), withRest(teacher)); }

    /** Normalises the selected tokens. */
    Support alone() {
        return new Support(student.sub(student.logSumExp(-1, true)), teacher.sub(teacher.logSumExp(-1, true)));
    }

    private static Tensor withRest(Tensor best) {
        return Tensors.cat(List.of(best, best.logSumExp(-1, true).clampMax(NEARLY_ALL).expm1().neg().log()), 1);
    }

    /**
     * [R] divergence between student and teacher over the vocabulary or its most probable tokens
     *
     * @param mode any except sampled tokens
     * @param alpha the divergence, see {@link Gkd}
     * @param best number of tokens for {@link Sdft.Mode#TOPK_LOGITS}
     * @param addTail whether all other tokens form one class, instead of being ignored
     */
    public Tensor distance(Sdft.Mode mode, double alpha, int best, boolean addTail) {
        if (mode == Sdft.Mode.FULL_LOGITS) { return divergence(alpha); }
        Support chosen = best(Math.toIntExact(Math.min(best, student.size(1))), Choice.STUDENT);
        return (addTail ? chosen.withRest() : chosen.alone()).divergence(alpha);
    }

    /** [R] β·KL(teacher ‖ m) + (1 − β)·KL(student ‖ m), see {@link Gkd} */
    Tensor divergence(double beta) { return Gkd.divergence(beta, student, teacher); }
}
