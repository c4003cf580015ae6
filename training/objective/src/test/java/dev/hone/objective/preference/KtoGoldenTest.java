package dev.hone.objective.preference;

import module java.base;
import dev.hone.objective.GoldenLosses;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.UnpairedInputs;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.Fixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Loss, gradient by the logits and metrics of every case. */
@Tag("golden")
class KtoGoldenTest {
    static Stream<String> cases() { return GoldenLosses.cases("kto"); }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = GoldenLosses.json("kto").get(name);
        Kto objective = (Kto) Objectives.find("kto").orElseThrow().make(GoldenLosses.settings(expected, "kl"));
        try (Fixture golden = GoldenLosses.open("kto"); Scope scope = Scope.open()) {
            Tensor logits = golden.get("logits").leaf();
            String reference = "kl_ref_logits." + expected.get("options").get("kl").asString();
            UnpairedInputs inputs = inputs(golden, logits, golden.get(reference));
            Tensor loss = objective.compute(inputs);
            GoldenLosses.assertLoss(loss, expected);
            GoldenLosses.assertMetrics(objective.metrics(inputs), expected);
            loss.backward();
            GoldenLosses.assertGradient(logits, golden.get(name + ".grad_logits"));
        }
    }

    private static UnpairedInputs inputs(Fixture golden, Tensor logits, Tensor mismatchedReference) {
        GoldenLosses.Batch batch = GoldenLosses.Batch.of(golden, "", false);
        GoldenLosses.Batch other = GoldenLosses.Batch.of(golden, "kl_", false);
        return new UnpairedInputs(
                GoldenLosses.completions(batch, logits, Optional.of(golden.get("ref_logits")), 0, batch.rows()),
                golden.get("label").to(DType.FLOAT32),
                Optional.of(
                        GoldenLosses.completions(other, golden.get("kl_logits"), Optional.of(mismatchedReference), 0,
                                other.rows())),
                Optional.empty(), RunningMeanStd.NONE, new LossDivisors(batch.rows(), 0));
    }
}
