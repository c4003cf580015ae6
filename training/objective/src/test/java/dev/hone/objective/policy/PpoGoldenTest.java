package dev.hone.objective.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.objective.Given;
import dev.hone.objective.Estimate;
import dev.hone.objective.GoldenLosses;
import dev.hone.objective.GoldenRollouts;
import dev.hone.objective.KlEstimator;
import dev.hone.objective.Metrics;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.advantage.Experience;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.Statistics;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.Fixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Shaped rewards, advantages, loss, gradients and metrics, compared with TRL. In TRL the score is one position after
 * the last token, which also has a value; rewards, policy loss and value loss are therefore computed on separate
 * positions here.
 */
@Tag("golden")
class PpoGoldenTest {
    static Stream<String> cases() { return GoldenLosses.cases("ppo").filter(name -> name.startsWith("ppo")); }

    static Stream<String> estimates() { return GoldenLosses.cases("ppo").filter(name -> name.startsWith("gae")); }

    @ParameterizedTest
    @MethodSource("estimates")
    void rewardsAndAdvantages(String name) {
        JsonNode options = GoldenLosses.json("ppo").get(name).get("options");
        boolean whiten = options.get("whiten_rewards").asBoolean();
        KlEstimator estimator = options.get("kl_estimator").asString().equals("k1") ? KlEstimator.K1 : KlEstimator.K3;
        Gae gae = new Gae(options.get("gamma").asDouble(), options.get("lam").asDouble(), false, false, false);
        RewardShaping shaping = ConfigReader.record(RewardShaping.class, Map.of());
        try (Fixture golden = GoldenLosses.open("ppo"); Scope scope = Scope.open()) {
            int[] lengths = lengths(golden, "padding_mask");
            int[] places = lengths(golden, "padding_mask_p1");
            double[][] rewards = new double[lengths.length][];
            for (int i = 0; i < rewards.length; i++) {
                double[] policy = row(golden.get("logps"), i, lengths[i]);
                double[] reference = row(golden.get("ref_logps"), i, lengths[i]);
                double[] kl = IntStream.range(0, policy.length)
                        .mapToDouble(t -> estimator.of(policy[t] - reference[t], 0)).toArray();
                assertNear(kl, row(golden.get(name + ".kl"), i, lengths[i]));
                rewards[i] = Arrays.copyOf(shaping.rewards(0, options.get("kl_coef").asDouble(), kl), places[i]);
                rewards[i][places[i] - 1] += golden.get("scores").toDoubles()[i];
            }
            rewards = whiten ? Statistics.whitened(rewards, false) : rewards;
            double[][] values = new double[lengths.length][];
            for (int i = 0; i < values.length; i++) {
                assertNear(rewards[i], row(golden.get(name + ".rewards"), i, places[i]));
                values[i] = row(golden.get("values"), i, places[i]);
            }
            Estimate estimate = gae.of(new Experience(new int[lengths.length], rewards, values));
            double[][] ofTokens = new double[lengths.length][];
            for (int i = 0; i < lengths.length; i++) {
                assertNear(estimate.returns()[i], row(golden.get(name + ".returns"), i, places[i]));
                assertNear(estimate.advantages()[i], row(golden.get(name + ".advantages_raw"), i, places[i]));
                ofTokens[i] = Arrays.copyOf(estimate.advantages()[i], lengths[i]);
            }
            double[][] white = Statistics.whitened(ofTokens, true);
            for (int i = 0; i < lengths.length; i++) {
                assertNear(white[i], row(golden.get(name + ".advantages"), i, lengths[i]));
            }
        }
    }

