package dev.hone.reward;

import module java.base;

/** A reward that scores many completions at once, such as a model or a service. */
public interface BatchReward extends RewardFunction {
    /** The thread and the time limit for a batch. */
    enum Calling {
        /** A separate thread, with the limit in {@link Rewards.RewardLimits} for the whole batch. */
        LIMITED,
        /** A separate thread without a limit, because the reward has its own. */
        UNLIMITED,
        /** The caller's thread without a limit, for a model in this process or a person. */
        HERE
    }

    /** @return one score for each completion, in their order */
    List<Score> scoreAll(List<RewardInput> inputs);

    @Override default Score score(RewardInput input) { return scoreAll(List.of(input)).getFirst(); }

    default Calling calling() { return Calling.LIMITED; }
}
