package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What plain ops make of whole distributions is what the fused reading of the same scores says, forward and backward. */
class TokenHeadTest {
    private static final double TEMPERATURE = 0.7;

    private record Result(float[] said, Map<String, float[]> gradients) {}

    @ParameterizedTest
    @ValueSource(strings = {"llama", "gemma2"})
    void comparedInPlainOpsEqualsTheFusedReading(String name) {
        Random random = new Random(4);
        try (Decoder model = Decoder.load(Golden.path("models", name), DType.FLOAT32, Device.CPU);
                Scope scope = Scope.open()) {
            List<Encoded> sequences = IntStream.range(0, 40).mapToObj(i -> {
                int[] ids = random.ints(15, 0, model.vocabulary()).toArray();
                float[] weight = new float[ids.length];
                Arrays.fill(weight, 1 + i % 3, weight.length, 1);
                return new Encoded(ids, weight);
            }).toList(); // more tokens than are looked at together
            TokenBatch rows = TokenBatch.of(Packer.batch(sequences), model.vocabulary(), model.device());
            Tensor factors = Tensors.of(random.doubles(rows.predicted(), -1, 1).toArray()).to(DType.FLOAT32);
            Result fused = run(model, rows, factors, (tape, hidden) -> model.head()
                    .readings(tape, hidden, rows, new TokenHead.Reading(TEMPERATURE, false)).logProbs());
            Result plain = run(model, rows, factors, (tape, hidden) -> model.head().compared(tape, hidden, rows,
                    TEMPERATURE, (scores, first) -> scores.logSoftmax(-1)
                            .gather(1, rows.targets().narrow(0, first, scores.size(0)).unsqueeze(1)).squeeze(1)));
            assertThat(plain.said()).containsExactly(fused.said(), within(1e-5f));
            assertThat(plain.gradients()).hasSameSizeAs(fused.gradients());
            fused.gradients().forEach((parameter, gradient) -> {
                float most = 0;
                for (float each : gradient) { most = Math.max(most, Math.abs(each)); }
                assertThat(most).as(parameter).isPositive();
                assertThat(plain.gradients().get(parameter)).as(parameter).containsExactly(gradient,
                        within(1e-4f * most));
            });
        }
    }

    private static Result run(Decoder model, TokenBatch rows, Tensor factors,
            BiFunction<Tape, Tensor, Tensor> reading) {
        Tape tape = Tape.gradients();
        Tensor said = reading.apply(tape, model.hidden(tape, rows));
        float[] values = said.toFloats();
        tape.backward(said, factors);
        Map<String, float[]> gradients = new TreeMap<>();
        for (Parameter parameter : model.parameters()) {
            parameter.gradient().ifPresent(all -> gradients.put(parameter.name(), all.toFloats()));
            parameter.clearGradient();
        }
        return new Result(values, gradients);
    }
}
