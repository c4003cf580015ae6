package dev.hone.tensor.autograd;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ParameterTest {
    /** Both add a token's rows up in float32 and round once. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 40})
    void rowsMergedOnTheDeviceAreThoseMergedOnTheHost(int count) {
        try (Scope scope = Scope.open()) {
            Tensor gradient = RandomKey.of(1).normal(1, DType.BFLOAT16, Device.CPU, 9, 4);
            Tensor rows = RandomKey.of(2).normal(1, DType.BFLOAT16, Device.CPU, count, 4);
            Tensor ids = Tensors.indices(IntStream.range(0, count).map(i -> i * i % 7).toArray());
            Tensor there = gradient.copy();
            Parameter.mergeRows(gradient, ids, rows);
            Parameter.mergeRowsThere(there, ids, rows);
            Tensor difference = there.sub(gradient).to(DType.FLOAT32).abs();
            assertThat(difference.sub(gradient.to(DType.FLOAT32).abs().mul(1 / 128.0)).max().item())
                    .isLessThanOrEqualTo(1e-5);
        }
    }
}
