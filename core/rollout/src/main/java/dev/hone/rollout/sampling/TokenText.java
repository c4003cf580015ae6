package dev.hone.rollout.sampling;

/** Converts token ids to text without special tokens, as a tokenizer's decode method does. */
@FunctionalInterface
public interface TokenText {
    String text(int[] ids);
}
