package dev.hone.reward.metric;

import module java.base;

/**
 * Exact match and F1 of short answers as in SQuAD, in [0, 1]. Texts are compared in lower case, without ASCII
 * punctuation and without the words a, an and the. The best of several references counts. Texts in other scripts
 * than Latin lose all punctuation, and their words are those of {@link Scripts}.
 */
public final class AnswerWords {
    private static final Pattern MARKS = Pattern.compile("[!-/:-@\\[-`{-~]");
    private static final Pattern ARTICLES = Pattern.compile("\\b(a|an|the)\\b", Pattern.UNICODE_CHARACTER_CLASS);

    private static final Pattern OTHER_SCRIPT = Pattern
            .compile("(?!\\p{IsGreek})" + Scripts.NOT_LATIN + "|\\p{IsGreek}{2}");

    private static final Pattern SIGNED_OR_DECIMAL = Pattern.compile("(?<![\\p{L}\\d-])-(?=\\d)|(?<=\\d)\\.\\d++");

    private AnswerWords() {}

    private static List<String> words(String text) {
        return Scripts.words(normalised(OTHER_SCRIPT.matcher(text).find() ? text.replaceAll("\\p{P}", "") : text));
    }

    /** Normalises a text for the comparison. */
    public static String normalised(String text) {
        String bare = MARKS.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("");
        return String.join(" ", NGrams.words(ARTICLES.matcher(bare).replaceAll(" ")));
    }

    /** 1 if the answer equals a reference; an empty list of references means that the question has no answer. */
    public static double exact(String answer, List<String> references) {
        return of(references).anyMatch(reference -> words(answer).equals(words(reference))) ? 1 : 0;
    }

    /** As {@link #exact}, but signs and decimal points count, which SQuAD removes as punctuation. */
    public static double exactWithNumbers(String answer, List<String> references) {
        return of(references).filter(reference -> numbers(reference).equals(numbers(answer)))
                .mapToDouble(reference -> exact(answer, List.of(reference))).max().orElse(0);
    }

    private static List<String> numbers(String text) {
        return SIGNED_OR_DECIMAL.matcher(text).results().map(MatchResult::group).toList();
    }

    /** The F score of the shared words. An empty answer to an unanswerable question is correct, as in SQuAD 2.0. */
    public static double f1(String answer, List<String> references) {
        return of(references).mapToDouble(reference -> f1(words(answer), words(reference))).max()
                .orElse(0);
    }

    private static Stream<String> of(List<String> references) {
        return references.isEmpty() ? Stream.of("") : references.stream();
    }

    private static double f1(List<String> answer, List<String> reference) {
        if (answer.isEmpty() || reference.isEmpty()) { return answer.equals(reference) ? 1 : 0; }
        int shared = NGrams.shared(NGrams.count(answer, 1), NGrams.count(reference, 1));
        return shared == 0 ? 0 : 2.0 * shared / (answer.size() + reference.size());
    }
}
