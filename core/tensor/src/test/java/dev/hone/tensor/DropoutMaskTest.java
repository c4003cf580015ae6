package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DropoutMaskTest {
    @ParameterizedTest
    @CsvSource({"FLOAT32, 0.05", "BFLOAT16, 0.5"})
    void zerosDrawnByGapsAreIndependentAndRepeatable(DType dtype, double probability) {
        try (Scope scope = Scope.open()) {
            Tensor like = Tensors.zeros(dtype, 400, 500);
            RandomKey key = RandomKey.of(3);
            float[] mask = key.copy().dropout(probability, like).toFloats();
            assertThat(key.dropout(probability, like).toFloats()).isEqualTo(mask);
            assertThat(key.dropout(probability, like).toFloats()).isNotEqualTo(mask);
            assertThat(IntStream.range(0, mask.length).mapToObj(i -> mask[i]).distinct())
                    .containsOnly(0f, (float) (1 / (1 - probability)));
            double zeros = probability * mask.length;
            double pairs = probability * zeros;
            assertThat((double) IntStream.range(0, mask.length).filter(i -> mask[i] == 0).count())
                    .isCloseTo(zeros, within(4 * Math.sqrt(zeros)));
            assertThat((double) IntStream.range(1, mask.length).filter(i -> mask[i] + mask[i - 1] == 0).count())
                    .isCloseTo(pairs, within(4 * Math.sqrt(pairs)));
        }
    }
}
