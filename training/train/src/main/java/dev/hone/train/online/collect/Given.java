package dev.hone.train.online.collect;

import module java.base;
import dev.hone.environment.EpisodeSource;
import dev.hone.reward.NamedReward;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;

/**
 * Rewards and costs that the program adds to those in the settings.
 *
 * @param costs empty for methods without costs
 * @param episodes plays episodes instead of the environment in the settings
 */
public record Given(List<NamedReward> rewards, List<NamedReward> costs, Optional<EpisodeSource> episodes) {
    public static final Given NOTHING = new Given(List.of(), List.of());

    /** Without a source of episodes. */
    public Given(List<NamedReward> rewards, List<NamedReward> costs) { this(rewards, costs, Optional.empty()); }

    public boolean plays(JobSettings settings) {
        return episodes.isPresent() || settings.find(RolloutSettings.Environment.class)
                .filter(each -> each.environment().isPresent()).isPresent();
    }

    /** Adds the reward of the environment, if there is one. */
    public Given withEnvironment(JobSettings settings) {
        if (!plays(settings)) { return this; }
        boolean alone = rewards.isEmpty() && settings.own(RewardSettings.class).chosen().isEmpty();
        return new Given(Stream.concat(rewards.stream(), Stream.of(Attempt.environmentReward(alone))).toList(),
                costs, episodes);
    }
}
