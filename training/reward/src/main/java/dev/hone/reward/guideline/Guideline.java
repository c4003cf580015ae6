package dev.hone.reward.guideline;

import dev.hone.reward.registry.RewardRules;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One rule for answers.
 *
 * @param text the sentence, without its reward
 * @param reward the selection of the reward that checks it; empty if the rater does
 */
public record Guideline(String text, String reward) {
    /** Stands in a file for the function of a program. */
    static final String PROGRAM = "program";
    /** It follows the guidelines of each file. A good rater then rejects a list of wanted words. */
    static final Guideline SENSE = new Guideline("Always give a finished reply that makes sense.", "");
    /** The part of {@link #SENSE} that Hone checks without a rater. */
    static final Guideline WHOLE = new Guideline("Always give a finished reply, without repeating or listing words.",
            "");
    private static final Pattern HARD = Pattern.compile("(?i)(never|always)\\b");

    /** Whether an answer that breaks it loses against all that keep the hard guidelines. */
    public boolean isHard() { return HARD.matcher(text).lookingAt(); }

    public boolean needsRater() { return reward.isEmpty(); }

    /** Its reward; empty if the rater or a program checks it. */
    Optional<RewardRules.Chosen> chosen() {
        return needsRater() || reward.equals(PROGRAM)
                ? Optional.empty()
                : Optional.of(RewardRules.parse(List.of(reward)).getFirst());
    }
}
