package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.GPU;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Vision;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.encode.Example;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Models that see, with a frozen and with a trained tower. */
@ExtendWith(NullDevice.class)
class VisionTest {
    static Stream<Path> models() {
        return Golden.folders("vision").stream().filter(folder -> Files.exists(folder.resolve("model.safetensors")));
    }

    @ParameterizedTest
    @MethodSource("models")
    void everyFamilyDecodesAndTrains(Path folder) {
        int[] prompt = ModelText.open(folder, "").tokenizer()
                .encode("See " + Image.of(folder.resolve("images/wide.png")) + " here");
        try (Decoder model = Decoder.load(folder, DType.BFLOAT16, GPU);
                DecodeCache cache = model.cache(2, 2 * prompt.length + 4);
                Scope scope = Scope.open()) {
            model.prefill(List.of(prompt, new int[]{5, 6}), cache);
            model.extend(0, prompt, cache);
            for (int step = 0; step < 3; step++) {
                assertThat(model.decodeLogits(new int[]{3, 4}, cache).shape()).containsExactly(2, model.vocabulary());
            }
            Stream.of(Vision.Part.values()).forEach(part -> model.vision().include(model, part, true));
            Tape tape = Tape.gradients();
            TokenBatch rows = TokenBatch.rounded(Example.of(prompt, List.of(new int[]{5, 6}, new int[]{7})).packed(),
                    model.vocabulary(), GPU);
            Tensor logProbs = model.head().logProbs(tape, model.hidden(tape, rows), rows);
            tape.backward(logProbs, Tensors.zerosLike(logProbs));
            // The scalars of Gemma 4 are buffers, as in transformers.
            assertThat(model.parameters()).filteredOn(parameter -> !parameter.name().endsWith("layer_scalar"))
                    .allMatch(parameter -> parameter.gradient().isPresent());
        }
    }
}
