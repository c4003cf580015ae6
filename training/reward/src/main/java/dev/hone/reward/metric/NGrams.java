package dev.hone.reward.metric;

import module java.base;

/** Splits texts into words and counts n-grams. */
public final class NGrams {
    /** Blanks according to Python's {@code str.split}: Unicode's blanks and the four separators of ASCII. */
    private static final Pattern BLANK = Pattern.compile("[\\s\\x1c-\\x1f\\x85\\p{Z}]+");

    private NGrams() {}

    /** Splits a text at blanks. */
    public static List<String> words(String text) {
        return BLANK.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
    }

    static String withoutBlanks(String text) { return BLANK.matcher(text).replaceAll(""); }

    /** Counts the n-grams of a list. */
    public static <T> Map<List<T>, Integer> count(List<T> items, int order) {
        Map<List<T>, Integer> counts = new HashMap<>();
        for (int from = 0; from + order <= items.size(); from++) {
            counts.merge(items.subList(from, from + order), 1, Integer::sum);
        }
        return counts;
    }

    /** Returns the number of shared n-grams: the sum of the smaller counts. */
    static <K> int shared(Map<K, Integer> one, Map<K, Integer> other) {
        int shared = 0;
        for (Map.Entry<K, Integer> entry : one.entrySet()) {
            shared += Math.min(entry.getValue(), other.getOrDefault(entry.getKey(), 0));
        }
        return shared;
    }

    static int total(Map<?, Integer> counts) { return counts.values().stream().mapToInt(Integer::intValue).sum(); }

    /** Splits a text into Unicode code points. */
    static List<String> characters(String text) { return text.codePoints().mapToObj(Character::toString).toList(); }
}
