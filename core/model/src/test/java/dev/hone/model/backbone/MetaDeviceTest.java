package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every model family on a device without numbers. Code that reads a number of the device between two ops, or mixes in a
 * tensor of the host, fails here with its place; on a GPU it would wait for the device or fail.
 */
@Tag("slow")
class MetaDeviceTest {
    private static final List<int[]> ROWS = List.of(new int[]{3, 5, 7, 9, 11}, new int[]{4, 6, 8});

    static Stream<Path> models() { return DecoderGoldenTest.models(); }

    private static Decoder open(Path folder) {
        DecoderGoldenTest.assumeCausal(folder);
        return Decoder.random(HubConfig.read(folder), 1, DType.BFLOAT16, Device.META);
    }

    @ParameterizedTest
    @MethodSource("models")
    void trainingStep(Path folder) {
        try (Decoder model = open(folder); Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(DecoderGoldenTest.pack(ROWS), model.vocabulary(), Device.META);
            Tape tape = Tape.training(RandomKey.of(1));
            RouterLoss balance = new RouterLoss(0.01);
            balance.begin(8);
            Tensor hidden = model.hidden(tape, rows, ForwardOptions.PLAIN.with(balance));
            assertThat(hidden.shape()).containsExactly(8, model.width());
            model.head().sweep(tape, hidden, rows, (scores, first) -> {
                Tensor logProbs = scores.readings().logProbs();
                return scores.gradient(Tensors.zerosLike(logProbs), Tensors.zerosLike(logProbs));
            });
            tape.run();
            balance.forget();
            assertThat(model.parameters()).anyMatch(parameter -> parameter.gradient().isPresent());
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void promptsAndDecodeSteps(Path folder) {
        try (Decoder model = open(folder);
                Scope scope = Scope.open();
                DecodeCache cache = model.cache(ROWS.size(), 100)) {
            assertThat(model.prefill(ROWS, cache).shape()).containsExactly(2, model.width());
            for (int step = 0; step < 2; step++) {
                assertThat(model.decodeLogits(new int[]{3, 4}, cache).shape()).startsWith(2);
            }
        }
    }

    /** A CUDA graph could replay such a step: the host gives one tensor, reads none, and the ops stay the same. */
    @ParameterizedTest
    @ValueSource(strings = {"llama", "bloom", "gemma2", "mistral_sliding", "qwen3_moe"})
    void decodeStepsAreAlike(String family) {
        try (Decoder model = open(Golden.path("models/" + family));
                Scope scope = Scope.open();
                DecodeCache cache = model.cache(ROWS.size(), 100)) {
            model.prefill(ROWS, cache);
            model.decodeLogits(new int[]{3, 4}, cache); // makes tables
            long launches = Scope.launches();
            model.decodeLogits(new int[]{3, 4}, cache);
            long each = Scope.launches() - launches;
            for (int step = 0; step < 3; step++) {
                long uploads = Scope.uploads();
                launches = Scope.launches();
                model.decodeLogits(new int[]{5, 6}, cache);
                assertThat(Scope.uploads() - uploads).isEqualTo(1);
                assertThat(Scope.launches() - launches).isEqualTo(each);
            }
        }
    }

    /** Each op is a launch on a GPU, and launches bound how fast a small model writes. */
    @Test
    void aLayerOfADecodeStepTakesFewLaunches() { assertThat((launches(5) - launches(2)) / 3.0).isBetween(10.0, 18.0); }

    private static long launches(int layers) {
        HubConfig config = HubConfig.parse("""
                {"model_type": "llama", "hidden_size": 64, "num_hidden_layers": %d, "num_attention_heads": 4,
                 "num_key_value_heads": 2, "intermediate_size": 96, "vocab_size": 61,
                 "max_position_embeddings": 200}""".formatted(layers));
        try (Decoder model = Decoder.random(config, 1, DType.BFLOAT16, Device.META);
                Scope scope = Scope.open();
                DecodeCache cache = model.cache(ROWS.size(), 100)) {
            model.prefill(ROWS, cache);
            long before = Scope.launches();
            model.decodeLogits(new int[]{3, 4}, cache);
            return Scope.launches() - before;
        }
    }

    @Test
    void numbersAndTensorsOfTheHostAreRefused() {
        try (Scope scope = Scope.open()) {
            Tensor there = Tensors.zeros(DType.FLOAT32, Device.META, 2, 2);
            assertThat(there.device()).isEqualTo(Device.META);
            assertThatThrownBy(there::toFloats).isInstanceOf(RuntimeException.class);
            assertThatThrownBy(() -> there.sum().item()).isInstanceOf(RuntimeException.class);
            assertThatThrownBy(there::memory).hasMessageContaining("meta");
            assertThatThrownBy(() -> there.matmul(Tensors.zeros(DType.FLOAT32, 2, 2)))
                    .isInstanceOf(RuntimeException.class);
        }
    }
}
