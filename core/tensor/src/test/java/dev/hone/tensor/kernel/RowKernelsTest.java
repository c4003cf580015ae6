package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ops of this processor's kernels beside libtorch's, for few rows, many rows, and a width that fills no vector. */
class RowKernelsTest {
    private static final Kernels FAST = Kernels.of(Device.CPU);
    private static final Kernels PLAIN = new ReferenceKernels(Device.CPU);

    private static Tensor normal(long seed, long... shape) {
        return RandomKey.of(seed).normal(3, DType.FLOAT32, Device.CPU, shape);
    }

    private static double error(Tensor found, Tensor expected) {
        return found.sub(expected).abs().div(expected.abs().add(1)).max().item();
    }

    @ParameterizedTest
    @CsvSource({"1, 32", "15, 1536", "300, 96", "5, 22"})
    void opsEqualThoseOfLibtorch(long rows, long width) {
        try (Scope scope = Scope.open()) {
            Tensor x = normal(1, rows, width);
            Tensor weight = normal(2, width);
            Tensor bias = normal(3, width);
            for (Function<Kernels, Tensor> op : List.<Function<Kernels, Tensor>>of(kernels -> kernels.gelu(x),
                    kernels -> kernels.gelu(x.mul(40)), kernels -> kernels.swiglu(x).value(),
                    kernels -> kernels.swiglu(x.mul(40)).value(), kernels -> kernels.add(x, normal(4, rows, width)),
                    kernels -> kernels.swiglu(x).gradient().apply(normal(5, rows, width / 2)).getFirst(),
                    kernels -> kernels.rmsNorm(x, weight, 1e-6).value(),
                    kernels -> kernels.rmsNorm(x, weight, 1e-6).gradient().apply(normal(5, rows, width)).getFirst())) {
                assertThat(error(op.apply(FAST), op.apply(PLAIN))).isLessThan(3e-6);
            }
            Tensor shifted = x.copy();
            FAST.addBias(shifted, bias);
            assertThat(error(shifted, x.add(bias))).isZero();
            for (List<Tensor> inputs : List.of(List.of(x, weight), List.of(x.add(5), weight, bias))) {
                Kernels.Result found = FAST.layerNorm(inputs, 1e-5);
                Kernels.Result exact = PLAIN.layerNorm(inputs.stream().map(each -> each.to(DType.FLOAT64)).toList(),
                        1e-5);
                assertThat(error(found.value(), exact.value())).isLessThan(3e-6);
                Tensor gradient = normal(5, rows, width);
                assertThat(found.gradient().apply(gradient)).zipSatisfy(
                        exact.gradient().apply(gradient.to(DType.FLOAT64)),
                        (one, other) -> assertThat(error(one, other)).isLessThan(3e-6 * Math.sqrt(rows)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 32, 1", "15, 1536, 1", "300, 96, 40"})
    void narrowSwigluRoundsOnlyItsResults(long rows, long width, double factor) {
        try (Scope scope = Scope.open()) {
            Tensor x = normal(1, rows, width).mul(factor).to(DType.BFLOAT16);
            Tensor gradient = normal(2, width / 2, rows).to(DType.BFLOAT16).t();
            Kernels.Result found = FAST.swiglu(x);
            Kernels.Result exact = PLAIN.swiglu(x.to(DType.FLOAT32));
            assertThat(found.value().dtype()).isEqualTo(DType.BFLOAT16);
            assertThat(error(found.value(), exact.value())).isLessThan(1.0 / 256);
            assertThat(error(found.gradient().apply(gradient).getFirst(),
                    exact.gradient().apply(gradient.to(DType.FLOAT32)).getFirst())).isLessThan(1.0 / 256);
        }
    }

    @Test
    void libtorchStillDifferentiatesItsLeaves() {
        try (Scope scope = Scope.open()) {
            Tensor x = Tensors.zeros(DType.FLOAT32, 2, 32).leaf();
            FAST.add(FAST.gelu(x), x).sum().backward();
            assertThat(x.grad().toFloats()).containsOnly(1.5f);
        }
    }

    @Test
    void meansLeaveOutThePaddingAndAgreeWithThePlainOps() {
        try (Scope scope = Scope.open()) {
            assertThat(FAST.means(Tensors.of(new float[]{1, 2, 3, 4, 5, 8, 9, 9}, 4, 2), new int[]{0, 1, 3}).value()
                    .toFloats())
                    .containsExactly(1, 2, 4, 6);
            int[] starts = IntStream.rangeClosed(0, 40).map(n -> n * (n + 1) / 2).toArray();
            for (DType type : List.of(DType.FLOAT32, DType.BFLOAT16)) {
                Tensor x = normal(1, 832, 384).to(type);
                Tensor means = FAST.means(x, starts).value();
                assertThat(means.dtype()).isEqualTo(DType.FLOAT32);
                assertThat(error(means, PLAIN.means(x, starts).value())).isLessThan(1e-6);
            }
        }
    }

    @Test
    void aTensorForgetsItsLayoutWhenItsMemoryIsReplaced() {
        try (Scope scope = Scope.open()) {
            Tensor x = Tensors.empty(DType.FLOAT32, Device.CPU, 4, 32);
            x.shard((place, _, _, _) -> place.fill(2));
            x.unshard();
            assertThat(FAST.add(x, x).toFloats()).hasSize(128).containsOnly(4f);
        }
    }
}
