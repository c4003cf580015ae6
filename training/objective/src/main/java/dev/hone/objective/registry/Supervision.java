package dev.hone.objective.registry;

/** Types of supervision, each with its default method. {@code docs/training.md#settings} compares the methods. */
public enum Supervision {
    DEMONSTRATIONS("demonstrations", Objectives.DEMONSTRATIONS),
    PAIRS("pairs of a better and a worse completion", "dpo"),
    VERDICTS("completions labelled good or bad", "kto"),
    SCORES("completions with scores", "ilql"),
    /** grpo needs no second model and had the highest rewards in our comparisons. */
    REWARD("a reward", "grpo"),
    TEACHER("a teacher", "gkd"),
    FOREIGN_TEACHER("a teacher with a different tokenizer", "gold"),
    HINT("a hint in each row", "sdft"),
    CLASSES("texts with classes", "reward-bins");

    private final String title;
    private final String method;

    Supervision(String title, String method) {
        this.title = title;
        this.method = method;
    }

    public String title() { return title; }

    /** Name of the method in {@link Objectives}. */
    public String method() { return method; }
}
