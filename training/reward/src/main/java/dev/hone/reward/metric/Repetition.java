package dev.hone.reward.metric;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Measures how much of a text recurs. It reads characters, so it works in any language. */
public final class Repetition {
    /** A group of this many characters that recurs anywhere in an answer is a repeated phrase. */
    private static final int PHRASE = 12;

    private Repetition() {}

    /** The share of a whole answer that repeats earlier phrases. */
    public static double ofPhrases(String answer) { return of(List.of(answer), PHRASE, Integer.MAX_VALUE); }

    /** The share of character n-grams that have occurred before, in a window at the end of each text. */
    public static double of(List<String> texts, int gram, int window) {
        List<String> grams = new ArrayList<>();
        for (String text : texts) {
            for (int i = Math.max(0, text.length() - window); i + gram <= text.length(); i++) {
                grams.add(text.substring(i, i + gram));
            }
        }
        return grams.size() <= gram * texts.size() ? 0 : 1 - (double) new HashSet<>(grams).size() / grams.size();
    }
}
