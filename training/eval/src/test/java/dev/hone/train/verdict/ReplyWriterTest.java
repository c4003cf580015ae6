package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.chat.ChatProtocol;
import dev.hone.rollout.chat.TextFormat;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.data.Passage;
import org.junit.jupiter.api.Test;

class ReplyWriterTest {
    private static final Path MODEL = Golden.path("runs", "init");

    @Test
    void reasoningThatDoesNotEndIsClosed() {
        ModelText text = ModelText.open(MODEL, "none");
        try (Decoder model = Models.decoder(MODEL, DType.FLOAT32, Device.CPU)) {
            LogitsProcessor endless = new ChatProtocol(text.tokenizer(), text.template(), text.defaults(),
                    model.longest())
                    .constraint(new TextFormat.Regex("(ab){900}"));
            ReplyWriter writer = new ReplyWriter(model, text, endless, false, () -> {});
            List<int[]> prompts = Stream.of("Why? <think>", "Why?").map(Passage.Plain::new).map(writer::encode)
                    .toList();
            List<Rollout> replies = writer.replies(prompts, List.of(4, 4), Sampling.GREEDY);
            Rollout reasoned = replies.getFirst();
            assertThat(reasoned.promptIds().length).isGreaterThan(prompts.getFirst().length + 4);
            assertThat(text.tokenizer().decode(reasoned.promptIds())).startsWith("Why? <think>")
                    .endsWith("</think>\n\n");
            assertThat(text.replies().read(reasoned).isMalformed()).isFalse();
            assertThat(replies.getLast().promptIds()).isEqualTo(prompts.getLast());
        }
    }
}
