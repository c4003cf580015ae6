package dev.hone.environment;

import module java.base;
import dev.hone.rollout.GenerationConfig;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;

/** Plays episodes with the current policy: the engine alone, an environment, or recorded agents. */
public interface EpisodeSource extends AutoCloseable {
    /**
     * Plays {@link GenerationConfig#samplesPerPrompt} episodes of each task. The calling thread drives the engine
     * meanwhile. With {@code max_staleness}, several threads call this at the same time, each with its own policy.
     *
     * @return ordered by task, then by sample
     */
    List<Episode> play(List<Task> tasks, Policy policy, GenerationConfig generation);

    /**
     * The number of tokens before the first reply to a task, for memory plans. Environments can add tools and messages
     * to the prompt.
     */
    default int promptLength(Task task, Tokenizer tokenizer, ChatTemplate template) {
        return task.promptIds().length;
    }

    /**
     * Whether the same tasks, weights and random draws always give the same episodes. If not, a run stores its episodes,
     * so that it can be resumed.
     */
    default boolean isRepeatable() { return true; }

    @Override default void close() {}
}
