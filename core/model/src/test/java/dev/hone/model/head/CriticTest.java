package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Test;

/** The head of a shared critic, compared with arithmetic on its weights. */
class CriticTest {
    private static final int ROWS = 2000;

    private static Decoder policy() { return Decoder.load(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU); }

    private static Tensor values(Critic critic, Tape tape, Tensor hidden) {
        TokenBatch unread = TokenBatch.of(new Packed(new int[1], new int[]{0, 1}, new float[1]), 1, Device.CPU);
        return critic.values(tape, unread, hidden, ForwardOptions.PLAIN);
    }

    @Test
    void twoLayersAreThoseOfTrlX() {
        try (Scope scope = Scope.open();
                Decoder policy = policy();
                Critic critic = Critic.shared("critic", policy, 1, 0, 3, true, 0)) {
            int width = policy.width();
            assertThat(critic.parameters()).extracting(Parameter::toString).containsExactly(
                    "value_head.0.weight[64, 32]",
                    "value_head.0.bias[64]", "value_head.2.weight[1, 64]", "value_head.2.bias[1]");
            List<float[]> weights = critic.parameters().stream().map(each -> each.value().toFloats()).toList();
            float[] x = new float[width];
            for (int i = 0; i < width; i++) { x[i] = (float) Math.sin(i); }
            double expected = weights.get(3)[0];
            for (int unit = 0; unit < 2 * width; unit++) {
                double inner = weights.get(1)[unit];
                for (int i = 0; i < width; i++) { inner += weights.get(0)[unit * width + i] * x[i]; }
                expected += weights.get(2)[unit] * Math.max(0, inner);
            }
            assertThat(values(critic, Tape.inference(), Tensors.of(x, 1, width)).item()).isCloseTo(expected,
                    within(1e-5));
        }
    }

    /** Each row has a single 1, so its value is either 0 or the first weight divided by the share that is kept. */
    @Test
    void dropoutAppliesOnlyInTrainingEvenIfThePolicyHasNone() {
        try (Scope scope = Scope.open();
                Decoder policy = policy();
                Critic critic = Critic.shared("critic", policy, 1, 0, 3, false, 0.25)) {
            float weight = critic.parameters().getFirst().value().toFloats()[0];
            Tensor hidden = Tensors.zeros(DType.FLOAT32, ROWS, policy.width());
            hidden.select(1, 0).fill(1);
            assertThat(values(critic, Tape.inference(), hidden).toFloats()).containsOnly(weight);
            Tape tape = Tape.training(RandomKey.of(1));
            tape.disableDropout();
            Tensor values = values(critic, tape, tape.track(hidden));
            float[] found = values.toFloats();
            assertThat(found).containsOnly(new float[]{0, weight / 0.75f}, within(1e-6f));
            assertThat(IntStream.range(0, ROWS).filter(row -> found[row] == 0).count() / (double) ROWS)
                    .isCloseTo(0.25, within(0.04));
            tape.backward(values, Tensors.full(1, DType.FLOAT32, ROWS, 1));
            assertThat(tape.gradient(hidden).select(1, 0).toFloats()).containsExactly(found, within(1e-6f));
        }
    }
}
