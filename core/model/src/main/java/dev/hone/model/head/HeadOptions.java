package dev.hone.model.head;

import module java.base;

/**
 * Options for the score head of a model.
 *
 * @param labels number of scores for each sequence; 1 for a reward
 * @param pooling selects the hidden state to score. If empty: the saved model's pooling, else the last token for
 *     decoders and the first token for encoders
 * @param padToken the tokenizer's padding token for the saved configuration, because other tools use it to find the
 *     last token; empty to keep the one in config.json
 * @param meaning of the scores; empty to keep the saved model's
 * @param roleEmbeddings whether to add learned vectors to the tokens of prompt and answer. A saved model with role
 *     embeddings always keeps them
 */
public record HeadOptions(int labels, Optional<Pooling> pooling, OptionalInt padToken, Optional<ScoreMeaning> meaning,
        long seed, boolean roleEmbeddings) {
    public HeadOptions {
        if (labels < 1) { throw new IllegalArgumentException("labels is " + labels + ": expected at least 1"); }
    }

    /** Options for one score per sequence. */
    public static HeadOptions reward(long seed) {
        return new HeadOptions(1, Optional.empty(), OptionalInt.empty(), Optional.empty(), seed, false);
    }

    public HeadOptions withLabels(int count) {
        return new HeadOptions(count, pooling, padToken, meaning, seed, roleEmbeddings);
    }
}
