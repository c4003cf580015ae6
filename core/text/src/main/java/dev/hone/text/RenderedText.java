package dev.hone.text;

import module java.base;

/**
 * A conversation after the chat template.
 *
 * @param text the complete text, for a tokenizer that adds no special tokens
 * @param generated ranges of the {@code {% generation %}} blocks, in order; empty if the template has none
 * @param sources the parts of the text that come from messages
 */
public record RenderedText(String text, List<Span> generated, TextSources sources) {
    public RenderedText { generated = List.copyOf(generated); }
}
