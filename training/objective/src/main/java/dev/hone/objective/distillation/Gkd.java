package dev.hone.objective.distillation;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Objective;
import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.Tensor;

/**
 * Generalised knowledge distillation (GKD, arXiv 2306.13649, eq. 1): the student learns the teacher's distribution over
 * the vocabulary at each token. With w_t the weight of a token:
 *
 * <pre>{@code
 * m       = β·p_T + (1 − β)·p_S
 * D_β     = β·KL(p_T ‖ m) + (1 − β)·KL(p_S ‖ m)
 * D_0     = KL(p_T ‖ p_S)
 * D_1     = KL(p_S ‖ p_T)
 * L       = 1/M · Σ_t  w_t · D_β(t)
 * }</pre>
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>β has the same meaning as in the paper and in TRL since 0.13;
 * <li>for β = 0 and 1 the loss is the limit of D_β divided by β or 1 − β, as in the paper;
 * <li>the loss is computed at temperature 1, as in TRL; {@code temperature} applies only to sampling;
 * <li>with {@code loss_top_k}, the most probable tokens are the teacher's for β = 0, the student's for β = 1, and those
 * of both for other values, as in TRL's IWOPDTrainer.
 * </ul>
 */
@SettingGroup("Objective: distillation")
public record Gkd(
        @Setting(value = "0.5", min = 0, max = 1, doc = "0 = KL(teacher ‖ student), which covers all of the teacher's"
                + " tokens; 1 = KL(student ‖ teacher), which prefers its likeliest ones; otherwise generalised"
                + " Jensen-Shannon divergence.")
        double beta,
        @Setting(value = "0", min = 0, doc = "Compare only the k most probable tokens at each position; 0 = the"
                + " whole vocabulary.")
        int lossTopK,
        @Setting(value = "true", needs = "loss_top_k above 0", doc = "With loss_top_k: keep all other tokens as one"
                + " class.")
        boolean lossAddTail) implements Objective<TeacherInputs> {
    /** Keeps the logarithm finite if both probabilities are 0 in float32. */
    private static final double IMPROBABLE = 1e-38;

    public Gkd { Checks.ranges(Gkd.class, beta, lossTopK, lossAddTail).done(); }

    @Override public Tensor compute(TeacherInputs s) {
        Support all = new Support(s.student(), s.teacher());
        return compared(all).divergence(beta).mul(s.weights()).sum().div(s.tokensInStep());
    }

    private Support compared(Support all) {
        if (lossTopK == 0 || lossTopK >= all.student().size(1)) { return all; }
        Support best = all.best(lossTopK, Support.Choice.of(beta));
        return lossAddTail ? best.withRest() : best.alone();
    }

    /** [R] D_β of each row of log-probs [R, K]; only the student's have a gradient */
    static Tensor divergence(double beta, Tensor student, Tensor teacher) {
        if (beta == 0) { return kl(teacher, student); }
        if (beta == 1) { return kl(student, teacher); }
        Tensor logs = student.detach();
        Tensor probabilities = logs.exp();
        Tensor others = teacher.exp();
        Tensor mixture = others.mul(beta).add(probabilities.mul(1 - beta)).clampMin(IMPROBABLE).log();
        // ∂D/∂log p_S = (1 − β)·p_S·(log p_S − log m), which is also the student's part of D: libtorch would
        // need twice the time to compute both
        Tensor gradient = logs.sub(mixture).mul(probabilities).mul(1 - beta);
        Tensor value = others.mul(teacher.sub(mixture)).sum(-1, false).mul(beta).add(gradient.sum(-1, false));
        Tensor carrier = student.mul(gradient).sum(-1, false);
        return value.add(carrier.sub(carrier.detach()));
    }

    private static Tensor kl(Tensor from, Tensor to) { return from.exp().mul(from.sub(to)).sum(-1, false); }
}
