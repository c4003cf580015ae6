package dev.hone.train.data;

import module java.base;

/** Measures whether an answer copies a sentence of its prompt. */
public final class Copying {
    /** If this share of the preferred answers are copies, the task is to copy. */
    static final double USUAL = 0.5;
    /** An answer that has this share of a sentence is a copy. */
    private static final double COPY = 0.9;
    /** An answer may restate a shorter sentence, such as a question. */
    private static final int LEAST_WORDS = 7;
    /** The end of a prompt that is compared. */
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

    private static List<List<String>> pairs(String text) {
        return SimilarPrompts.words(text).gather(Gatherers.windowSliding(2)).toList();
    }
}
