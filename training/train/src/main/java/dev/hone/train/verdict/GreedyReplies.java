package dev.hone.train.verdict;

import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.TokenListener;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.data.Passage;
import dev.hone.text.template.ConversationRenderer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Generates the most probable completions. It uses no random numbers. */
public record GreedyReplies(Decoder policy, ModelText text, LogitsProcessor constraint) {
    /** The tokens of a prompt, up to the beginning of the reply. */
    int[] encode(Passage prompt) {
        if (prompt instanceof Passage.Dialogue dialogue && text.template().isPresent()) {
            ConversationRenderer renderer = dialogue.renderer(ConversationRenderer.ofTexts(text.template().get()));
            return text.tokenizer().encode(renderer.render(dialogue.messages(), true).text());
        }
        return text.tokenizer().encodeWithSpecialTokens(prompt.text());
    }

    boolean fits(int[] prompt) { return prompt.length > 0 && prompt.length < policy.longest(); }

    /** @param limits maximum new tokens for each prompt */
    List<Rollout> generate(List<int[]> prompts, List<Integer> limits, Runnable guard) {
        RolloutEngine engine = new RolloutEngine(policy, text.tokenizer()::decodeWithoutSpecialTokens);
        StoppingCriteria stop = text.stop(List.of());
        List<CompletableFuture<Rollout>> results = new ArrayList<>();
        for (int i = 0; i < prompts.size(); i++) {
            GenerationConfig config = new GenerationConfig(limits.get(i), 1, Sampling.GREEDY, stop)
                    .with(AllowedTokens.WHOLE.withConstraint(constraint));
            results.add(engine.submit(new Request(prompts.get(i), config, new DrawKey(i, 0, 0)), TokenListener.NONE));
        }
        engine.drive(() -> {
            guard.run();
            return results.stream().allMatch(CompletableFuture::isDone);
        });
        if (!results.stream().allMatch(CompletableFuture::isDone)) {
            throw new NoVerdictException("the check was interrupted");
        }
        return results.stream().map(CompletableFuture::join).toList();
    }
}
