package dev.hone.objective.preference;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import module java.base;
import dev.hone.objective.GoldenLosses;
import dev.hone.objective.Need;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.Fixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Loss, gradient by the logits and metrics of every case. */
@Tag("golden")
class PreferenceGoldenTest {
    static Stream<Arguments> cases() {
        return Stream.of("dpo", "cpo", "orpo")
                .flatMap(family -> GoldenLosses.cases(family).map(name -> arguments(family, name)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String family, String name) {
        JsonNode expected = GoldenLosses.json(family).get(name);
        PreferenceObjective objective = (PreferenceObjective) Objectives.find(family).orElseThrow()
                .make(GoldenLosses.settings(expected));
        boolean prompts = objective.needs().contains(Need.PROMPT_TOKENS);
        try (Fixture golden = GoldenLosses.open(family); Scope scope = Scope.open()) {
            Tensor logits = golden.get("logits").leaf();
            PairInputs inputs = GoldenLosses.pairs(GoldenLosses.Batch.of(golden, "", prompts), logits,
                    Optional.of("ref_logits").filter(golden::has).map(golden::get));
            Tensor loss = objective.compute(inputs);
            GoldenLosses.assertLoss(loss, expected);
            GoldenLosses.assertMetrics(objective.metrics(inputs), expected);
            loss.backward();
            GoldenLosses.assertGradient(logits, golden.get(name + ".grad_logits"));
        }
    }
}
