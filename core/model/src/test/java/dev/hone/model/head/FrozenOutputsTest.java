package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrozenOutputsTest {
    private static final int WIDTH = 32;
    private static final int FROZEN = 2;
    /** Answers to two prompts, of which one is the beginning of another. */
    private static final List<Encoded> ROWS = List.of(row(1, 2, 3, 4, 5), row(1, 2, 3, 6), row(1, 2, 3, 4),
            row(1, 7, 8, 9, 5, 5), row(1, 7, 8, 3));

    private static Encoded row(int... ids) { return new Encoded(ids, new float[ids.length]); }

    private static RewardModel model(String family) {
        RewardModel model = RewardModel.random(HubConfig.parse("""
                {"model_type": "%s", "hidden_size": %d, "num_hidden_layers": 3, "num_attention_heads": 4,
                 "num_key_value_heads": 2, "head_dim": 8, "intermediate_size": 48, "vocab_size": 20,
                 "max_position_embeddings": 64, "sliding_window": 3, "initializer_range": 0.2}"""
                .formatted(family, WIDTH)), HeadOptions.reward(1), DType.FLOAT32, Device.CPU);
        model.backbone().parameters().forEach(parameter -> parameter.trainable(false));
        model.backbone().layers().get(FROZEN).forEach(parameter -> parameter.trainable(true));
        return model;
    }

    private static FrozenOutputs outputs(RewardModel model, long bytes) {
        return FrozenOutputs.of((Decoder) model.backbone(), FROZEN, List.of(ROWS.stream()), bytes).orElseThrow();
    }

    private static TokenBatch batch(RewardModel model, List<Encoded> rows) {
        return PrefixSharing.training(model.backbone()).input(Packer.batch(rows), model.backbone());
    }

    /** The scores, followed by the gradients so far. */
    private static double[] step(RewardModel model, List<Encoded> rows) {
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor scores = model.scores(tape, batch(model, rows), ForwardOptions.PLAIN, rows.size());
            List<Tensor> found = new ArrayList<>(List.of(scores.copy().reshape(-1)));
            tape.backward(scores, scores.copy());
            for (Parameter each : model.trainableParameters()) { found.add(each.gradient().orElseThrow().reshape(-1)); }
            return Tensors.cat(found, 0).toDoubles();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama", "mistral", "qwen3"})
    void storedOutputsGiveTheScoresAndGradientsOfWholePasses(String family) {
        try (RewardModel whole = model(family); RewardModel stored = model(family)) {
            stored.startFrom(outputs(stored, FrozenOutputs.MOST_BYTES));
            for (List<Encoded> rows : List.of(ROWS.reversed(), ROWS.subList(1, 4), List.of(ROWS.get(0), row(4, 4)))) {
                assertThat(step(stored, rows)).containsExactly(step(whole, rows), within(1e-4));
            }
        }
    }

    @Test
    void theFrozenLayersRunOnceAndTheirRoundingDoesNotDependOnTheFirstUse() {
        try (RewardModel model = model("llama"); RewardModel resumed = model("llama"); Scope scope = Scope.open()) {
            model.startFrom(outputs(model, FrozenOutputs.MOST_BYTES));
            resumed.startFrom(outputs(resumed, FrozenOutputs.MOST_BYTES));
            new RewardScorer(model, 64).score(ROWS.subList(0, 1));
            model.backbone().layers().getFirst().forEach(parameter -> parameter.value().mulInPlace(0));
            assertThat(step(model, ROWS.subList(1, 5))).isEqualTo(step(resumed, ROWS.subList(1, 5)));
        }
    }

    @Test
    void sequencesBeyondTheLimitAreNotStored() {
        try (RewardModel model = model("llama"); Scope scope = Scope.open()) {
            FrozenOutputs nineTokens = outputs(model, 9 * WIDTH * Float.BYTES);
            assertThat(nineTokens.hidden(Tape.inference(), batch(model, ROWS.subList(0, 2)), ForwardOptions.PLAIN))
                    .isPresent();
            assertThat(nineTokens.hidden(Tape.inference(), batch(model, ROWS.subList(1, 3)), ForwardOptions.PLAIN))
                    .isEmpty();
        }
    }
}
