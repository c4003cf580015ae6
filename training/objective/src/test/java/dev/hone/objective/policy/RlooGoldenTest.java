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

/** Loss, gradient by the log-probs and metrics of every case. */
@Tag("golden")
class RlooGoldenTest {
    static Stream<String> cases() { return GoldenLosses.cases("rloo"); }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = GoldenLosses.json("rloo").get(name);
        Map<String, Object> settings = GoldenLosses.settings(expected, "epsilon_low");
        settings.put("epsilon", expected.get("options").get("epsilon_low").asDouble());
        Rloo objective = (Rloo) Objectives.find("rloo").orElseThrow().make(settings);
        try (Fixture golden = GoldenLosses.open("rloo"); Scope scope = Scope.open()) {
            Tensor logProbs = golden.get("logps").leaf();
            GoldenRollouts table = GoldenRollouts.of(golden, "completion_mask", 1);
            RolloutInputs inputs = Given.rollouts(table.completions(logProbs),
                    table.first(golden.get("old_logps")), // sums are given: only they are read
                    table.spread(golden.get("advantages")), table.ones(),
                    new LossDivisors(table.count(), table.places().length), table.width());
            Tensor loss = objective.compute(inputs);
            GoldenLosses.assertLoss(loss, expected);
            GoldenLosses.assertMetrics(objective.metrics(inputs), expected);
            loss.backward();
            GoldenLosses.assertGradient(logProbs, golden.get(name + ".grad_logps"));
        }
    }
}
