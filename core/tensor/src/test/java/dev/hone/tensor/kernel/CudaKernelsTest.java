package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import org.bytedeco.pytorch.Dispatcher;
import org.bytedeco.pytorch.FunctionSchema;
import org.bytedeco.pytorch.IntOptional;
import org.junit.jupiter.api.Test;

/** As much of the fused ops as can be seen without a CUDA device. */
class CudaKernelsTest {
    private static final Kernels FAST = Kernels.with(Device.CPU, Set.of(FastPath.values()));

    @Test
    void aNormWithAWiderWeightComputesInTheWiderType() {
        try (Scope scope = Scope.open()) {
            Tensor x = RandomKey.of(1).normal(3, DType.BFLOAT16, Device.CPU, 5, 24);
            Tensor weight = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, 24);
            Tensor expected = FAST.rmsNorm(x.to(DType.FLOAT32), weight, 1e-5).value().to(DType.BFLOAT16);
            Tensor found = FAST.rmsNorm(x, weight, 1e-5).value();
            assertThat(found.dtype()).isEqualTo(DType.BFLOAT16);
            assertThat(found.toFloats()).containsExactly(expected.toFloats());
        }
    }

    @Test
    void onlyTheWantedStatisticsAreComputed() {
        try (Scope scope = Scope.open()) {
            Tensor scores = RandomKey.of(1).normal(3, DType.FLOAT32, Device.CPU, 3, 24);
            Tensor targets = Tensors.indices(new int[]{0, 7, 23});
            FusedCrossEntropy.Statistics all = Kernels.of(Device.CPU).statistics(scores, targets);
            FusedCrossEntropy.Statistics some = FAST.statistics(scores, targets, Set.of(TokenStatistic.ENTROPY));
            near(some.logProbs(), all.logProbs());
            near(some.entropy(), all.entropy());
            assertThat(some.collisions().toFloats()).containsOnly(Float.NaN);
            assertThat(some.correct().toFloats()).containsOnly(Float.NaN);
            near(FAST.statistics(scores, targets, TokenStatistic.ALL).collisions(), all.collisions());
        }
    }

    @Test
    void theFusedNormIsThatOfPlainOps() {
        try (Scope scope = Scope.open()) {
            Tensor x = RandomKey.of(1).normal(3, DType.FLOAT32, Device.CPU, 5, 24);
            Tensor weight = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, 24);
            Kernels.Result fused = FAST.rmsNorm(x, weight, 1e-5);
            Kernels.Result plain = new ReferenceKernels(Device.CPU).rmsNorm(x, weight, 1e-5);
            near(fused.value(), plain.value());
            List<Tensor> gradients = fused.gradient().apply(x);
            List<Tensor> expected = plain.gradient().apply(x);
            near(gradients.get(0), expected.get(0));
            near(gradients.get(1), expected.get(1));
        }
    }

    private static void near(Tensor found, Tensor expected) {
        assertThat(found.shape()).isEqualTo(expected.shape());
        assertThat(found.sub(expected).abs().max().item()).isLessThan(2e-5);
    }

    @Test
    void flashAttentionTakesItsArgumentsInTheOrderInWhichTheyAreGiven() {
        Engine.start();
        List<String> order = List.of("query", "key", "value", "cum_seq_q", "cum_seq_k", "max_q", "max_k", "dropout_p",
                "is_causal", "return_debug_mask", "scale", "window_size_left", "window_size_right", "seqused_k",
                "alibi_slopes");
        FunctionSchema schema = Dispatcher.singleton().findSchemaOrThrow("aten::_flash_attention_forward", "").schema();
        for (int i = 0; i < order.size(); i++) {
            try (IntOptional place = schema.argumentIndexWithName(order.get(i))) {
                assertThat(place.get()).as(order.get(i)).isEqualTo(i);
            }
        }
    }
}
