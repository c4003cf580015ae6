package dev.hone.cli;

import module java.base;
import dev.hone.text.Message;

/** A chat in the terminal, with a local or a remote model. */
public interface Dialogue {
    /** Deletes all turns but keeps the system message. */
    void reset();

    /** Starts a new chat with another system message; an empty text removes it. */
    void reset(String system);

    boolean isEmpty();

    /** Returns all turns, including the system message. */
    List<Message> messages();

    /**
     * Prints the answer to a question.
     *
     * @return the exit code if a signal requested the end of the process
     */
    Optional<Integer> answer(String question);

    /** Replaces the last answer by a new one, and returns like {@link #answer}. The chat must not be empty. */
    Optional<Integer> retry();

    /** Sets the temperature of all later answers. */
    void temperature(double value);

    /** Sets {@code top_p} for all later answers. */
    void topP(double value);
}
