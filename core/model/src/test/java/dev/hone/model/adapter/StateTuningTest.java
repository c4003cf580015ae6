package dev.hone.model.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Learned initial states of RWKV. */
@Tag("slow")
class StateTuningTest {
    /** Two sequences; the first one is longer than a piece of the recurrence. */
    private static final int[] IDS = new Random(1).ints(45, 0, 100).toArray();
    private static final Packed PLAIN = new Packed(IDS, new int[]{0, 38, 45}, new float[45]);
    private static final Packed BRANCHED = new Packed(IDS, new int[]{0, 38, 45}, new float[45], new int[]{-1, 0},
            new int[]{0, 4});

    /** Not smaller, because layer norms compute in float32. */
    private static final double STEP = 4e-3;

    private static Decoder open(String family, DType dtype) {
        return Decoder.load(Golden.path("models", family), dtype, Device.CPU);
    }

    private static Tensor waves(Tensor like, double scale) {
        double[] values = IntStream.range(0, (int) like.count()).mapToDouble(i -> scale * Math.sin(1.0 + i * i))
                .toArray();
        return Tensors.of(values, like.shape()).to(like.dtype());
    }

    /** Adds an adapter whose states are not zero. The model closes it. */
    private static List<Parameter> states(Decoder model) {
        List<Parameter> states = Adapter.fresh(model, new StateSpec(List.of()), "base", 0).parameters();
        states.forEach(state -> state.value().copyFrom(waves(state.value(), 0.3)));
        return states;
    }

    private static Tensor hidden(Decoder model, Tape tape, Packed rows) {
        return model.hidden(tape, TokenBatch.of(rows, model.vocabulary(), Device.CPU));
    }

    private static double loss(Decoder model, Packed rows) {
        Tensor hidden = hidden(model, Tape.inference(), rows);
        return hidden.mul(waves(hidden, 1)).sum().item();
    }

    /** fp32 uses the vector kernel, fp64 the plain ops of a GPU. */
    @ParameterizedTest
    @CsvSource({"rwkv5, FLOAT32, false", "rwkv6, FLOAT32, true", "rwkv7, FLOAT32, false", "rwkv7, FLOAT64, true"})
    void gradientsEqualFiniteDifferences(String family, DType dtype, boolean branched) {
        Packed rows = branched ? BRANCHED : PLAIN;
        try (Scope scope = Scope.open(); Decoder model = open(family, dtype)) {
            List<Parameter> states = states(model);
            Tape tape = Tape.gradients();
            Tensor hidden = hidden(model, tape, rows);
            tape.backward(hidden, waves(hidden, 1));
            assertThat(model.parameters().stream().filter(Parameter::trainable)).containsExactlyElementsOf(states);
            for (int layer = 0; layer < states.size(); layer++) {
                Tensor state = states.get(layer).value();
                Tensor direction = waves(state, 1).square();
                state.addInPlace(direction, STEP);
                double above = loss(model, rows);
                state.addInPlace(direction, -2 * STEP);
                double expected = (above - loss(model, rows)) / (2 * STEP);
                state.addInPlace(direction, STEP);
                assertThat(Math.abs(expected)).isGreaterThan(0.05);
                assertThat(states.get(layer).gradient().orElseThrow().mul(direction).sum().item())
                        .isCloseTo(expected, within(5e-3 * Math.max(1, Math.abs(expected))));
            }
        }
    }

    @Test
    void aNewAdapterChangesNothingAndASavedOneGeneratesAsItTrained(@TempDir Path folder) {
        try (Scope scope = Scope.open();
                Decoder model = open("rwkv7", DType.FLOAT32);
                Decoder other = open("rwkv7", DType.FLOAT32)) {
            double base = loss(model, PLAIN);
            try (Adapter _ = Adapter.fresh(model, new StateSpec(List.of()), "base", 0)) {
                assertThat(loss(model, PLAIN)).isEqualTo(base);
            }
            states(model);
            assertThat(loss(model, PLAIN)).isNotCloseTo(base, within(1e-2));
            Adapter.of(model).orElseThrow().save(folder, DType.FLOAT32);
            Adapter.load(other, folder);
            try (DecodeCache cache = other.cache(1, 8)) {
                other.prefill(List.of(Arrays.copyOf(IDS, 2)), cache);
                assertThat(other.decode(new int[]{IDS[2]}, cache).toFloats())
                        .containsExactly(hidden(model, Tape.inference(), PLAIN).select(0, 2).toFloats(), within(1e-4f));
            }
            Adapter.of(model).orElseThrow().close();
            assertThat(loss(model, PLAIN)).isEqualTo(base);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama", "rwkv"})
    void modelsWithoutMatrixStatesAreRefused(String family) {
        try (Decoder model = open(family, DType.FLOAT32)) {
            assertThatThrownBy(() -> Adapter.fresh(model, new StateSpec(List.of()), "base", 0))
                    .isInstanceOf(ModelException.class)
                    .hasMessageContainingAll("RWKV 5, 6 and 7", "lora");
        }
    }
}
