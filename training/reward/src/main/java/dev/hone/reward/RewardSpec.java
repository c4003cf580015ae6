package dev.hone.reward;

import dev.hone.config.Internal;
import dev.hone.model.hub.Models;

/** Settings of a reward that must be opened before use, because it reads files or has resources to close. */
public interface RewardSpec {
    /**
     * Opens the reward. The caller closes it if it is {@link AutoCloseable}.
     *
     * @throws dev.hone.config.ConfigException for invalid settings, such as a missing file
     */
    RewardFunction open();

    /** Like {@link #open()}, while the policy is in memory, so that the reward can share its frozen weights. */
    default RewardFunction open(Models.Resident policy) { return open(); }

    /** Refuses a reward that cannot work on this machine, long before it is opened. */
    @Internal
    default void requireAvailable() {}
}
