package dev.hone.train.online.collect;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.checkpoint.ResultCache;

/**
 * Generates one completion for each prompt, unless the active {@link ResultCache} has it.
 *
 * @param source must not need other ranks, because it may not be called
 */
public record CachedSource(Decoder policy, Vocabulary vocabulary, CompletionSource source) implements CompletionSource {
    @Override public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig config) {
        return ResultCache.completions(policy, vocabulary,
                prompts.stream().map(each -> new Request(each.ids(), config, DrawKey.of(each.index()))).toList(),
                missing -> source.generate(
                        missing.stream().map(each -> new PromptTokens(each.key().prompt(), each.ids())).toList(),
                        config));
    }

    @Override
    public List<Attempt> play(Function<RolloutEngine, List<Attempt>> player) { return source.play(player); }
}
