package dev.hone.objective.policy;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Objective;
import dev.hone.tensor.Tensor;

/**
 * Implicit language Q-learning (arXiv 2206.11871, §4): offline reinforcement learning from completions with rewards.
 * With Q_i the Q heads, Q̄ the minimum of their target copies, and V the value head:
 *
 * <pre>{@code
 * L_Q   = Σ_i mean (Q_i − (r + γ·V_next))²
 * L_V   = mean |τ − [Q̄ < V]|·(Q̄ − V)²
 * L_CQL = Σ_i mean −log softmax(Q_i)
 * L_LM  = mean −log π·e^(β(Q̄ − V))
 * L     = L_Q + L_V + cql_scale·L_CQL + awac_scale·L_LM
 * }</pre>
 *
 * <p>Choices where sources differ: targets, V_next and the weight in L_LM have no gradient, as in trlX; the exponent of
 * this weight is at most 80; V after the last token of a completion is 0.
 */
@SettingGroup("Objective: implicit language Q-learning")
public record Ilql(
        @Setting(value = "0.7", above = 0, below = 1, doc = "Expectile of Q that V learns; above 0.5, V leans"
                + " towards the better tokens.")
        double tau,
        @Setting(value = "0.99", min = 0, max = 1, doc = "Discount factor per token.")
        double gamma,
        @Setting(value = "0.1", min = 0, doc = "Weight of the CQL loss, which keeps Q low for tokens that are"
                + " not in the data.")
        double cqlScale,
        @Setting(value = "1", min = 0, doc = "Weight of the policy's cross-entropy loss.")
        double awacScale,
        @Setting(value = "0", min = 0, doc = "Higher values favour tokens with Q above V in the policy's loss; 0 ="
                + " equal weights.")
        double beta) implements Objective<IlqlInputs> {
    public Ilql { Checks.ranges(Ilql.class, tau, gamma, cqlScale, awacScale, beta).done(); }

    @Override public Tensor compute(IlqlInputs s) {
        Tensor perToken = valueLoss(s).add(likelihood(s).mul(awacScale));
        for (IlqlInputs.QHead head : s.critics()) {
            perToken = perToken.add(error(s, head)).add(head.crossEntropy().mul(cqlScale));
        }
        return s.tokenMean(perToken);
    }

    @Override public Metrics metrics(IlqlInputs s) {
        Metrics metrics = new Metrics().mean("losses/loss_v", valueLoss(s), s.weights())
                .mean("losses/loss_awac", likelihood(s), s.weights()).mean("values/mean", s.values(), s.weights());
        Tensor errors = s.values().mul(0);
        Tensor entropies = s.values().mul(0);
        for (IlqlInputs.QHead head : s.critics()) {
            errors = errors.add(error(s, head));
            entropies = entropies.add(head.crossEntropy());
        }
        return metrics.mean("losses/loss_q", errors, s.weights()).mean("losses/loss_cql", entropies, s.weights());
    }

    private Tensor error(IlqlInputs s, IlqlInputs.QHead head) {
        return head.values().sub(s.nextValues().detach().mul(gamma).add(s.rewards())).square();
    }

    private Tensor valueLoss(IlqlInputs s) {
        Tensor gap = s.targetQs().detach().sub(s.values());
        Tensor share = gap.lt(0).to(gap.dtype()).mul(1 - 2 * tau).add(tau);
        return gap.square().mul(share);
    }

    private Tensor likelihood(IlqlInputs s) {
        Tensor lead = s.targetQs().sub(s.values()).detach();
        return s.logProbs().mul(Logistic.boundedExp(lead.mul(beta))).neg();
    }
}
