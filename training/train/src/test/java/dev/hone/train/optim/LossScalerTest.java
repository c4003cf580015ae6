package dev.hone.train.optim;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import org.junit.jupiter.api.Test;

class LossScalerTest {
    private static LossScaler scaler(DType dtype) {
        try (Scope scope = Scope.open(); Parameter weight = new Parameter("weight", Tensors.zeros(dtype, 1))) {
            return new LossScaler(List.of(weight));
        }
    }

    @Test
    void theScaleFallsToOneAndGrowsAgainAfterAResume() {
        LossScaler scaler = scaler(DType.FLOAT16);
        for (int i = 0; i < 12; i++) { assertThat(scaler.lower()).isTrue(); }
        assertThat(scaler.lower()).isFalse();
        for (int i = 1; i < LossScaler.GROWTH_STEPS; i++) { scaler.stepped(); }
        LossScaler resumed = scaler(DType.FLOAT16);
        resumed.loadStateDict(scaler.stateDict());
        assertThat(resumed.scale()).isEqualTo(1);
        resumed.stepped();
        assertThat(resumed.scale()).isEqualTo(2);
    }

    @Test
    void otherTypesAreNeverScaled() {
        LossScaler scaler = scaler(DType.BFLOAT16);
        scaler.loadStateDict(scaler(DType.FLOAT16).stateDict());
        for (int i = 0; i < LossScaler.GROWTH_STEPS; i++) { scaler.stepped(); }
        assertThat(scaler.scale()).isEqualTo(1);
        assertThat(scaler.stateDict().values()).isEmpty();
    }
}
