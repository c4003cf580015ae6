package dev.hone.train.online.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Metrics;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two completions of two tokens, and a token that is left out. */
class ImportanceWeightsTest {
    private static final double E = Math.E;
    private static final float[] SAMPLER = {-2, -1, -3, -1, -9};
    private static final float[] POLICY = {-1, -1.5f, -4, -1, -1};

    private static ImportanceWeights.Sampled sampled(Tensor logProbs) {
        CompletionInputs tokens = new CompletionInputs(logProbs, Optional.empty(),
                Tensors.of(new float[]{1, 1, 1, 1, 1}),
                Tensors.indices(new int[]{0, 0, 1, 1, 1}), 2, Optional.empty());
        return new ImportanceWeights.Sampled(tokens, Tensors.of(POLICY), Tensors.of(SAMPLER),
                Tensors.of(new float[]{1, 1, 1, 1, 0}));
    }

    /** The ratios of tokens are e, e^−½, e^−1 and 1, those of the sequences e^½ and e^−1. */
    @ParameterizedTest
    @CsvSource({"TOKEN_TRUNCATE, 3, 2.7183, 0.6065, 0.3679, 1", "TOKEN_TRUNCATE, 2, 2, 0.6065, 0.3679, 1",
            "TOKEN_MASK, 2, 0, 0.6065, 0.3679, 1", "SEQUENCE_TRUNCATE, 3, 1.6487, 1.6487, 0.3679, 0.3679",
            "SEQUENCE_TRUNCATE, 1.5, 1.5, 1.5, 0.3679, 0.3679", "SEQUENCE_MASK, 1.5, 0, 0, 0.3679, 0.3679",
            "NONE, 2, 1, 1, 1, 1"})
    void limitsRatiosOfTokensOrSequences(Correction mode, double most, float first, float second, float third,
            float fourth) {
        try (Scope scope = Scope.open()) {
            float[] weights = new ImportanceWeights(mode, most).weights(sampled(Tensors.of(POLICY))).toFloats();
            assertThat(Arrays.copyOf(weights, 4)).containsExactly(new float[]{first, second, third, fourth},
                    within(1e-4f));
        }
    }

    @Test
    void lossesKeepTheirValueAndGetWeightedGradients() {
        try (Scope scope = Scope.open()) {
            Tensor logProbs = Tensors.of(POLICY).leaf();
            Tensor seen = new ImportanceWeights(Correction.TOKEN_TRUNCATE, 2).apply(sampled(logProbs)).logProbs();
            assertThat(seen.detach().toFloats()).isEqualTo(POLICY);
            seen.square().sum().backward(); // 2·log π
            assertThat(logProbs.gradOrZeros().toFloats()).containsExactly(new float[]{-2 * 2,
                    (float) (-3 * Math.exp(-0.5)), (float) (-8 / E), -2, -2}, within(1e-4f));
        }
    }

    @Test
    void metricsCountTrainedTokens() {
        try (Scope scope = Scope.open()) {
            Metrics metrics = new Metrics();
            new ImportanceWeights(Correction.TOKEN_TRUNCATE, 2).report(metrics, sampled(Tensors.of(POLICY)));
            Map<String, Double> found = metrics.read().reported();
            assertThat(found.get("sampling/importance_sampling_ratio/mean"))
                    .isCloseTo((2 + Math.exp(-0.5) + 1 / E + 1) / 4, within(1e-5));
            assertThat(found.get("sampling/importance_sampling_ratio/max")).isEqualTo(2);
            assertThat(found.get("sampling/frac_modified_importance_sampling_ratio")).isEqualTo(0.25);
        }
    }
}
