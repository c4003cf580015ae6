package dev.hone.train.online.collect;

import module java.base;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.tensor.collective.Collective;

/**
 * Generates completions: {@link LocalSource} with a model of this process, {@link BackgroundSource} with a copy of the
 * policy, and {@link RemoteSource} on inference servers. A source works on one generation at a time. A version is the
 * number of generations that the policy has learned from.
 */
public interface CompletionSource {
    /** Completions ordered by prompt, then by sample. All ranks call this, even those without prompts. */
    List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig config);

    /**
     * Plays episodes. All ranks call this, even those without tasks.
     *
     * @param player plays the tasks of this rank with an engine
     */
    List<Attempt> play(Function<RolloutEngine, List<Attempt>> player);

    /** The prompts that this rank asks for. The shares of all ranks, in their order, are the whole list. */
    default <T> List<T> share(List<T> prompts, Collective ranks) { return ranks.share(prompts); }

    /** Does the part of {@link #update} that can overlap with earlier generations. */
    default void prepare(long version) {}

    /** Takes over the current weights of the policy. Called on the training thread while the source is idle. */
    default void update(long version) {}

    /** The oldest version that sampled a completion, if the weights can change during a generation. */
    default OptionalInt version(Rollout completion) { return OptionalInt.empty(); }

    /** The metrics since the last call. */
    default Map<String, Double> metrics() { return Map.of(); }
}
