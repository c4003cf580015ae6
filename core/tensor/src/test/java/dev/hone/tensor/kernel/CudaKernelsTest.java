package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import org.bytedeco.pytorch.Dispatcher;
import org.bytedeco.pytorch.FunctionSchema;
import org.bytedeco.pytorch.IntOptional;
import org.junit.jupiter.api.Test;

/** As much of the fused ops as can be seen without a CUDA device. */
class CudaKernelsTest {
    @Test
    void aDeviceWithoutFlashAttentionHasAReason() {
        assumeTrue(Engine.cudaDevices() == 0, "a GPU is here");
        assertThat(CudaKernels.flashFailure(Device.cuda(0))).hasValueSatisfying(reason -> assertThat(reason)
                .isNotBlank());
    }

    @Test
    void theFusedNormIsThatOfPlainOps() {
        try (Scope scope = Scope.open()) {
            Tensor x = RandomKey.of(1).normal(3, DType.FLOAT32, Device.CPU, 5, 24);
            Tensor weight = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, 24);
            Kernels.Result fused = new CudaKernels(Device.CPU).rmsNorm(x, weight, 1e-5);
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
