package dev.hone.reward.answer;

import module java.base;

/** A parsed final answer. */
sealed interface Answer {
    /** A number or an expression. */
    record Value(Term term) implements Answer {}

    /**
     * Several parts.
     *
     * @param form the brackets: {@code ()}, {@code [)} or {@code {}}; {@code ,} for a list without brackets, {@code ∪}
     *         for a union and {@code matrix} for rows
     */
    record Parts(String form, List<Answer> parts) implements Answer {
        /** Whether the order of the parts is irrelevant. */
        boolean isSet() {
            return Set.of("{}", ",", "∪").contains(form);
        }
    }

    /**
     * Equations and inequalities.
     *
     * @param sides one more than the number of signs
     */
    record Relation(List<Term> sides, List<String> signs) implements Answer {}

    /** @param text in lower case without punctuation */
    record Words(String text) implements Answer {}

    /**
     * An answer with an unknown form.
     *
     * @param text without blanks
     */
    record Unknown(String text) implements Answer {}
}
