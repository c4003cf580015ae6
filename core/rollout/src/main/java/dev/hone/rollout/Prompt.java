package dev.hone.rollout;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.ImageTokens.Run;

/**
 * A prompt that the engine has accepted: its tokens and its images. The scheduler knows images only from here.
 *
 * @param images the tiles among the tokens, in their order
 */
record Prompt(int[] ids, List<Run> images) {
    /**
     * Checks tokens before they can join a batch, where a mistake would also end other requests.
     *
     * @param index of the prompt, for messages
     * @throws ModelException for a token that the model lacks
     * @throws dev.hone.text.DataException for an incomplete image
     */
    static Prompt of(int index, int[] ids, Decoder model) {
        for (int position = 0; position < ids.length; position++) {
            int id = ids[position];
            if (ImageTokens.isImage(id) && model.vision().exists()) { continue; }
            if (id < 0 || id >= model.vocabulary()) {
                throw new ModelException("token id " + id + " at position " + position + " of prompt " + index
                        + ": expected 0 to " + (model.vocabulary() - 1)
                        + ", the model's vocabulary. The tokenizer does not belong to this model");
            }
        }
        return new Prompt(ids, ImageTokens.runs(ids));
    }

    /** The last index up to {@code at} where a pass can end. A tile is read as a whole. */
    int boundary(int at) {
        for (Run run : images) { if (run.start() < at && at < run.end()) { return run.start(); } }
        return at;
    }

    /** The tokens without those of images. */
    IntStream text() { return IntStream.of(ids).filter(id -> !ImageTokens.isImage(id)); }
}
