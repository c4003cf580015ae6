package dev.hone.train.online.collect;

import module java.base;
import dev.hone.environment.EpisodeSource;
import dev.hone.environment.Policy;
import dev.hone.environment.Task;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.RolloutEngine;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * The environment of a run, with the tokenizer and the template of the policy.
 *
 * @param store for episodes that cannot be played again
 */
public record Episodes(EpisodeSource source, Tokenizer tokenizer, ChatTemplate template, EpisodeStore store) {
    List<Attempt> play(RolloutEngine engine, List<Task> tasks, GenerationConfig config) {
        engine.weightsChanged();
        return source.play(tasks, new Policy(engine, tokenizer, template), config).stream()
                .map(episode -> Attempt.of(episode, tokenizer)).toList();
    }
}
