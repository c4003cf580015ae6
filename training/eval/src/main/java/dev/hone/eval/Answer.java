package dev.hone.eval;

import module java.base;
import dev.hone.reward.Score;

/**
 * An answer to a question, with its scores.
 *
 * @param question text of the question
 * @param text the whole completion, with its reasoning
 * @param cut whether the answer reached the maximum length
 * @param total weighted sum of the scores
 * @param scores by the name of the check
 * @param finalAnswer the text without reasoning and tool calls; empty if the completion ends inside one of them
 */
public record Answer(String question, String text, boolean cut, Score total, Map<String, Score> scores,
        String finalAnswer) {
    public Answer { scores = Collections.unmodifiableMap(new LinkedHashMap<>(scores)); }

    Answer with(String name, Score score) {
        Map<String, Score> all = new LinkedHashMap<>(scores);
        all.put(name, score);
        return new Answer(question, text, cut, total, all, finalAnswer);
    }

    /** Returns a score by its name; {@code reward} is the total. */
    Score score(String name) {
        return scores.getOrDefault(name, name.equals("reward") ? total : Score.unusable("no check named " + name));
    }
}
