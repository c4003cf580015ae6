package dev.hone.train.plan;

import module java.base;
import dev.hone.environment.EpisodeSource;
import dev.hone.reward.NamedReward;

/**
 * What a Java program adds to the settings of a run.
 *
 * @param costs empty for methods without costs
 * @param episodes plays episodes instead of the environment in the settings
 */
public record ProgramInputs(List<NamedReward> rewards, List<NamedReward> costs, Optional<EpisodeSource> episodes) {
    public static final ProgramInputs NONE = new ProgramInputs(List.of(), List.of(), Optional.empty());
}
