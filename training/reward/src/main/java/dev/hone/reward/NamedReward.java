package dev.hone.reward;

/**
 * A reward with a name and a weight.
 *
 * @param name name in logs
 * @param function the reward
 * @param weight factor in the sum; 0 = only logged
 */
public record NamedReward(String name, RewardFunction function, double weight) {
    public NamedReward {
        if (name.isBlank() || !Double.isFinite(weight)) {
            throw new IllegalArgumentException("reward '" + name + "' of weight " + weight
                    + ": expected a name and a finite weight");
        }
    }

    /** With weight 1. */
    public static NamedReward of(String name, RewardFunction function) {
        return new NamedReward(name, function, 1);
    }
}
