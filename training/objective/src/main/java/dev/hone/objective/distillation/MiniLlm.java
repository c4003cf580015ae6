package dev.hone.objective.distillation;

import dev.hone.config.SettingGroup;
import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.Tensor;

/**
 * MiniLLM (arXiv 2306.08543, eq. 6 and 7): the reverse KL divergence of whole completions, on samples of the student. A
 * token's own term is exact; its effect on later tokens is estimated from the sample. With r_t = log p_T(y_t) − log
 * p_S(y_t) and n the length of the completion:
 *
 * <pre>{@code
 * R_t = 1/(n − t) · Σ_{u > t} r_u
 * L   = 1/M · Σ_t  KL(p_S ‖ p_T) − R_t · log p_S(y_t)
 * }</pre>
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>all completions are samples of the student; the paper mixes in 20 % of the teacher's distribution and corrects
 * for it;
 * <li>R_t is a mean, as in the paper, so that long completions have no disadvantage;
 * <li>completions from the data, which remain if {@code lmbda} is below 1, have no R_t;
 * <li>the paper's additional loss on a pre-training corpus is not included.
 * </ul>
 */
@SettingGroup("Objective: MiniLLM")
public record MiniLlm() implements AnswerObjective {
    @Override public double[] returns(double[] gaps) {
        double[] means = new double[gaps.length];
        double sum = 0;
        for (int t = gaps.length - 2; t >= 0; t--) {
            sum += gaps[t + 1];
            means[t] = sum / (gaps.length - 1 - t);
        }
        return means;
    }

    @Override public Tensor compute(TeacherInputs s) {
        Tensor single = Gkd.divergence(1, s.student(), s.teacher());
        Tensor all = s.written()
                .flatMap(sampled -> sampled.returns().map(returns -> single.sub(returns.mul(sampled.logProbs()))))
                .orElse(single);
        return all.mul(s.weights()).sum().div(s.tokensInStep());
    }
}
