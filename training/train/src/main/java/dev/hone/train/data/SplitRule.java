package dev.hone.train.data;

import module java.base;

/** How {@code eval_split} chooses the held-out rows. A resumed run keeps the rule that it began with. */
public enum SplitRule {
    /** A seeded draw from all files and labels; see {@link SplitDraw}. */
    DRAW,
    /** For stored runs: the last rows, of which those with one prompt stay together. */
    PROMPT,
    /** For stored runs whose checkpoints name no rule: the last demonstrations or prompts. */
    ROW;

    /** The key of the rule among the data settings of a checkpoint. */
    public static final String KEY = "eval_split_by";

    private static final ScopedValue<SplitRule> CURRENT = ScopedValue.newInstance();

    static SplitRule current() { return CURRENT.orElse(DRAW); }

    /** Runs a task that splits its data by this rule. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }
}
