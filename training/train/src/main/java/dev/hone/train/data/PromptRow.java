package dev.hone.train.data;

import dev.hone.text.data.Sample;

/**
 * A prompt in text and tokens.
 *
 * @param index among the prompts of the run
 * @param ids token ids
 * @param opening tags that the prompt opens for the completion, see {@link dev.hone.reward.RewardInput#opening}
 */
public record PromptRow(int index, Sample prompt, int[] ids, String opening) {
    /** A prompt that does not open a tag. */
    public PromptRow(int index, Sample prompt, int[] ids) { this(index, prompt, ids, ""); }

    /** The text of the prompt's last message. */
    public String text() { return prompt.messages().getLast().content(); }
}
