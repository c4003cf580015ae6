package dev.hone.reward;

import module java.base;

/** Calls rewards and converts exceptions and invalid results to unusable scores, unless a failure is fatal. */
public final class Guard {
    private static final int LONGEST = 200;
    private static final String THREW = "threw ";

    private Guard() {}

    static Score score(RewardFunction function, RewardInput input) {
        try {
            return checked(function.score(input), input);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            return thrown(e);
        }
    }

    /** Calls a reward for a whole batch. An exception or a wrong number of scores makes all completions unusable. */
    static List<Score> scores(BatchReward reward, List<RewardInput> inputs) {
        try {
            List<Score> scores = reward.scoreAll(inputs);
            return scores.size() == inputs.size()
                    ? IntStream.range(0, scores.size()).mapToObj(i -> checked(scores.get(i), inputs.get(i))).toList()
                    : all(inputs.size(),
                            Score.unusable(
                                    "returned " + scores.size() + " scores for " + inputs.size() + " completions"));
        } catch (FatalRewardException fatal) {
            throw fatal;
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            return all(inputs.size(), thrown(e));
        }
    }

    public static List<Score> all(int count, Score score) { return Collections.nCopies(count, score); }

    /** Rewards may return null, despite the annotations. */
    @SuppressWarnings("ConstantValue")
    private static Score checked(Score score, RewardInput input) {
        if (score == null) { return Score.unusable("returned no score"); }
        return score instanceof Score.Dense(float[] values) && values.length != input.completionIds().length
                ? Score.unusable("returned a wrong number of token scores")
                : score;
    }

    /** Whether the reason of an unusable score is an exception of the reward. */
    public static boolean isException(String reason) { return reason.startsWith(THREW); }

    private static Score thrown(Throwable e) {
        String message = String.valueOf(e.getMessage());
        return Score.unusable(THREW + e.getClass().getSimpleName() + ": "
                + message.substring(0, Math.min(LONGEST, message.length())));
    }
}
