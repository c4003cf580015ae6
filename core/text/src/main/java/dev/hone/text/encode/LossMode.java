package dev.hone.text.encode;

import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;

/** Which tokens of a sample are trained. The first token of a row never is, because it is not predicted. */
public enum LossMode {
    /** Every token, also those of the user. */
    ALL,
    /** The last reply of a conversation with its end token: {@code completion_only_loss}. */
    COMPLETION_ONLY,
    /** All replies of the assistant with their end tokens: {@code assistant_only_loss}. */
    ASSISTANT_ONLY;

    /**
     * The default for a dataset: all tokens of plain text, the completions of prompts and instructions, and the
     * assistant's replies in dialogues. Files with different shapes use the assistant's replies.
     *
     * <p>For dialogues this differs from TRL, which trains on all messages by default. The model would then also learn
     * to write the user's messages, which is rarely intended and easily overlooked.
     */
    public static LossMode defaultFor(Dataset dataset) {
        boolean plain = dataset.samples().stream().allMatch(sample -> sample.prompt() instanceof Passage.Plain);
        boolean several = !dataset.mapping().others().isEmpty();
        return plain ? ALL : several ? ASSISTANT_ONLY : switch (dataset.schema().shape()) {
            case MESSAGES, TEXT -> ASSISTANT_ONLY;
            default -> COMPLETION_ONLY;
        };
    }
}
