package dev.hone.text;

/**
 * A half-open range of a text, in UTF-16 indices like those of {@link String}.
 *
 * @param start first index
 * @param end index after the last character
 */
public record Span(int start, int end) {
    public Span {
        if (start < 0 || end < start) {
            throw new IllegalArgumentException(
                    "span [" + start + ", " + end + ") is not a range: expected 0 <= start <= end");
        }
    }

    public int length() { return end - start; }
}
