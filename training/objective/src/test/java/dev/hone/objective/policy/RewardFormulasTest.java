package dev.hone.objective.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Estimate;
import dev.hone.objective.Given;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage;
import dev.hone.objective.advantage.Experience;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;

/** Formulas without golden values from a library, calculated by hand from their papers. */
class RewardFormulasTest {
    /** Two answers of one token and one of two, to one prompt. */
    private static RolloutInputs answers(Tensor logProbs, double[] old, double... advantages) {
        Tensor rows = Tensors.of(new long[]{0, 1, 2, 2});
        return Given.rollouts(Given.completions(logProbs, rows, 3), Tensors.of(old),
                Tensors.of(advantages).indexSelect(0, rows), Tensors.of(new double[]{1, 1, 1, 1}),
                new LossDivisors(3, 4), 8);
    }

    @SuppressWarnings("unchecked")
    private static Objective<RolloutInputs> grpo(Map<String, Object> settings) {
        return (Objective<RolloutInputs>) Objectives.find("grpo").orElseThrow().make(settings);
    }

    /** Where the ratio is 1 + ε the gradient is 0, and beyond it leads back (arXiv 2401.16025). */
    @Test
    void simplePolicyOptimisationStopsAtTheBound() {
        double[] old = {-1, -1, -1, -1};
        for (double advantage : new double[]{2, -0.5}) {
            for (double ratio : new double[]{1, 1.3, 1.5}) {
                double moved = advantage > 0 ? ratio : 2 - ratio;
                try (Scope scope = Scope.open()) {
                    Tensor leaf = Tensors.of(new double[]{-1 + Math.log(moved), -1, -1, -1}).leaf();
                    Tensor loss = grpo(Map.of("loss_type", "spo", "epsilon", 0.3))
                            .compute(answers(leaf, old, advantage, 0, 0));
                    assertThat(loss.item()).isCloseTo((-moved * advantage
                            + Math.abs(advantage) * (moved - 1) * (moved - 1) / 0.6) / 4, within(1e-12));
                    loss.backward();
                    double up = -leaf.grad().toDoubles()[0] * Math.signum(advantage);
                    assertThat(up).isCloseTo(Math.abs(advantage) * moved * (1 - Math.abs(moved - 1) / 0.3) / 4,
                            within(1e-12));
                }
            }
        }
    }

    /** A + min(α·H, |A|/κ) (arXiv 2506.14758, eq. 5). */
    @Test
    void hesitationAddsToAdvantages() {
        try (Scope scope = Scope.open()) {
            double[] old = {-1, -1, -1, -1};
            RolloutInputs given = Given.withEntropy(answers(Tensors.of(old), old, 1, -2, 0),
                    Tensors.of(new double[]{0.5, 5, 3, 3}));
            double loss = grpo(Map.of("entropy_advantage_alpha", 0.4, "entropy_advantage_kappa", 2.0)).compute(given)
                    .item();
            assertThat(loss).isCloseTo(-((1 + 0.2) + (-2 + 1) + 0 + 0) / 4, within(1e-12));
        }
    }

    /** The target of arXiv 2604.06159, and no gradient once the policy is there. */
    @Test
    void targetPolicyOptimisationLeadsToItsTarget() {
        try (Scope scope = Scope.open()) {
            double[] old = {-1, -2, -0.5, -1.5};
            double[] scores = {-1 + 1.2 / 0.5, -2 - 0.4 / 0.5, -1 - 0.8 / 0.5};
            double all = Arrays.stream(scores).map(Math::exp).sum();
            double expected = 0;
            double[] policyLogProbs = {-1.1, -1.9, -1};
            double sum = Arrays.stream(policyLogProbs).map(Math::exp).sum();
            for (int i = 0; i < 3; i++) { expected -= Math.exp(scores[i]) / all * (policyLogProbs[i] - Math.log(sum)); }
            TargetPo objective = new TargetPo(0.5);
            assertThat(
                    objective.compute(answers(Tensors.of(new double[]{-1.1, -1.9, -0.7, -1.3}), old, 1.2, -0.4, -0.8))
                            .item())
                    .isCloseTo(expected, within(1e-12));
            Tensor there = Tensors.of(new double[]{scores[0] - 5, scores[1] - 5, scores[2] - 4, scores[2] - 6}).leaf();
            objective.compute(answers(there, old, 1.2, -0.4, -0.8)).backward();
            assertThat(there.grad().abs().max().item()).isLessThan(1e-12);
        }
    }

