package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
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
}
