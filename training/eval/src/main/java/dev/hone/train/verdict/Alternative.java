package dev.hone.train.verdict;

import module java.base;

/** A way to do the task without training. */
public enum Alternative {
    INITIAL_MODEL("the initial model", "Keep the initial model."),
    FEW_SHOT("the initial model with examples in its prompt",
            "Put a few examples into the prompt of the initial model instead of training it."),
    NEAREST_ROW("the answer of the nearest training row",
            "Look up the most similar row and return its answer instead of training a model."),
    WORD_COUNTS("a classifier of word counts", "Use a linear classifier of word counts, or train on more rows."),
    LONGER_ANSWER("preferring the longer answer",
            "Prefer the longer answer, or train on more pairs whose answers have similar lengths."),
    SHORTER_ANSWER("preferring the shorter answer",
            "Prefer the shorter answer, or train on more pairs whose answers have similar lengths."),
    ANSWER_WORDS("word counts of the answers alone",
            "Score the answers with a linear model of word counts, or train on more pairs."),
    COMMONEST_ANSWER("always giving the commonest answer", ""),
    SHUFFLED_ANSWERS("its own answers to other prompts", ""),
    COMMONEST_CLASS("always choosing the commonest class", ""),
    MEAN_SCORE("always predicting the mean score", ""),
    COIN("a coin", ""),
    CONSTANT_ANSWER("one constant answer", "");

    private final String title;
    private final String recommendation;

    Alternative(String title, String recommendation) {
        this.title = title;
        this.recommendation = recommendation;
    }

    /** The name in {@code verdict.json}. */
    public String key() { return name().toLowerCase(Locale.ROOT); }

    String title() { return title; }

    /** Whether it ignores the input. A model that has learned anything must beat it. */
    boolean isGuess() { return recommendation.isEmpty(); }

    /** The advice if it is clearly ahead of the model. */
    String recommendation() {
        return isGuess()
                ? "The model is behind " + title + ". Train on more rows or for more steps."
                : recommendation;
    }
}
