package dev.hone.objective.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.objective.reward.RewardObjectives.ProcessReward;
import dev.hone.objective.reward.RewardObjectives.CostModel;
import dev.hone.objective.reward.RewardObjectives.BinnedReward;
import dev.hone.objective.reward.RewardObjectives.RegressionReward;
import dev.hone.objective.reward.RewardObjectives.RankedReward;
import dev.hone.objective.reward.RewardObjectives.TokenwiseReward;
import dev.hone.objective.reward.RewardObjectives.PairwiseReward;
import dev.hone.config.ConfigException;
import dev.hone.objective.ScoreInputs.ClassInputs;
import dev.hone.objective.ScoreInputs.CostInputs;
import dev.hone.objective.ScoreInputs.RankedInputs;
import dev.hone.objective.ScoreInputs.ScorePairInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.ScoreInputs.TargetInputs;
import dev.hone.objective.ScoreInputs.TokenScoreInputs;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;

/** Losses of reward models without golden values, calculated by hand. */
class RewardObjectivesTest {
    private static double soft(double gap) { return Math.log1p(Math.exp(-gap)); }

    private static Tensor of(double... values) { return Tensors.of(values); }

    @Test
    void aLongListCountsAsMuchAsAShortOne() {
        try (Scope scope = Scope.open()) {
            RankedInputs lists = new RankedInputs(of(3, 1, -1, 0.5, 2), List.of(3, 2), new LossDivisors(2, 0));
            double size = 0.5 * 0.1;
            double first = (soft(2) + size * 10 + soft(4) + size * 10 + soft(2) + size * 2) / 3;
            double second = soft(-1.5) + size * 4.25;
            assertThat(new RankedReward(0.1, 0).compute(lists).item())
                    .isCloseTo((first + second) / 2, within(1e-12));
            Map<String, Double> metrics = new RankedReward(0.1, 0).metrics(lists).read().reported();
            assertThat(metrics).containsEntry("accuracy", 0.5).containsEntry("min_reward", -1.0)
                    .containsEntry("max_reward", 3.0);
        }
    }

    @Test
    void costsAreTiedToSafety() {
        try (Scope scope = Scope.open()) {
            CostInputs pair = new CostInputs(of(-1), of(2), of(1), of(-1), new LossDivisors(1, 0));
            double expected = soft(3) + soft(1) + soft(2) + 0.01 * 0.5 * 5;
            assertThat(new CostModel(0.01).compute(pair).item()).isCloseTo(expected, within(1e-12));
            assertThat(new CostModel(0.01).metrics(pair).read().reported()).containsEntry("accuracy_sign", 1.0)
                    .containsEntry("accuracy", 1.0).containsEntry("margin", 3.0);
            CostInputs bothUnsafe = new CostInputs(of(-1), of(2), of(-1), of(-1), new LossDivisors(1, 0));
            assertThat(new CostModel(0).compute(bothUnsafe).item())
                    .isCloseTo(soft(3) + soft(-1) + soft(2), within(1e-12));
        }
    }

    @Test
    void aPairIsTheMeanOfItsPlaces() {
        try (Scope scope = Scope.open()) {
            TokenScoreInputs pairs = new TokenScoreInputs(of(1, 2, 0), of(0, 4, 1), Tensors.of(new long[]{0, 0, 1}),
                    2,
                    new LossDivisors(2, 0));
            assertThat(new TokenwiseReward(0).compute(pairs).item())
                    .isCloseTo(((soft(1) + soft(-2)) / 2 + soft(-1)) / 2, within(1e-12));
            assertThat(new TokenwiseReward(0).metrics(pairs).read().reported()).containsEntry("margin", -0.75);
        }
    }

    @Test
    void regularisersAndSmoothing() {
        try (Scope scope = Scope.open()) {
            ScorePairInputs pair = new ScorePairInputs(of(2), of(-0.5), Optional.of(of(1)), new LossDivisors(1, 0));
            double expected = 0.8 * soft(1.5) + 0.2 * soft(-1.5) + 0.3 * 1.5 * 1.5 + 0.1 * 0.5 * 4.25;
            assertThat(new PairwiseReward(0.3, 0.1, 0.2).compute(pair).item()).isCloseTo(expected,
                    within(1e-12));
        }
    }

    @Test
    void binsStepsAndTargets() {
        try (Scope scope = Scope.open()) {
            Tensor logits = of(0, Math.log(3), 0, 0).view(2, 2);
            ClassInputs classes = new ClassInputs(logits, Tensors.of(new long[]{1, 1}), new LossDivisors(2, 0));
            double plain = (Math.log(4.0 / 3) + Math.log(2)) / 2;
            assertThat(new ProcessReward().compute(classes).item()).isCloseTo(plain, within(1e-12));
            assertThat(new BinnedReward(2, 0).compute(classes).item()).isCloseTo(plain, within(1e-12));
            assertThat(BinnedReward.expected(logits).toDoubles()).containsExactly(0.75, 0.5);
            assertThatThrownBy(() -> new BinnedReward(5, 0).compute(classes)).hasMessageContaining("reward_bins");
            TargetInputs targets = new TargetInputs(of(1, 4), of(3, 1), new LossDivisors(2, 0));
            assertThat(new RegressionReward().compute(targets).item()).isEqualTo(6.5);
            assertThat(new RegressionReward().metrics(targets).read().reported())
                    .containsEntry("mean_absolute_error", 2.5);
        }
    }

    @Test
    void nonsenseIsRefused() {
        assertThatThrownBy(() -> new PairwiseReward(-1, Double.NaN, 0.7)).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("center_rewards_coefficient", "reward_l2", "label_smoothing");
        assertThatThrownBy(() -> new CostModel(-1)).hasMessageContaining("reward_l2");
        assertThatThrownBy(() -> new TokenwiseReward(-1)).hasMessageContaining("reward_l2");
        assertThatThrownBy(() -> new RankedReward(0, 1)).hasMessageContaining("label_smoothing");
        assertThatThrownBy(() -> new BinnedReward(1, 1)).hasMessageContainingAll("reward_bins", "label_smoothing");
        try (Scope scope = Scope.open()) {
            assertThatThrownBy(() -> new RankedInputs(of(1, 2), List.of(1, 1), new LossDivisors(2, 0)))
                    .hasMessageContaining("at least 2");
        }
    }
}
