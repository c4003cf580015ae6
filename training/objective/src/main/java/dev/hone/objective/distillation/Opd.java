package dev.hone.objective.distillation;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.Tensor;

/**
 * On-policy distillation by policy gradient (arXiv 2606.22600). The reward of each token that the student samples is
 * a_t = log p_T(y_t) − log p_S(y_t) at sampling time:
 *
 * <pre>{@code
 * w_t = 1 + γ·(1 − Σ_{u < t} |a_u| / Σ_u |a_u|)
 * L   = −1/M · Σ_t  w_t · a_t · log p_S(y_t)
 * }</pre>
 *
 * <p>With γ = 0 the gradient is a one-sample estimate of the gradient of KL(p_S ‖ p_T) at each token. γ > 0 is the
 * paper's IW-OPD, as in TRL's IWOPDTrainer.
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>log-probs are computed at temperature 1 for any sampling temperature, as in {@link Gkd};
 * <li>the default of γ is 0, in TRL 1.
 * </ul>
 */
@SettingGroup("Objective: on-policy distillation")
public record Opd(
        @Setting(value = "0", min = 0, doc = "γ, extra weight of early disagreements between student and teacher.")
        double iwOpdGamma) implements AnswerObjective {
    private static final double SMALL = 1e-8;

    public Opd { Checks.ranges(Opd.class, iwOpdGamma).done(); }

    @Override public boolean compares() { return false; }

    @Override public double[] returns(double[] gaps) {
        double all = SMALL;
        for (double gap : gaps) { all += Math.abs(gap); }
        double[] returns = new double[gaps.length];
        double before = 0;
        for (int t = 0; t < gaps.length; t++) {
            returns[t] = (1 + iwOpdGamma * (1 - before / all)) * gaps[t];
            before += Math.abs(gaps[t]);
        }
        return returns;
    }

    @Override public Tensor compute(TeacherInputs s) {
        TeacherInputs.Written sampled = s.written().orElseThrow(() -> new IllegalArgumentException(
                "inputs without sampled tokens, which on-policy distillation requires"));
        Tensor returns = sampled.returns().orElseGet(() -> s.weights().mul(0));
        return returns.mul(sampled.logProbs()).mul(s.weights()).sum().div(-s.tokensInStep());
    }
}
