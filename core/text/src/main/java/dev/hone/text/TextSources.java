package dev.hone.text;

import module java.base;

/**
 * The source of each character in a rendered conversation: a message or the chat template.
 *
 * @param fields the texts of the messages in order: contents, reasoning, texts of tool calls
 * @param pieces ranges of the rendered text that come from these fields, in order
 */
public record TextSources(List<Field> fields, List<Piece> pieces) {
    /** For renderers that do not record sources. */
    public static final TextSources NONE = new TextSources(List.of(), List.of());

    public TextSources {
        fields = List.copyOf(fields);
        pieces = List.copyOf(pieces);
    }

    /**
     * A text of a message.
     *
     * @param message index of the message, from 0
     * @param name key of the text in the message, such as {@code content}
     * @param text the text
     */
    public record Field(int message, String name, String text) {}

    /**
     * Characters of the rendered text that were copied from a field.
     *
     * @param span range in the rendered text
     * @param field index in {@link #fields}
     * @param from index of the first character in the field's text
     */
    public record Piece(Span span, int field, int from) {}

    /** The message that a piece comes from. */
    public int message(Piece piece) { return fields.get(piece.field()).message(); }
}
