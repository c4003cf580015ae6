package dev.hone.decision;

import java.nio.charset.StandardCharsets;
import java.util.function.ToIntFunction;

/**
 * The parts of a text or a pair that fit into a classifier's window.
 *
 * @param first empty for a single text
 * @param cut whether a text has lost its end
 */
public record KeptTexts(String first, String text, boolean cut) {
    /** The tokens of a row that are reserved for its begin and end. */
    public static final int SPECIAL_TOKENS = 4;

    /**
     * Texts that exceed the window lose their end, the longer one of a pair first.
     *
     * @param separator joins the texts of a pair
     * @param tokens counts the tokens of a text, without begin and end tokens
     */
    public static KeptTexts of(String first, String separator, String text, int window, ToIntFunction<String> tokens) {
        int room = Math.max(1, window - SPECIAL_TOKENS);
        LongTexts texts = new LongTexts(tokens);
        String prompt = texts.start(first, window);
        String start = texts.start(text, window);
        if (!first.isEmpty()) {
            room = Math.max(2, room - tokens.applyAsInt(separator));
            prompt = cut(prompt, Math.max(room / 2, room - tokens.applyAsInt(start)), tokens);
            room = Math.max(1, room - tokens.applyAsInt(prompt));
        }
        String kept = cut(start, room, tokens);
        return new KeptTexts(prompt, kept, prompt.length() + kept.length() < first.length() + text.length());
    }

    /** Replaces a blank text by a full stop, because a decoder cannot score a row without tokens. */
    public static String nonBlank(String text) { return text.isBlank() ? "." : text; }

    private static String cut(String text, int room, ToIntFunction<String> counter) {
        String kept = text;
        while (kept.getBytes(StandardCharsets.UTF_8).length > room) {
            int tokens = counter.applyAsInt(kept);
            if (tokens <= room) { break; }
            long characters = kept.codePointCount(0, kept.length());
            kept = kept.substring(0, kept.offsetByCodePoints(0, (int) (characters * room / tokens)));
        }
        return kept;
    }
}
