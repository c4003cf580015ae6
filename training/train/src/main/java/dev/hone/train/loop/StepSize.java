package dev.hone.train.loop;

import module java.base;
import dev.hone.train.data.EpochSteps;

/**
 * Maximum size of a run's steps.
 *
 * @param longestRow tokens of the longest row, which is never split
 * @param longestSequence tokens of the longest sequence; a row can have several
 * @param largestStep tokens of a step with the longest rows
 * @param stepsPerEpoch optimizer steps per pass over the data
 * @param content digests of the data, compared on resume
 * @param epochs present if each step reads the next rows of files
 */
public record StepSize(int longestRow, int longestSequence, long largestStep, long stepsPerEpoch,
        Map<String, Object> content, Optional<EpochSteps> epochs) {
    /**
     * Returns the size for a method that generates completions.
     *
     * @param tokens maximum length of a prompt with its completion
     * @param rows rows of a step
     * @param steps number of steps that train on the same completions
     */
    public StepSize withCompletions(int tokens, int rows, int steps) {
        return new StepSize(Math.max(longestRow, tokens), Math.max(longestSequence, tokens),
                Math.max(largestStep, (long) tokens * rows), stepsPerEpoch * steps, content,
                steps == 1 ? epochs : Optional.empty());
    }
}
