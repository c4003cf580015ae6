package dev.hone.text.encode;

import module java.base;
import dev.hone.text.Span;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * Converts ranges of a text to weights of its tokens. A token is trained if any of its characters is in a range, so
 * that tokens across the boundary between prompt and reply are included.
 */
record SpanWeights(String text, TokenSpans tokens, Vocabulary vocabulary) {
    /**
     * @param spans ranges of the assistant's text, in order
     * @param marked whether the template has marked the ranges. Marked ranges do not change, except that an end token
     *         right after one is included. Ranges that were found by rendering extend to the next message, and blanks
     *         after the end token are excluded
     */
    float[] of(List<Span> spans, boolean marked) {
        float[] weight = new float[tokens.size()];
        int from = 0;
        for (Span span : spans) {
            while (from < tokens.size() && tokens.ends()[from] <= span.start()) { from++; }
            int to = from;
            while (to < tokens.size() && tokens.starts()[to] < span.end()) { weight[to++] = 1; }
            if (to > from) {
                int last = lastWritten(from, to);
                boolean ended = vocabulary.isSpecial(tokens.ids()[last]);
                if (!marked && ended) {
                    Arrays.fill(weight, last + 1, to, 0);
                } else if (marked && !ended && to < tokens.size() && tokens.starts()[to] == span.end()
                        && vocabulary.isSpecial(tokens.ids()[to])) {
                    weight[to] = 1;
                }
            }
            from = Math.max(from, to - 1); // a token on the boundary may belong to the next span too
        }
        if (weight.length > 0) { weight[0] = 0; }
        return weight;
    }

    /** The last token of a range that is not blank; the first one if all are. */
    private int lastWritten(int from, int to) {
        int last = to - 1;
        while (last > from && text.substring(tokens.starts()[last], tokens.ends()[last]).isBlank()) { last--; }
        return last;
    }
}
