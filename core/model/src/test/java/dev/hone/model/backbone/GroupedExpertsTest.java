package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.testkit.Golden;
import org.assertj.core.data.Offset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The experts of a layer computed together, as on a GPU, and one after another, as on the CPU. */
class GroupedExpertsTest {
    /** Everything that a forward and a backward pass of a layer give. */
    private record Pass(float[] output, float[] byInput, Map<String, float[]> byWeights, double balance) {}

    @ParameterizedTest
    @ValueSource(strings = {"models/mixtral", "models/qwen2_moe", "models/deepseek_v3", "mixed_models/gpt_oss"})
    void groupedProductsGiveWhatSingleExpertsGive(String family) {
        try (Decoder model = Decoder.load(Golden.path(family), DType.FLOAT32, Device.CPU)) {
            MixtureOfExperts mixture = model.stack().stream().flatMap(layer -> ((ResidualLayer) layer).mlp().stream())
                    .filter(MixtureOfExperts.class::isInstance)
                    .map(MixtureOfExperts.class::cast).findFirst().orElseThrow();
            Pass single = pass(model, mixture, false);
            Pass grouped = pass(model, mixture, true);
            near(grouped.output, single.output);
            near(grouped.byInput, single.byInput);
            assertThat(grouped.balance).isPositive().isCloseTo(single.balance, Offset.offset(1e-5));
            grouped.byWeights.forEach(
                    (name, found) -> near(found, single.byWeights.getOrDefault(name, new float[found.length])));
            assertThat(grouped.byWeights.keySet()).containsAll(single.byWeights.keySet());
            near(pass(model, mixture, true).output, single.output); // the matrices are next to each other now
        }
    }

    private static Pass pass(Decoder model, MixtureOfExperts mixture, boolean grouped) {
        try (Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(DecoderGoldenTest.pack(List.of(new int[]{3, 5, 7, 9}, new int[]{4, 6, 8})),
                    model.vocabulary(), Device.CPU);
            RouterLoss balance = new RouterLoss(0.5, logits -> !grouped);
            balance.begin(7);
            balance.pass(rows, true, new ContextParallel(Collective.ALONE, rows.tokens()));
            Tape tape = Tape.gradients();
            Tensor x = tape.track(RandomKey.of(3).normal(1, DType.FLOAT32, Device.CPU, 7, model.width()));
            Tensor y = mixture.apply(tape, x, Optional.of(balance), grouped);
            float[] output = y.toFloats();
            tape.backward(y, RandomKey.of(4).normal(1, DType.FLOAT32, Device.CPU, 7, model.width()));
            Map<String, float[]> byWeights = new TreeMap<>();
            for (Parameter weight : model.parameters()) {
                weight.gradient().ifPresent(gradient -> byWeights.put(weight.name(), gradient.toFloats()));
                weight.clearGradient();
            }
            return new Pass(output, tape.gradient(x).toFloats(), byWeights, balance.value());
        }
    }

    private static void near(float[] found, float[] expected) {
        assertThat(found).hasSameSizeAs(expected);
        for (int i = 0; i < found.length; i++) {
            assertThat(found[i]).isCloseTo(expected[i], Offset.offset(1e-4f + 1e-4f * Math.abs(expected[i])));
        }
    }
}
