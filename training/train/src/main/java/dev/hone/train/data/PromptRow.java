package dev.hone.train.data;

import dev.hone.text.data.Sample;

/**
 * A prompt in text and tokens.
 *
 * @param index among the prompts of the run
 * @param ids token ids
 */
public record PromptRow(int index, Sample prompt, int[] ids) {
    /** The text of the prompt's last message. */
    public String text() { return prompt.messages().getLast().content(); }
}
