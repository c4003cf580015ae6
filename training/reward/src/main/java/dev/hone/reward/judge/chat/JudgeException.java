package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.Score;

/** Ends a command whose judge keeps failing, has spent its budget, or gave no result. */
public final class JudgeException extends FatalRewardException {
    private static final long serialVersionUID = 1;
    private static final int SHOWN = 3;

    JudgeException(String message) { super(message); }

    /**
     * @param failure what the judge did, such as "scored no pair"
     * @param reasons number of failures by reason; the message has the most frequent ones
     */
    public JudgeException(String failure, Map<String, ? extends Number> reasons) {
        super("the judge " + failure + reasons.entrySet().stream()
                .sorted(Comparator.comparingLong(reason -> -reason.getValue().longValue())).limit(SHOWN)
                .map(reason -> "\n  " + reason.getValue() + " × " + reason.getKey()).collect(Collectors.joining()));
    }

    /** @throws JudgeException if there are scores and all are unusable */
    public static void requireScore(List<Score> scores) {
        if (scores.isEmpty() || scores.stream().anyMatch(Score::usable)) { return; }
        throw new JudgeException("scored none of " + scores.size() + " answers", scores.stream().collect(
                Collectors.groupingBy(score -> ((Score.Unusable) score).reason(), TreeMap::new,
                        Collectors.counting())));
    }
}
