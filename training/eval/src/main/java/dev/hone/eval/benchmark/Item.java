package dev.hone.eval.benchmark;

import module java.base;
import tools.jackson.databind.JsonNode;

/**
 * A question of a benchmark.
 *
 * <p>{@code shot} is the question with its answer for use as a few-shot example; empty if it has no answer.
 */
sealed interface Item {
    Optional<String> shot();

    /** The topic for grouped scores, such as a subject of MMLU; can be empty. */
    String group();

    /**
     * A multiple-choice question. The model should assign the highest probability to the correct continuation.
     *
     * @param contexts one for all choices, or one for each
     * @param choices the continuations, without the blank before them; one if the contexts differ
     * @param right indices of the correct choices; empty if the row has no answer
     * @param several whether to sum the probabilities of all correct choices, as in mc2 of TruthfulQA
     */
    record Choice(List<String> contexts, List<String> choices, Set<Integer> right, boolean several,
            Optional<String> shot, String group) implements Item {
        int count() { return Math.max(contexts.size(), choices.size()); }

        String context(int choice) { return contexts.get(contexts.size() == 1 ? 0 : choice); }

        String choice(int choice) { return choices.get(choices.size() == 1 ? 0 : choice); }
    }

    /**
     * A question with a generated answer.
     *
     * @param prompt text that the model continues or answers
     * @param expected correct answers; empty if the row has no answer
     * @param row the complete row, for checks that need other fields
     */
    record Written(String prompt, List<String> expected, JsonNode row, Optional<String> shot,
            String group) implements Item {}
}
