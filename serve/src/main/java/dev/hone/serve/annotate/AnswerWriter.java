package dev.hone.serve.annotate;

import module java.base;
import dev.hone.text.data.Passage;

/** Writes answers for annotators to compare. */
public interface AnswerWriter {
    /** @param truncated whether the length limit ended the answer */
    record Answer(String text, boolean truncated) {}

    /** Name of the model, stored with its answers. */
    String model();

    /**
     * Samples different answers.
     *
     * @param round counts the calls, so that each call draws new samples
     * @return the distinct answers of each prompt
     */
    List<List<Answer>> write(List<Passage.Dialogue> prompts, int round);
}
