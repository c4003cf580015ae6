package dev.hone.rollout;

import module java.base;

/**
 * A prompt to complete.
 *
 * @param index number of the prompt in the whole job. Random draws depend on it, so a part of the job gives the same
 *         completions as the whole job.
 */
public record PromptTokens(int index, int[] ids) {
    /** Numbers the prompts from 0. */
    public static List<PromptTokens> of(List<int[]> prompts) {
        return IntStream.range(0, prompts.size()).mapToObj(i -> new PromptTokens(i, prompts.get(i))).toList();
    }
}
