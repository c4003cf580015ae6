package dev.hone.nullgpu;

import static dev.hone.nullgpu.ComputingDevice.withFault;
import static dev.hone.nullgpu.NullDevice.GPU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.GpuCheck;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The self-check and golden decoders on the computing device. */
@Tag(ComputingDevice.TAG)
@ExtendWith(NullDevice.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ComputedModelsTest {
    /** Runs first, so that the other tests use its stored result. */
    @Test
    @Order(1)
    void theSelfCheckRefusesAFaultAndOtherwiseKeepsEveryFastPath() {
        assertThatThrownBy(() -> withFault("aten::mm 1.01", () -> GpuCheck.repeat(GPU)))
                .hasMessageContaining("differs from the CPU's");
        assertThat(GpuCheck.repeat(GPU)).isEmpty();
    }

    /** The reference is float32 on the CPU, which the golden tests compare with transformers. */
    @ParameterizedTest
    @ValueSource(strings = {"llama", "qwen3", "mistral_sliding", "gemma3_text", "qwen3_moe", "gpt2"})
    void aGoldenDecoderInBf16IsAsExactAsOnTheCpu(String name) throws Exception {
        try (Scope scope = Scope.open()) {
            List<Tensor> exact = results(name, DType.FLOAT32, Device.CPU);
            double limit = 2 * error(results(name, DType.BFLOAT16, Device.CPU), exact);
            assertThat(error(results(name, DType.BFLOAT16, GPU), exact)).isLessThan(limit);
            assertThat(error(withFault("aten::mm 1.2", () -> results(name, DType.BFLOAT16, GPU)), exact))
                    .isGreaterThan(limit);
        }
    }

    /** The gradient of all weights, and the logits of a prefill and of decode steps. */
    private static List<Tensor> results(String name, DType dtype, Device device) {
        try (Decoder model = Decoder.load(Golden.path("models", name), dtype, device);
                DecodeCache cache = model.cache(2, 24)) {
            int[] tokens = new Random(1).ints(40, 0, model.vocabulary()).toArray();
            float[] weights = new float[tokens.length];
            Arrays.fill(weights, 1);
            TokenBatch rows = TokenBatch.of(new Packed(tokens, new int[]{0, 23, 40}, weights), model.vocabulary(),
                    device);
            Tape tape = Tape.gradients();
            Tensor logProbs = model.head().logProbs(tape, model.hidden(tape, rows), rows);
            tape.backward(logProbs, Tensors.zerosLike(logProbs).add(1));
            List<Tensor> logits = new ArrayList<>();
            logits.add(model.prefill(List.of(Arrays.copyOf(tokens, 15), new int[]{8, 2}), cache));
            for (int step = 0; step < 4; step++) {
                logits.add(model.decodeLogits(new int[]{3 + step, 9 - step}, cache));
            }
            return List.of(joined(logits.stream()), joined(model.parameters().stream()
                    .map(parameter -> parameter.gradient().orElseGet(() -> Tensors.zerosLike(parameter.value())))));
        }
    }

    private static Tensor joined(Stream<Tensor> tensors) {
        return Tensors.cat(tensors.map(tensor -> tensor.to(Device.CPU).to(DType.FLOAT32).reshape(-1)).toList(), 0);
    }

    /** The sum of the errors, each relative to the norm of its result. */
    private static double error(List<Tensor> found, List<Tensor> exact) {
        return IntStream.range(0, exact.size()).mapToDouble(
                i -> Math.sqrt(
                        found.get(i).sub(exact.get(i)).square().sum().item() / exact.get(i).square().sum().item()))
                .sum();
    }
}
