package dev.hone.objective.policy;

import module java.base;
import dev.hone.objective.Given;
import dev.hone.objective.GoldenLosses;
import dev.hone.objective.GoldenRollouts;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.Fixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Loss, gradient with respect to the log-probs, and metrics for all forms, ratio levels, limits and masks, compared
 * with TRL.
 */
@Tag("golden")
class GrpoGoldenTest {
    static Stream<String> cases() { return GoldenLosses.cases("grpo"); }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = GoldenLosses.json("grpo").get(name);
        JsonNode options = expected.get("options");
        Map<String, Object> settings = GoldenLosses.settings(expected, "epsilon_low", "use_old_logps",
                "max_completion_length", "gradient_accumulation_steps");
        settings.put("epsilon", options.get("epsilon_low").asDouble());
        Grpo objective = (Grpo) Objectives.find("grpo").orElseThrow().make(settings);
        try (Fixture golden = GoldenLosses.open("grpo"); Scope scope = Scope.open()) {
            Tensor logProbs = golden.get("logps").leaf();
            GoldenRollouts table = GoldenRollouts.of(golden, "completion_mask", 1);
            Tensor old = options.get("use_old_logps").asBoolean() ? golden.get("old_logps") : logProbs.detach();
            LossDivisors totals = new LossDivisors(
                    table.count() * options.get("gradient_accumulation_steps").asDouble(), table.places().length);
            RolloutInputs inputs = Given.withEntropy(Given.rollouts(
                    table.completions(logProbs).withReference(table.read(golden.get("ref_logps"))), table.read(old),
                    table.spread(golden.get("advantages")), table.ones(), totals,
                    options.get("max_completion_length").asInt()), table.read(golden.get("entropies")));
            Tensor loss = objective.compute(inputs);
            GoldenLosses.assertLoss(loss, expected);
            GoldenLosses.assertMetrics(objective.metrics(inputs), expected);
            loss.backward();
            GoldenLosses.assertGradient(logProbs, golden.get(name + ".grad_logps"));
        }
    }
}