    /** Eq. 6 of arXiv 2509.15207 is 0 where each answer is as probable as it deserves. */
    @Test
    void flowBalanceIsAchieved() {
        try (Scope scope = Scope.open()) {
            double[] reference = {-1, -2, -0.5, -1.5};
            double[] earned = {1, -1, 0};
            double partition = 0.7;
            double[] policy = {reference[0] + 2 - partition, reference[1] - 2 - partition, reference[2] - partition,
                    reference[3] - partition};
            FlowRl objective = new FlowRl(2, 0.2);
            assertThat(objective.compute(flow(policy, reference, partition, earned)).item()).isCloseTo(0,
                    within(1e-12));
            policy[0] += 0.1;
            assertThat(objective.compute(flow(policy, reference, partition, earned)).item())
                    .isCloseTo(0.01 * Math.exp(0.1) / 3, within(1e-12));
        }
    }

    private static RolloutInputs flow(double[] policy, double[] reference, double partition, double[] earned) {
        double[] old = policy.clone();
        old[0] = reference[0] + 2 - partition;
        RolloutInputs plain = answers(Tensors.of(policy), old, earned);
        CompletionInputs beside = plain.completions().withReference(Tensors.of(reference));
        RolloutInputs tied = new RolloutInputs(beside, plain.behaviour(), plain.advantages(), plain.weights(),
                Optional.empty(), List.of(), plain.totals(), plain.limit(), List.of(beside.count()), Optional.empty());
        Tensor values = Tensors.of(new double[]{partition, partition, partition, 99}); // the first token's alone counts
        return Given.withCritic(tied, values, values, values);
    }

    /** V* between the mean and the best reward, and the regression on what is earned above it (arXiv 2505.20686). */
    @Test
    void optimalAdvantagesAreRegressedOn() {
        Advantage.OptimalValue method = new Advantage.OptimalValue(4, 0.5, true, Optional.empty());
        double value = method.value(0, 1, 0, 0).orElseThrow();
        assertThat(value).isCloseTo(0.5 * Math.log((Math.exp(2) + 3) / 4), within(1e-12));
        assertThat(method.value(0, 0, 0, 0)).isEmpty();
        assertThat(method.value()).isEmpty();
        assertThat(new Advantage.OptimalValue(2, 1e-3, true, Optional.empty()).value(2, -3).orElseThrow())
                .isCloseTo(2 + 1e-3 * Math.log(0.5), within(1e-12));
        assertThat(new Advantage.OptimalValue(2, 1e5, false, Optional.empty()).value(0, 0).orElseThrow()).isZero();
        Estimate estimate = method.of(new Experience(new int[]{0, 1}, new double[][]{{0, 1}, {0}},
                new double[][]{{value, value}, {0.25}}));
        assertThat(estimate.advantages()[0]).containsExactly(new double[]{1 - value, 1 - value}, within(1e-12));
        assertThat(estimate.advantages()[1]).containsExactly(new double[]{-0.25}, within(1e-12));
        assertThat(estimate.metrics().reported().get("v_star")).isCloseTo((value + 0.25) / 2, within(1e-12));
        try (Scope scope = Scope.open()) {
            double[] reference = {-1, -2, -0.5, -1.5};
            double[] policy = {-1 + 0.6 / 0.1, -2, -0.5 - 0.3 / 0.1, -1.5 + 0.1 / 0.1};
            RolloutInputs plain = answers(Tensors.of(policy), policy, 0.6, 0.1, -0.2);
            RolloutInputs given = new RolloutInputs(plain.completions().withReference(Tensors.of(reference)),
                    plain.behaviour(), plain.advantages(), plain.weights(), Optional.empty(), List.of(), plain.totals(),
                    plain.limit(), List.of(plain.completions().withReference(Tensors.of(reference)).count()),
                    Optional.empty());
            // the first and the third are as probable as they should be, the second is off by 0.1
            assertThat(new A2po(0.1).compute(given).item()).isCloseTo(0.01 / 3, within(1e-12));
        }
    }
}
