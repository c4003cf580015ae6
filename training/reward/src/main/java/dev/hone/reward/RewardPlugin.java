package dev.hone.reward;

import module java.base;
import dev.hone.config.Plugin;

/**
 * A reward that settings select by its name, like a built-in one. List the class in {@code
 * META-INF/services/dev.hone.reward.RewardPlugin}.
 */
public interface RewardPlugin extends Plugin, RewardFunction {
    /**
     * Returns the reward for a selection such as {@code name(limit=3)}. Hone closes it after the run if it is {@link
     * AutoCloseable}. By default, a plug-in has no options.
     *
     * @param options by key; empty if the selection has none
     * @throws IllegalArgumentException if an option is unknown or invalid
     */
    default RewardFunction with(Map<String, String> options) {
        if (!options.isEmpty()) { throw new IllegalArgumentException(name() + " has no options"); }
        return this;
    }
}
