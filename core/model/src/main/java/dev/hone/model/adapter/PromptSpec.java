package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;

/** Prompt tuning (arXiv 2104.08691): learned embeddings before every sequence. */
public record PromptSpec(int virtualTokens, Start start, List<String> modulesToSave) implements AdapterSpec {
    public PromptSpec {
        requireSome(virtualTokens);
        modulesToSave = List.copyOf(modulesToSave);
    }

    static void requireSome(int virtualTokens) {
        if (virtualTokens < 1) {
            throw new ModelException("num_virtual_tokens is " + virtualTokens + ", expected at least 1");
        }
    }

    /** The initialisation of the learned embeddings. */
    public sealed interface Start permits Random, SampledVocabulary, Text {}

    /** Normal with standard deviation 1. Such rows are much longer than the rows of most embeddings. */
    public record Random() implements Start {}

    /** Randomly selected rows of the embedding. */
    public record SampledVocabulary() implements Start {}

    /**
     * The embeddings of a text's tokens, including special tokens. They are repeated or truncated to the number of
     * virtual tokens.
     *
     * @param tokenizer folder of the tokenizer
     */
    public record Text(String text, String tokenizer) implements Start {}
}
