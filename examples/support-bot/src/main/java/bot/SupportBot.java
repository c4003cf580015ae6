package bot;

import dev.hone.eval.PackagedModel;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.EndTokens;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.Message;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Names the team that answers a customer, with the model from this program's own jar. */
public final class SupportBot implements AutoCloseable {
    private final Decoder model;
    private final Tokenizer tokenizer;
    private final PromptEncoder prompts;
    private final GenerationConfig greedy;

    public SupportBot() {
        Path folder = PackagedModel.folder("support-bot");
        tokenizer = Tokenizer.load(folder);
        Optional<ChatTemplate> template = ChatTemplate.of(folder, tokenizer.vocabulary(), "");
        prompts = new PromptEncoder(tokenizer, template);
        greedy = new GenerationConfig(8, 1, new Sampling(1, 1, 1, 0, 1, 0),
                StoppingCriteria.at(EndTokens.of(GenerationDefaults.read(folder), tokenizer, template)));
        model = Models.decoder(folder, DType.FLOAT32, Device.best());
    }

    public String team(String message) {
        int[] ids = prompts.encode(List.of(Message.user("Which team answers this customer? " + message)));
        return new RolloutEngine(model, tokenizer::decodeWithoutSpecialTokens)
                .generate(List.of(new PromptTokens(0, ids)), greedy).getFirst().text().orElseThrow().strip();
    }

    @Override public void close() { model.close(); }

    public static void main(String[] args) {
        try (SupportBot bot = new SupportBot()) { System.out.println(bot.team(String.join(" ", args))); }
    }
}
