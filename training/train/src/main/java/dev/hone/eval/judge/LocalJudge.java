package dev.hone.eval.judge;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.text.Image;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.tokenizer.Tokenizer;

/** A chat model in this process. Its answers are greedy. */
final class LocalJudge implements Judge {
    private final Decoder model;
    private final Tokenizer tokenizer;
    private final ReplyDecoder decoder;
    private final PromptEncoder prompts;
    private final GenerationConfig greedy;

    LocalJudge(Path folder, int longest) {
        ModelText text = ModelText.open(folder, "");
        tokenizer = text.tokenizer();
        if (text.template().isEmpty()) {
            throw new ModelException(folder + " has no chat template: expected a chat model as judge");
        }
        decoder = text.replies();
        prompts = new PromptEncoder(tokenizer, text.template());
        greedy = new GenerationConfig(longest, 1, new Sampling(1, 1, 1, 0, 1, 0),
                StoppingCriteria.at(text.endTokens()));
        model = Models.decoder(folder, DTypeChoice.type(ComputeDType.AUTO, folder, Device.best()), Device.best(),
                WeightFormat.AUTO);
    }

    @Override public List<Reply> ask(List<String> asked) {
        Map<Integer, Reply> replies = new TreeMap<>();
        List<PromptTokens> read = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            int[] ids = prompts.encode(ImageTokenizer.of(tokenizer).isPresent()
                    ? asked.get(i)
                    : Image.replace(asked.get(i), image -> "[image]"));
            if (ids.length >= model.longest()) {
                replies.put(i, new Reply(Optional.empty(), "the answers are too long for the judge"));
            } else {
                read.add(new PromptTokens(i, ids));
            }
        }
        if (!read.isEmpty()) {
            new RolloutEngine(model, tokenizer::decodeWithoutSpecialTokens).generate(read, greedy)
                    .forEach(rollout -> replies.put(rollout.prompt(), Reply.of(decoder.read(rollout).answer())));
        }
        return List.copyOf(replies.values());
    }

    @Override public void close() { model.close(); }
}
