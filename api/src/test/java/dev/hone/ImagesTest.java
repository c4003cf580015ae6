package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Images in a program's rows and questions. */
@Tag("slow")
class ImagesTest {
    @Test
    void aModelLearnsToTellTwoImagesApart(@TempDir Path folder) {
        Map<String, Image> images = new TreeMap<>(Map.of("red", Image.of(Pixels.filled(8, 8, 0xFF0000).png()), "blue",
                Image.of(Pixels.filled(8, 8, 0x0000FF).png())));
        Trained run = Hone.sft(Golden.path("vision", "llava"))
                .data(images.entrySet().stream()
                        .map(each -> Demonstration.of(each.getValue() + "Which?", each.getKey())))
                .epochs(60).learningRate(1e-2).out(folder).run();
        try (LocalModel model = Hone.open(run)) {
            images.forEach((colour, image) -> assertThat(model.answer(ChatRequest.of(image + "Which?")).text())
                    .contains(colour));
        }
    }

    /** The model gets neither the tokenizer nor the image, and its folder does not contain the changed setting. */
    @Test
    void aModelReadsTheBareIdsOfATokenizerWithOtherImageSettings() {
        Path folder = Golden.path("vision", "qwen3_vl");
        String red = Image.of(Pixels.filled(32, 32, 0xFF0000).png()) + "Which?";
        String blue = Image.of(Pixels.filled(32, 32, 0x0000FF).png()) + "Which?";
        Tokenizer coarse = ModelText.open(folder, "", Map.of(), Map.of("max_pixels", "64", "min_pixels", "1"))
                .tokenizer();
        assertThat(coarse.encode(red)).hasSizeLessThan(ModelText.open(folder, "").tokenizer().encode(red).length);
        try (Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU)) {
            List<Rollout> answers = new RolloutEngine(model).generate(
                    List.of(new PromptTokens(0, coarse.encode(red)), new PromptTokens(1, coarse.encode(blue))),
                    new GenerationConfig(2, 1, Sampling.GREEDY, StoppingCriteria.NEVER));
            assertThat(answers.getFirst().policyLogProbs()).isNotEqualTo(answers.getLast().policyLogProbs());
        }
    }
}
