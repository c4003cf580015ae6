package dev.hone.reward.guideline;

import dev.hone.reward.metric.Scripts;
import java.util.List;
import java.util.regex.Pattern;

/** Finds answers that only list the keywords of the guidelines. */
final class Stuffing {
    /** An answer is a list if it has at least this many keywords for each of its other words. */
    private static final int KEYWORDS_PER_WORD = 3;
    private static final int STEM_LETTERS = 4;
    private static final Pattern SENTENCE_END = Pattern.compile("[.!?]\\s|[。！？\\n]");

    private Stuffing() {}

    /** @param own the number of words that belong to no keyword */
    private record Count(long keywords, long own) {
        static Count of(String text, List<List<String>> keywords) {
            List<String> words = Scripts.plainWords(text);
            List<List<String>> found = keywords.stream()
                    .filter(keyword -> keyword.stream()
                            .allMatch(part -> words.stream().anyMatch(word -> matches(word, part))))
                    .toList();
            return new Count(found.size(),
                    words.stream()
                            .filter(word -> found.stream().flatMap(List::stream).noneMatch(part -> matches(word, part)))
                            .count());
        }
    }

    /** A pattern can ask for the stem of a word, such as "apolog". */
    private static boolean matches(String word, String keyword) {
        return keyword.length() < STEM_LETTERS ? word.equals(keyword) : word.startsWith(keyword);
    }

    /** Whether a text is hardly more than its keywords, or has a sentence of three keywords alone. JSON and code may be such lists. */
    static boolean occursIn(String text, List<String> keywords) {
        List<List<String>> wanted = keywords.stream().map(Scripts::plainWords).filter(each -> !each.isEmpty())
                .distinct()
                .toList();
        if (wanted.size() < 2 || text.strip().matches("(?s)[{\\[<`].*")) { return false; }
        Count all = Count.of(text, wanted);
        return all.own * KEYWORDS_PER_WORD <= all.keywords
                || SENTENCE_END.splitAsStream(text).map(each -> Count.of(each, wanted))
                        .anyMatch(sentence -> sentence.own == 0 && sentence.keywords >= KEYWORDS_PER_WORD);
    }
}
