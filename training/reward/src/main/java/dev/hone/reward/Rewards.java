package dev.hone.reward;

import module java.base;

/**
 * Several weighted rewards. They run in parallel, except those that need the caller's thread, which run there in
 * sequence. The results have the order of the rewards and the completions. Exceptions and timeouts do not end a run:
 * the completions become unusable and are counted by reward and reason.
 *
 * @param rewards at least one, with different names
 * @param missing how to treat a completion that only some rewards can score
 */
public record Rewards(List<NamedReward> rewards, RewardLimits limits, MissingScores missing) {
    public Rewards {
        rewards = List.copyOf(rewards);
        Set<String> names = new HashSet<>();
        if (rewards.isEmpty() || !rewards.stream().allMatch(reward -> names.add(reward.name()))) {
            throw new IllegalArgumentException("rewards " + rewards.stream().map(NamedReward::name).toList()
                    + ": expected at least one, each with a unique name");
        }
    }

    /** With the default limits; a completion without all scores is left out. */
    public static Rewards of(NamedReward... rewards) {
        return new Rewards(List.of(rewards), RewardLimits.defaults(), MissingScores.LEAVE_OUT);
    }

    /**
     * Scores completions.
     *
     * @throws CancellationException if this thread is interrupted
     */
    public RewardScores score(List<RewardInput> inputs) {
        List<RewardInput> asked = List.copyOf(inputs);
        Map<String, Future<List<Score>>> elsewhere = new LinkedHashMap<>();
        Map<String, List<Score>> byName = new LinkedHashMap<>();
        try (ExecutorService waiters = Executors.newVirtualThreadPerTaskExecutor()) {
            for (NamedReward reward : rewards) {
                if (calling(reward) != BatchReward.Calling.HERE) {
                    elsewhere.put(reward.name(), waiters.submit(() -> scored(reward, asked)));
                }
            }
            try {
                for (NamedReward reward : rewards) {
                    Future<List<Score>> result = elsewhere.get(reward.name());
                    byName.put(reward.name(),
                            result != null ? result.get() : Guard.scores((BatchReward) reward.function(), asked));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException("interrupted while waiting for scores");
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            } finally {
                elsewhere.values().forEach(result -> result.cancel(true));
            }
        }
        return RewardScores.of(rewards, byName, asked, missing);
    }

    private static BatchReward.Calling calling(NamedReward reward) {
        return reward.function() instanceof BatchReward batch ? batch.calling() : BatchReward.Calling.LIMITED;
    }

    private List<Score> scored(NamedReward reward, List<RewardInput> inputs) {
        TimedCalls calls = new TimedCalls(reward.name(), limits);
        if (!(reward.function() instanceof BatchReward batch)) { return calls.each(reward.function(), inputs); }
        return batch.calling() == BatchReward.Calling.UNLIMITED
                ? Guard.scores(batch, inputs)
                : calls.together(batch, inputs);
    }

    /**
     * Time limits of rewards.
     *
     * @param time for one completion, or for the whole batch of a {@link BatchReward}
     * @param lateAtMost number of timeouts in a batch after which the remaining completions are skipped
     */
    public record RewardLimits(Duration time, int lateAtMost) {
        public RewardLimits {
            if (time.isNegative() || time.isZero() || lateAtMost < 1) {
                throw new IllegalArgumentException("a time limit of " + time + " and a maximum of " + lateAtMost
                        + " timeouts: expected a positive time and at least 1 timeout");
            }
        }

        /** Ten seconds, and four timeouts. */
        public static RewardLimits defaults() { return new RewardLimits(Duration.ofSeconds(10), 4); }
    }

    /**
     * How to treat a completion that only some rewards can score. A completion without any score is always unusable.
     */
    public enum MissingScores {
        /** The completion is unusable, because sums of different rewards are not comparable. */
        LEAVE_OUT,
        /** The sum of the other rewards counts, as in TRL, for rewards that apply only to some rows. */
        SUM_OTHERS
    }
}
