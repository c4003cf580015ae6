package dev.hone.train.spoiled;

import module java.base;

/**
 * Measures how much an answer takes from its prompt. A <em>copy</em> contains a whole sentence of the prompt. An
 * <em>excerpt</em> consists of phrases of the prompt.
 */
public final class Copying {
    /** If this share of the preferred answers are copies, the task is to copy. */
    public static final double USUAL = 0.5;
    /** The share from which an answer is a copy or an excerpt. */
    private static final double COPY = 0.9;
    /** An answer may restate a shorter sentence, such as a question. */
    private static final int LEAST_WORDS = 7;
    private static final int PHRASE_WORDS = 4;
    /** The end of a prompt whose sentences are compared. */
    private static final int CHARACTERS = 20_000;

    private Copying() {}

    /** The largest share of a sentence's word pairs that the answer has too, from 0 to 1. */
    public static double of(String prompt, String answer) {
        Set<List<String>> written = new HashSet<>(pairs(answer));
        return SpoiledAnswers.SENTENCE_END.splitAsStream(prompt.substring(Math.max(0, prompt.length() - CHARACTERS)))
                .map(Copying::pairs).filter(pairs -> pairs.size() + 1 >= LEAST_WORDS)
                .mapToDouble(pairs -> pairs.stream().filter(written::contains).count() / (double) pairs.size()).max()
                .orElse(0);
    }

    static boolean isCopy(SpoiledAnswers.Answer answer) { return of(answer.prompt(), answer.text()) >= COPY; }

    /** The share of the answers that are copies. */
    public static double share(List<SpoiledAnswers.Answer> answers) {
        return answers.stream().filter(Copying::isCopy).count() / (double) Math.max(1, answers.size());
    }

    /** The share of the answer's words that are in phrases of the prompt, from 0 to 1. */
    public static double excerpted(String prompt, String answer) {
        List<String> words = SimilarPrompts.words(answer).toList();
        List<String> source = SimilarPrompts.words(prompt).toList();
        int length = Math.clamp(source.size(), 1, PHRASE_WORDS);
        Set<List<String>> phrases = source.stream().gather(Gatherers.windowSliding(length)).collect(Collectors.toSet());
        BitSet copied = new BitSet();
        for (int i = 0; i + length <= words.size(); i++) {
            if (phrases.contains(words.subList(i, i + length))) { copied.set(i, i + length); }
        }
        return copied.cardinality() / (double) Math.max(1, words.size());
    }

    public static boolean isExcerpt(String prompt, String answer) { return excerpted(prompt, answer) >= COPY; }

    private static List<List<String>> pairs(String text) {
        return SimilarPrompts.words(text).gather(Gatherers.windowSliding(2)).toList();
    }
}
