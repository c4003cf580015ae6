package dev.hone.reward.judge.chat;

import module java.base;

/**
 * Two answers to one question.
 *
 * @param reference the expected answer, which the judge also reads
 */
public record AnswerPair(String question, String first, String second, Optional<String> reference) {
    public boolean isEqual() { return first.strip().equals(second.strip()); }

    /** The pair in both orders. Equal answers are a tie, so the judge gets neither order. */
    List<AnswerPair> orders() {
        return isEqual() ? List.of() : List.of(this, new AnswerPair(question, second, first, reference));
    }
}