    @Test
    void whitening() {
        try (Fixture golden = GoldenLosses.open("ppo"); Scope scope = Scope.open()) {
            int[] lengths = lengths(golden, "padding_mask");
            double[][] values = rows(golden, "whiten.values", lengths);
            double[][] shifted = rows(golden, "whiten.shifted", lengths);
            double[][] kept = rows(golden, "whiten.not_shifted", lengths);
            for (int i = 0; i < lengths.length; i++) {
                assertNear(Statistics.whitened(values, true)[i], shifted[i]);
                assertNear(Statistics.whitened(values, false)[i], kept[i]);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = GoldenLosses.json("ppo").get(name);
        Ppo objective = (Ppo) Objectives.find("ppo").orElseThrow().make(GoldenLosses.settings(expected, "advantages"));
        String estimate = expected.get("options").get("advantages").asString();
        try (Fixture golden = GoldenLosses.open("ppo"); Scope scope = Scope.open()) {
            Tensor logProbs = golden.get("new_logps").leaf();
            Tensor values = golden.get("new_values").leaf();
            GoldenRollouts tokens = GoldenRollouts.of(golden, "padding_mask", 0);
            GoldenRollouts places = GoldenRollouts.of(golden, "padding_mask_p1", 0);
            Tensor ratio = tokens.read(golden.get("logps"));
            RolloutInputs policy = Given.withCritic(
                    inputs(tokens, logProbs, ratio,
                            tokens.read(golden.get(estimate + ".advantages").to(ratio.dtype()))),
                    tokens.zeros(), tokens.zeros(), tokens.zeros());
            RolloutInputs critic = Given.withCritic(
                    inputs(places, golden.get("logps"), places.read(golden.get("logps")), places.zeros()),
                    places.read(values), places.read(golden.get("values")),
                    places.read(golden.get(estimate + ".returns").to(ratio.dtype())));
            Tensor loss = objective.compute(policy).add(objective.compute(critic));
            GoldenLosses.assertLoss(loss, expected);
            assertThat(policy.withApproximateKl(objective.metrics(policy)).read().totals()).as("a run counts it once")
                    .containsAllEntriesOf(policy.withApproximateKl(new Metrics()).read().totals());
            loss.backward();
            GoldenLosses.assertGradient(logProbs, golden.get(name + ".grad_new_logps"));
            GoldenLosses.assertGradient(values, golden.get(name + ".grad_new_values"));
            assertReported(objective.metrics(policy).read().reported(), objective.metrics(critic).read().reported(),
                    expected.get("metrics"), tokens.places().length / (double) golden.get("padding_mask").count());
        }
    }

    /** @param share of the table that is no padding */
    private static void assertReported(Map<String, Double> policy, Map<String, Double> critic, JsonNode expected,
            double share) {
        assertThat(policy.get("loss/policy_avg")).isCloseTo(expected.get("policy_loss").asDouble(), within(1e-6));
        assertThat(policy.get("policy/clipfrac_avg")).isCloseTo(expected.get("policy_clipfrac").asDouble(),
                within(1e-6));
        // the golden ones are means over the padded table, where padding has a ratio of 1
        assertThat(policy.get("policy/approxkl_avg") * share).isCloseTo(expected.get("approxkl").asDouble(),
                within(1e-6));
        assertThat(policy.get("val/ratio") * share + 1 - share).isCloseTo(expected.get("ratio_mean").asDouble(),
                within(1e-6));
        assertThat(critic.get("loss/value_avg")).isCloseTo(expected.get("value_loss").asDouble(), within(1e-6));
        assertThat(critic.get("val/clipfrac_avg")).isCloseTo(expected.get("value_clipfrac").asDouble(), within(1e-6));
    }

    private static RolloutInputs inputs(GoldenRollouts table, Tensor logProbs, Tensor old, Tensor advantages) {
        return Given.rollouts(table.completions(logProbs), old, advantages, table.ones(),
                new LossDivisors(table.count(), table.places().length), table.width());
    }

    private static int[] lengths(Fixture golden, String mask) {
        int[] padded = golden.ints(mask);
        int width = (int) golden.get(mask).size(1);
        return IntStream.range(0, padded.length / width).map(
                i -> (int) IntStream.range(0, width).filter(t -> padded[i * width + t] == 0).count()).toArray();
    }

    private static double[][] rows(Fixture golden, String name, int[] lengths) {
        return IntStream.range(0, lengths.length).mapToObj(i -> row(golden.get(name), i, lengths[i]))
                .toArray(double[][]::new);
    }

    private static double[] row(Tensor table, int row, int length) {
        int from = row * (int) table.size(1);
        return Arrays.copyOfRange(table.toDoubles(), from, from + length);
    }

    private static void assertNear(double[] found, double[] expected) {
        assertThat(found).containsExactly(expected, within(2e-6));
    }
}
